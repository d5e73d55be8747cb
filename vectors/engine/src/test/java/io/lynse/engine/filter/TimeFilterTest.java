package io.lynse.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.model.collection.ExpiryRule;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.RowId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** Tests comparisons of times, and the filters of {@link ExpiryRule}. */
class TimeFilterTest {
    /** The Unix time is 1775044800. */
    private static final Instant NOON = Instant.parse("2026-04-01T12:00:00Z");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-04-01T12:00:00.000Z",
                "2026-04-01T14:00:00+02:00",
                "2026-04-01 17:30:00.000000+05:30",
                "2026-04-01 04:00:00-08",
                "2026-04-02T01:00:00+1300",
                "2026-04-01 07:00:00 -0500",
                "2026-04-01 12:00:00 UTC",
                "2026-04-01T12:00Z",
                "2026-04-01 17:30+05:30",
                "2026-04-01T12:00"
            })
    void spellingsOfOneInstantAreEqualAsTimesButNotAsStrings(String time) {
        String row = "{\"t\": \"%s\"}".formatted(time);
        assertThat(
                        matches(
                                new Condition(
                                        "any_datetime('t', '>=', '%s', '<=', '%s')"
                                                .formatted(NOON, NOON)),
                                row))
                .isTrue();
        assertThat(matches(new Condition("t = '%s'".formatted(NOON)), row)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    "2026-04-01T11:59:59Z"      | true  | exact
                    "2026-04-01T12:00:01Z"      | false | exact
                    "2026-04-01T13:59:59+02:00" | true  | exact
                    "2026-04-01 03:59:59-08"    | true  | exact
                    "2026-04-01 04:00:01-08"    | false | exact
                    "2026-04-01 11:59:59 UTC"   | true  | exact
                    "2026-04-01T11:59Z"         | true  | exact
                    "2026-04-01T04:01-08:00"    | false | exact
                    "2026-04-01T11:59"          | false | no offset
                    "9999-12-31T23:59:59Z"      | false | exact
                    1775044799.5                | true  | exact
                    1775044801                  | false | exact
                    1775044799999               | true  | exact
                    1775044800001               | false | exact
                    "2026-03-31T23:59:59"       | true  | no offset
                    "2026-04-01T00:00:01"       | false | no offset
                    "2026-03-30"                | true  | no offset
                    "2026-03-31"                | false | no offset
                    null                        | false | missing
                    0                           | false | invalid
                    -1                          | false | invalid
                    3600                        | false | invalid
                    20270101                    | false | invalid
                    253402300799                | false | invalid
                    1775044799000000            | false | invalid
                    "1775044799"                | false | invalid
                    "0001-01-01T00:00:00Z"      | false | invalid
                    "1970-01-01T00:00:00-08:00" | false | invalid
                    "01/02/2020"                | false | invalid
                    ""                          | false | invalid
                    true                        | false | invalid
                    []                          | false | invalid
                    [1775044799]                | false | invalid
                    ["2020-01-01T00:00:00Z"]    | false | invalid
                    {"seconds": 1775044799}     | false | invalid
                    """)
    void onlyATimeThatHasCertainlyPassedExpires(String value, boolean expired, String kind) {
        String row = "{\"end\": %s, \"meta\": {\"made at\": %s}}".formatted(value, value);
        for (String field : new String[] {"end", "meta.made at"}) {
            var rule = new ExpiryRule(field, Duration.ofDays(7));
            assertThat(matches(rule.expiredAt(NOON.plus(rule.after())), row)).isEqualTo(expired);
            assertThat(matches(rule.missing(), row)).isEqualTo(kind.equals("missing"));
            assertThat(matches(rule.invalid(), row)).isEqualTo(kind.equals("invalid"));
            assertThat(matches(rule.withoutOffset(), row)).isEqualTo(kind.equals("no offset"));
        }
    }

    @Test
    void aHugeDurationExpiresNothing() {
        var rule =
                ExpiryRule.of(Map.of("expire_field", "t", "expire_after", "999999999w"))
                        .orElseThrow();
        assertThat(matches(rule.expiredAt(NOON), "{\"t\": \"1980-01-01\"}")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"it's", "a\"b", "a\\b", "a[]", "a..b", "a."})
    void aFieldNameCannotContainFilterSyntax(String field) {
        assertThatThrownBy(() -> new ExpiryRule(field, Duration.ZERO))
                .isInstanceOf(LynseException.class);
    }

    private static boolean matches(Condition where, String row) {
        Map<String, Object> fields = JsonMapper.shared().readValue(row, new TypeReference<>() {});
        return Filter.of(where).rowTest().test(RowId.of(1), Fields.of(fields).encoded());
    }
}
