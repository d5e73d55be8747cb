package io.lynse.engine.filter.evaluation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.filter.Filter;
import io.lynse.error.LynseException;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.RowId;
import io.lynse.model.version.FormatLevel;
import io.lynse.wire.EntryWire;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

/** Lists of literals, which the parser skips, and the limits of long filters. */
class ValueListTest {

    /** An integer is 5 or -7, and a string has a quote, a comma or a supplementary character. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    any_in('n', 1,5) | true
                    any_in ( 'n' , '5' , -5 , TRUE ) | false
                    any_in('minus', 7, -7) | true
                    any_in('minus', 7, - 7) | true
                    any_in('n', 1, (5), 2) | true
                    any_in('s', '😀', 'it''s, (😀)') AND any_in('n', 0, 5) | true
                    any_in('s', 'it', 's, (😀)') OR any_in('n', 0, 6) | false
                    s = 'in (1, 2)' OR n IN (1, 5.0e0) | true
                    n IN (1, '5') | true
                    n NOT IN (1, null) | false
                    n NOT IN (1, 2.5, false) | true
                    has_id(1, '9', 9) | true
                    has_id(1, '9') | false
                    """)
    void aListHasTheValuesOfItsLiterals(String where, boolean expected) {
        Fields row = Fields.of(Map.of("n", 5L, "minus", -7L, "s", "it's, (😀)"));
        assertThat(Filter.of(new Condition(where)).rowTest().test(RowId.of(9), row.encoded()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    any_in('😀', 1, 2.5) | 8
                    any_in('a', '😀', 2.5) | 18
                    any_in('a', 1, 2) ) | 19
                    any_in('a', 1, 2,) | 18
                    has_id(1, 2, -3) | 14
                    has_id(1, '') | 11
                    n IN (1, 1e999) | 10
                    in_slice(2, 2) | 13
                    any_geo_polygon('a', '0 0, 1 1') | 22
                    any_geo_polygon('a', '0 0, 1 1, 0 1', '0 0, 1 1, 91 1') | 39
                    any_object('a', in_slice(0, 2)) | 17
                    """)
    void anErrorHasThePositionOfItsValue(String where, int position) {
        assertThatThrownBy(() -> Filter.of(new Condition(where)))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("at character " + position + ":");
    }

    @Test
    void onlyListsMayExceedTheLengthLimit() {
        String value = ",'" + "x".repeat(1_000) + "'";
        assertThat(new Condition("any_in('a'" + value.repeat(200) + ")").formatLevel())
                .isEqualTo(FormatLevel.ROW_CHANGES);
        assertThat(new Condition("a IN (1" + value.repeat(300) + ")").formatLevel())
                .isEqualTo(FormatLevel.SCORERS);
        for (String tooLong :
                List.of(
                        "coalesce(a" + value.repeat(300) + ")",
                        "any_in('a'" + value.repeat(300) + ",1+1)",
                        "any_in('a'" + value.repeat(8_400) + ")",
                        "any_in('a'" + value.replace('x', '北').repeat(2_800) + ")",
                        "any_in('a'" + ",1".repeat(Condition.LIST_VALUES_MAX + 1) + ")")) {
            assertThatThrownBy(() -> new Condition(tooLong)).isInstanceOf(LynseException.class);
        }
    }

    @Test
    void whatAnOlderMemberWouldRejectHasItsOwnEntryType() {
        String calls = "is_null('a') OR ".repeat(1_999) + "is_null('a')";
        assertThat(EntryWire.deleteMatchingType(new Condition(calls)))
                .isEqualTo(EntryType.DELETE_MATCHING_TYPED);
        for (String where : List.of(calls + " OR is_null('a')", "a = 1 OR IN_SLICE (0, 2)")) {
            assertThat(EntryWire.deleteMatchingType(new Condition(where)))
                    .isEqualTo(EntryType.DELETE_MATCHING_V2);
        }
    }

    /** The expected values come from the SipHash implementation of qdrant-client 1.21. */
    @ParameterizedTest
    @CsvSource({
        "0, 16738165381834614119",
        "42, 1135563785245924819",
        "'#18446744073709551615', 9246102839527854430",
        "550e8400-e29b-41d4-a716-446655440000, 17712879580654916868",
        "größe, 2504213579015256624",
        "'#00000000000000000042', 11849965392979527805"
    })
    void slicesUseTheHashOfQdrant(String text, String hash) {
        RowId id = text.matches("[0-9]+") ? RowId.of(Long.parseLong(text)) : RowId.of(text);
        assertThat(Long.toUnsignedString(SliceHash.of(id))).isEqualTo(hash);
    }
}
