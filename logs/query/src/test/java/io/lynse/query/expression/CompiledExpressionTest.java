package io.lynse.query.expression;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.command.QueryParser;
import io.lynse.query.command.Where;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Map;

class CompiledExpressionTest {
    private static final Map<String, Object> FIELDS =
            Map.of(
                    "_time",
                    Instant.parse("2025-01-02T03:04:05.5Z"),
                    "a-b",
                    7L,
                    "in",
                    "10",
                    "_source",
                    "app");

    private static void check(String expression, @Nullable Object expected) {
        var where = (Where) QueryParser.parse("| where " + expression).stages().getFirst();
        assertThat(CompiledExpression.of(where.condition()).evaluate(new Row().reset(FIELDS)))
                .as(expression)
                .isEqualTo(expected);
    }

    @Test
    void calculates() {
        check("1 + 2 * 3 - -'a-b'", 14L);
        check("in * 100 / 8", 125.0);
        check("\"7\" + true", null);
        check("-7 % 3", -1L);
        check("1 / 0", null);
        check("1 % 0", null);
        check("\"a\" * 2", null);
        check("in + \"5\"", 15L);
        check("source + 4 / 2", "app2");
        check("\"a\" + missing", null);
        check("9223372036854775807 + 1", 0x1p63);
        check("abs(-9223372036854775808)", 0x1p63);
        check("1e308 * 10", null);
        check("0" + "+1".repeat(5_000), 5_000L);
    }

    @Test
    void compares() {
        check("in > \"9\"", true);
        check("in == 10.0", true);
        check("\"a\" = \"A\"", false);
        check("1 = \"a\"", false);
        check("1 != \"a\"", true);
        check("1 < \"a\"", null);
        check("\"\uFFFD\" < \"😀\"", true);
        check("9007199254740993 > 9007199254740992.0", true);
        check("in in (1, 10)", true);
        check("1 not in (2, null)", null);
        check("missing is not null", false);
    }

    @Test
    void logicHasThreeValues() {
        check("null or true", true);
        check("null or false", null);
        check("null and false", false);
        check("not missing = 1", null);
        check("true or true and false", true);
        check("if(null, 1, 2)", 2L);
        check("case(false, 1, null, 2)", null);
        check("coalesce(missing, null, 3)", 3L);
    }

    @Test
    void matchesPatterns() {
        check("\"a😀c\" like \"a_c\"", true);
        check("\"abcbd\" like \"%b_\"", true);
        check("\"abc\" like \"A%\"", false);
        check("\"" + "a".repeat(500) + "\" like \"" + "%a".repeat(50) + "b\"", false);
        check("match(source, \"p+$\")", true);
        check("startswith(in, 1) and endswith(in, 0) and contains(source, \"pp\")", true);
    }

    @Test
    void appliesFunctions() {
        check("len(\"a😀\")", 2L);
        check("substr(\"a😀cd\", 2, 2)", "😀c");
        check("substr(\"abc\", -2)", "bc");
        check("substr(\"abc\", 9, 1)", "");
        check("upper(\"é\") + lower(\"B\")", "Éb");
        check("tonumber(\"1e3\")", 1000.0);
        check(
                "coalesce(tonumber(\"0x1\"), tonumber(\"1d\"), tonumber(\"NaN\"), tonumber(\".\"))",
                null);
        check("tostring(1e10 + 0.5)", "10000000000.5");
        check("round(-2.5)", -3L);
        check("round(2.675, 2)", 2.68);
        check("round(1250, -2)", 1300L);
        check("ceil(1.2) + floor(-1.2)", 0L);
        check("sqrt(9) + ln(1)", 3.0);
        check("coalesce(sqrt(-1), ln(0))", null);
    }

    @Test
    void treatsATimeAsEpochSecondsOrRfc3339() {
        check("_time = 1735787045.5", true);
        check("_time > \"2025-01-02T04:04:05+01:00\"", true);
        check("_time < \"soon\"", null);
        check("_time - _time", 0L);
        check("strftime(_time + 60, \"%Y-%m-%d %H:%M:%S %%\")", "2025-01-02 03:05:05 %");
        check("strftime(1e300, \"%Y\")", null);
    }
}
