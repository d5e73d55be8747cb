package io.lynse.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.apply.EntryDecoder;
import io.lynse.engine.apply.VectorOperation;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.version.FormatLevel;
import io.lynse.storage.entry.Operation;
import io.lynse.wire.EntryWire;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Log entries contain filters, so the results in this table must never change. */
class TypedOperatorTest {

    private static final JsonMapper JSON =
            JsonMapper.builder().enable(DeserializationFeature.USE_LONG_FOR_INTS).build();

    @ParameterizedTest(name = "{0} on {1}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    any_in('a', 5) | {"a": 5} | true
                    any_in('a', 5) | {"a": [1, 5]} | true
                    any_in('a', 5) | {"a": ["5", 5.0, [5], null]} | false
                    any_in('a', '5', true) | {"a": [5, 1]} | false
                    any_in('a', -1, 'it''s') | {"a": "it's"} | true
                    any_in('a', 5) | {} | false
                    any_in('a') | {"a": 5} | false
                    any_in('a[]', 5) | {"a": 5} | false
                    any_in('a[]', 5) | {"a": [[5]]} | true
                    any_in('a[1].b', 5) | {"a": [{"b": 4}, {"b": 5}]} | true
                    any_in('a[99999999999]', 5) | {"a": [5]} | false
                    any_in('a[].b-c', 5) | {"a": [1, {"b-c": [5]}]} | true
                    any_in('a.b', 5) | {"a": [{"b": 5}], "a.b": 5} | false
                    any_in('"a.b".""', 5) | {"a.b": {"": 5}} | true
                    any_not_in('a', 1, 2) | {"a": [1, 2, null]} | false
                    any_not_in('a', 1, 2) | {"a": [1, "2"]} | true
                    any_not_in('a', 1) | {"a": [[1]]} | true
                    any_not_in('a', 1) | {} | false
                    any_range('a', '>', 1, '<', 5) | {"a": [1, 5, "3", true]} | false
                    any_range('a', '>=', 5, '<=', 5) | {"a": [0, 5.0]} | true
                    any_range('a', '>=', 0) | {"a": -0.0} | true
                    any_range('a', '>', 9007199254740992) | {"a": 9007199254740993} | false
                    any_range('a') | {"a": true} | false
                    any_datetime('a', '<', '2026-04-01') | {"a": "2026-04-01T01:00:00+02:00"} | true
                    any_datetime('a', '<', '2026-04-01') | {"a": "2026-03-31 23:00:00-0100"} | false
                    any_datetime('a', '>', '2026-4-1 0:00') | {"a": "2026-04-01t00:00:00.000000001z"} | true
                    any_datetime('a', '>', '2026-04-01') | {"a": "2026-04-01 00:00:00.0000000009 UTC"} | false
                    any_datetime('a', '>', '2016-12-31T23:59:59.9', '<', '2017-01-01') | {"a": "2016-12-31T23:59:60.5+00"} | true
                    any_datetime('a') | {"a": ["2026-02-29", "2026-04-01T24:00", "2026-04-01T12Z", "2026-04-01T12:00.5Z", "2026", 2026]} | false
                    any_prefix('a', 'ab') | {"a": ["cab", "Ab"]} | false
                    any_prefix('a', 'ab') | {"a": "abc"} | true
                    any_substring('a', 'b%') | {"a": [1, "ab%c"]} | true
                    any_substring('a', '') | {"a": ""} | true
                    any_substring('a', '1') | {"a": 1} | false
                    any_text('a', 'all', 'FOX, red') | {"a": "A red-brown fox"} | true
                    any_text('a', 'all', 'red fox') | {"a": ["red", "fox", "red foxes"]} | false
                    any_text('a', 'all', '!') | {"a": "!"} | false
                    any_text('a', 'any', 'cat ÉTÉ') | {"a": "l'été"} | true
                    any_text('a', 'any', 'red', 'whitespace') | {"a": "red-brown"} | false
                    any_text('a', 'any', 'red', 'case_sensitive') | {"a": "Red"} | false
                    any_text('a', 'phrase', 'red fox') | {"a": "red Red, fox"} | true
                    any_text('a', 'phrase', 'red fox') | {"a": "fox red brown fox"} | false
                    any_geo_radius('a', 0, 179.5, 111196) | {"a": {"lat": 0, "lon": -179.5}} | true
                    any_geo_radius('a', 0, 179.5, 111195) | {"a": {"lat": 0, "lon": -179.5}} | false
                    any_geo_radius('a', 1, 2, 0) | {"a": {"lat": 1, "lon": 2}} | false
                    any_geo_box('a', 10, 170, -10, -170) | {"a": [{"lat": 0, "lon": -175}]} | true
                    any_geo_box('a', 10, 170, -10, -170) | {"a": [{"lat": 0, "lon": 0}, {"lat": 10, "lon": 175}]} | false
                    any_geo_box('a', 10, -5, -10, 5) | {"a": {"lat": "0", "lon": 0}} | false
                    any_object('a', (any_in('x', 1) AND any_in('y', 2))) | {"a": [{"x": 1}, {"y": 2}]} | false
                    any_object('a[]', (any_in('x', 1) AND NOT is_null('y'))) | {"a": [{"x": 1}], "y": null} | true
                    any_object('a', any_object('b', is_null('c'))) | {"a": [{"b": [{"c": null}]}]} | true
                    any_object('a', true) | {"a": {"x": 1}} | false
                    value_count('a', '<', 1) | {} | true
                    value_count('a', '>', 1) | {"a": [null, null]} | true
                    value_count('a[].b', '>', 1) | {"a": [{"b": 1}, {"b": 2}]} | false
                    is_empty('a') | {} | true
                    is_empty('a[].b') | {"a": [{"b": []}, {"b": null}]} | true
                    is_empty('a') | {"a": [null]} | false
                    is_empty('a') | {"a": {}} | false
                    is_null('a') | {"a": null} | true
                    is_null('a') | {} | false
                    is_null('a') | {"a": [null]} | false
                    is_null('a[]') | {"a": [null]} | true
                    has_id(1, 7) | {} | true
                    has_id('7') | {} | false
                    at_least(2, (a = 1), (b = 1), is_empty('b')) | {"a": 1} | true
                    at_least(2, (a = 1), (b = 1)) | {"a": 1} | false
                    AT_LEAST (0) | {} | true
                    """)
    void givesTrueOrFalse(String where, String json, boolean expected) {
        byte[] row =
                Fields.of(JSON.readValue(json, new TypeReference<Map<String, Object>>() {}))
                        .encoded();
        assertThat(matches(where, row)).isEqualTo(expected);
        assertThat(matches("NOT " + where, row)).isEqualTo(!expected);
        assertThat(new Condition(where).formatLevel()).isEqualTo(FormatLevel.ROW_CHANGES);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "any_in()",
                "any_in(a, 1)",
                "any_in('', 1)",
                "any_in('a.', 1)",
                "any_in('a b', 1)",
                "any_in('a[-1]', 1)",
                "any_in('a', 1.5)",
                "any_in('a', null)",
                "any_in('a', b)",
                "any_range('a', '=', 1)",
                "any_range('a', '<')",
                "any_range('a', '<', '1')",
                "any_datetime('a', '<', 'today')",
                "any_text('a', 'some', 'x')",
                "any_text('a', 'all', 'x', 'stem')",
                "any_geo_radius('a', 91, 0, 1)",
                "any_geo_box('a', 1, 2, 3)",
                "any_object('a', (b = 1))",
                "any_object('a', has_id(1))",
                "is_null('a', 1)",
                "has_id(-1)",
                "has_id('')",
                "at_least(-1)"
            })
    void rejectsInvalidArguments(String where) {
        assertThatThrownBy(() -> Filter.of(new Condition(where)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        e -> assertThat(e.error()).isInstanceOf(LynseError.InvalidArgument.class));
    }

    @Test
    void aListCountsAsOneOperand() {
        byte[] row = Fields.of(Map.of("a", 2L)).encoded();
        assertThat(matches("any_in('a'" + ", 1".repeat(2_500) + ", 2)", row)).isTrue();
        assertThat(matches(String.join(" OR ", Collections.nCopies(2_001, "is_null('a')")), row))
                .isFalse();
        assertThatThrownBy(() ->
                        matches(
                                String.join(" OR ", Collections.nCopies(10_001, "is_null('a')")),
                                row))
                .isInstanceOf(LynseException.class);
    }

    @Test
    void findsASubstringAtEveryOffsetOfALongString() {
        for (int offset = 4_090; offset < 4_100; offset++) {
            byte[] row = Fields.of(Map.of("a", "x".repeat(offset) + "abcd")).encoded();
            assertThat(matches("any_substring('a', 'abcd')", row)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"any_substring('a', 'y')", "any_text('a', 'any', 'y')"})
    void checksTheDeadlineWithinOneString(String where) {
        byte[] row = Fields.of(Map.of("a", "x ".repeat(200_000))).encoded();
        var soon = new Deadline(3, new AtomicLong()::getAndIncrement);
        assertThatThrownBy(() ->
                        Filter.of(new Condition(where))
                                .matcher(soon)
                                .matches(null, EncodedAttachments.NONE, row, 0))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        e -> assertThat(e.error()).isInstanceOf(LynseError.DeadlineExceeded.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "any_in = 1",
                "is_null AND (has_id.at_least)",
                "a = 'it''s any_in('",
                "\"is_empty(\" IN (1)"
            })
    void operatorNamesRemainValidAsFieldsAndStrings(String text) {
        var where = new Condition(text);
        assertThat(matches(text, Fields.EMPTY.encoded())).isFalse();
        assertThat(EntryWire.deleteMatchingType(where)).isEqualTo(EntryType.DELETE_MATCHING);
    }

    @Test
    void aDeleteWithATypedOperatorNeedsItsOwnEntryType() {
        var where = new Condition("a = '\"' OR any_ın\n('a', 1)"); // The dotless i uppercases to I.
        assertThat(EntryWire.deleteMatchingType(where)).isEqualTo(EntryType.DELETE_MATCHING_TYPED);
        assertThat(decode(EntryType.DELETE_MATCHING_TYPED, where))
                .isInstanceOf(VectorOperation.DeleteMatching.class);
        assertThat(decode(EntryType.DELETE_MATCHING, where))
                .isInstanceOf(VectorOperation.Malformed.class);
    }

    private static Operation decode(EntryType type, Condition where) {
        var entry =
                EntryWire.deleteMatching(
                        new CollectionId(1),
                        Ids.range(0, 1),
                        where,
                        new RequestId(new byte[RequestId.WRITE_ID_BYTES], 0));
        return EntryDecoder.decode(
                        type.getNumber(),
                        EntryDecoder.VERSION,
                        entry.toByteString().asReadOnlyByteBuffer())
                .entry();
    }

    private static boolean matches(String where, byte[] row) {
        return Filter.of(new Condition(where)).rowTest().test(RowId.of(7), row);
    }
}
