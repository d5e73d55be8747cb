package io.lynse.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.math.BigInteger;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Tests filter semantics. The recorded exchanges check compatibility with LynseDB. These cases
 * cover what LynseDB evaluates incorrectly or does not support.
 */
class FilterTest {

    private static final Deadline DISTANT_DEADLINE = Deadline.after(Duration.ofHours(1));

    private static final List<Map<String, ? extends @Nullable Object>> ROWS =
            List.of(
                    Map.of(
                            "n",
                            1L,
                            "kind",
                            "alpha",
                            "tags",
                            List.of("red", 7L, true),
                            "active",
                            true),
                    Map.of("n", 2.0, "kind", "Beta", "tags", List.of(), "active", false),
                    Map.of("n", -9_007_199_254_740_993L, "odd name", "x y", "group", 0L),
                    Map.of(
                            "n",
                            new BigInteger("18446744073709551615"),
                            "kind",
                            "5",
                            "nested",
                            Map.of("n", 1L)),
                    Collections.singletonMap("n", null),
                    Map.of());

    static final List<Arguments> TABLE =
            List.of(
                    arguments("1 = 1", List.of(0, 1, 2, 3, 4, 5)),
                    arguments("n = 1.0", List.of(0)),
                    arguments("n = 2 AND n = 2e0", List.of(1)),
                    arguments("n = -9007199254740993", List.of(2)),
                    arguments("n = -9007199254740992.0", List.of()),
                    arguments("n >= 18446744073709551615", List.of(3)),
                    arguments("n <> 1", List.of(1, 2, 3)),
                    arguments("NOT n = 1", List.of(1, 2, 3)),
                    arguments("n = null OR NOT n = null", List.of()),
                    arguments("n IS NULL", List.of(4, 5)),
                    arguments("n IS NOT NULL AND kind IS NULL", List.of(2)),
                    arguments("nope = 1 OR n = 1", List.of(0)),
                    arguments("nope IS NULL", List.of(0, 1, 2, 3, 4, 5)),
                    arguments("n > '1'", List.of(1, 3)),
                    arguments("n IN ('1', -9007199254740993)", List.of(0, 2)),
                    arguments("kind = 5", List.of()),
                    arguments("kind = '5' OR kind IN ('5')", List.of(3)),
                    arguments("kind <> 5", List.of(0, 1, 3)),
                    arguments("kind > 5 OR NOT kind > 5", List.of()),
                    arguments("n NOT IN (1, null)", List.of()),
                    arguments("n IN ()", List.of()),
                    arguments("n NOT BETWEEN 1 AND 2 AND n < 5", List.of(2)),
                    arguments("active", List.of(0)),
                    arguments("NOT active", List.of(1)),
                    arguments("active = 1", List.of()),
                    arguments("active > false", List.of(0)),
                    arguments("tags CONTAINS 7.0 AND tags CONTAINS true", List.of(0)),
                    arguments("NOT tags CONTAINS 'red'", List.of(1)),
                    arguments("kind CONTAINS 'alpha'", List.of()),
                    arguments("tags = 'red' OR tags <> 'red' OR nested = 1", List.of()),
                    arguments("\"odd name\" = 'x y'", List.of(2)),
                    arguments("nested.n = 1 AND \"nested\".\"n\" = 1", List.of(3)),
                    arguments("\"nested.n\" = 1 OR nested.n.end = 1 OR tags.n = 1", List.of()),
                    arguments("nested.n IS NULL", List.of(0, 1, 2, 4, 5)),
                    arguments("group = 0", List.of(2)),
                    arguments(
                            "kind LIKE '%a%a' AND kind NOT LIKE '%b%' AND kind LIKE '%%a_pha' OR"
                                    + " kind LIKE 'B%t_'",
                            List.of(0, 1)),
                    arguments(
                            "\"odd name\" LIKE '_ y' AND \"odd name\" LIKE '%x y%' AND \"odd name\""
                                    + " NOT LIKE '_' AND \"odd name\" NOT LIKE '%\\_%'",
                            List.of(2)),
                    arguments("kind LIKE '_l%' or UPPER(kind) like 'BET%'", List.of(0, 1)),
                    arguments("kind NOT LIKE 'a%'", List.of(1, 3)),
                    arguments("kind REGEXP '^[a-z]+$'", List.of(0)),
                    arguments(
                            "'😀' > '！' AND '！' > 'a' AND 'ab' > 'a' AND LENGTH('😀') = 1 AND '😀!'"
                                    + " LIKE '_!' AND n = 1",
                            List.of(0)),
                    arguments(
                            "CAST(" + "1000000000000000000 * ".repeat(18) + "n AS REAL) IN (1)",
                            List.of()),
                    arguments("LOWER(kind) = 'beta' AND LENGTH(kind) = 4", List.of(1)),
                    arguments("ABS(n) > 1e15 AND n < 0", List.of(2)),
                    arguments("COALESCE(kind, group, 'none') = 'none'", List.of(4, 5)),
                    arguments("n * 2 + 1 = 3", List.of(0)),
                    arguments("n - -1 = 3", List.of(1)),
                    arguments("n / 0 = 1 OR n / 4 = 0.5", List.of(1)),
                    arguments(
                            "n + 1 = 18446744073709551616 OR n - 1 = 18446744073709551614",
                            List.of(3)),
                    arguments(
                            "CASE WHEN n = 1 THEN 'one' WHEN n = 2 THEN 'two' END = 'two'",
                            List.of(1)),
                    arguments("CASE WHEN n > 0 THEN 1 ELSE 0 END = 0", List.of(2, 4, 5)),
                    arguments(
                            "CAST(n AS TEXT) = '1' OR CAST(kind AS INTEGER) = 5 OR CAST(n AS real)"
                                    + " = 2",
                            List.of(0, 1, 3)),
                    arguments("kind = 'alpha' OR kind = 'Beta' AND n = 1", List.of(0)),
                    arguments("(kind = 'alpha' OR kind = 'Beta') AND (n + 1) > 2", List.of(1)));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void selectsMatchingRows(String where, List<Integer> rows) {
        Filter.Matcher matcher = Filter.of(new Condition(where)).matcher(DISTANT_DEADLINE);
        assertThat(
                        IntStream.range(0, ROWS.size())
                                .filter(row ->
                                        matcher.matches(
                                                null,
                                                EncodedAttachments.NONE,
                                                Fields.of(ROWS.get(row)).encoded(),
                                                0))
                                .boxed())
                .isEqualTo(rows);
    }

    static final List<Arguments> INVALID =
            List.of(
                    arguments("", "at character 1: "),
                    arguments("  ", "at character 3: "),
                    arguments("n =", "at character 4: "),
                    arguments("nested. = 1", "at character 9: "),
                    arguments("n == 1", "at character 4: "),
                    arguments("n = 1; DROP TABLE x", "at character 6: "),
                    arguments("n = 1\n kind = 2", "at character 8: "),
                    arguments("'unterminated", "at character 1: "),
                    arguments(
                            "n >",
                            "4: unexpected end of the filter; expected a field name or a value"),
                    arguments(
                            "n = 1 kind",
                            "7: unexpected 'kind'; expected an operator or the end of the filter"),
                    arguments("n = AND", "5: unexpected 'AND'; expected a field name or a value"),
                    arguments("(n = 1", "7: unexpected end of the filter; expected ')'"),
                    arguments(
                            "n LIKE \"a\"",
                            "8: unexpected \"a\"; expected a string in single quotes"),
                    arguments("n IN (1, kind)", "10: unexpected 'kind'; expected a constant"),
                    arguments("n NOT 5", "7: unexpected '5'"),
                    arguments("n = 'a", "5: the string has no closing quote"),
                    arguments("\"n = 1", "1: the field name has no closing quote"),
                    arguments("n = 1 && n = 2", "7: unexpected character '&'"),
                    arguments("n = \u201Ca", "5: unexpected character U+201C"),
                    arguments("n 1" + "0".repeat(1_000), "0...'; expected an operator"),
                    arguments("n IN (-'a')", "a minus sign must be followed by a number"),
                    arguments("n IN (kind)", "at character 7: "),
                    arguments("n = 1e999", "the number is out of range"),
                    arguments("kind REGEXP '('", "at character 13: "),
                    arguments(
                            "SUM(n) = 1",
                            "unknown function SUM; supported functions are LOWER, UPPER, LENGTH,"
                                    + " ABS, COALESCE"),
                    arguments("TO_TEXT(n) = 1", "unknown function TO_TEXT"),
                    arguments("ABS(n, 1) = 1", "ABS does not accept 2 arguments"),
                    arguments("CAST(n AS BLOB) = 1", "unknown type BLOB"),
                    arguments(
                            "kind REGEXP '((a{1000}){1000}){1000}'",
                            "repetition counts are too large"),
                    arguments(
                            "kind REGEXP '(abcdefghij){900}' OR kind REGEXP '(abcdefghij){900}'",
                            "regular expressions are too large in total"),
                    arguments(
                            "kind LIKE '" + "a".repeat(1_001) + "'",
                            "a pattern can have at most 1000 characters"),
                    arguments(
                            "kind REGEXP '" + "(".repeat(1_001) + "'",
                            "a pattern can have at most 1000 characters"),
                    arguments(
                            "n = 1 OR 'not closed" + " and long".repeat(10_000),
                            "at character 10: "),
                    arguments("(".repeat(100_000), "nested too deeply"),
                    arguments("NOT ".repeat(60_000) + "n", "nested too deeply"),
                    arguments("n" + " + 1".repeat(60_000), "more than 200 arithmetic operations"),
                    arguments(
                            "n = 1" + " OR n = 1".repeat(1_000),
                            "more than 2000 fields and constants; use IN (...) for long lists"));

    @ParameterizedTest
    @FieldSource("INVALID")
    void rejectsInvalidCondition(String where, String reason) {
        assertThatThrownBy(() -> Filter.of(new Condition(where)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isInstanceOfSatisfying(
                                                LynseError.InvalidArgument.class,
                                                error -> {
                                                    assertThat(error.field()).isEqualTo("where");
                                                    assertThat(error.reason())
                                                            .startsWith(
                                                                    "Invalid argument: invalid"
                                                                            + " where clause at"
                                                                            + " character ")
                                                            .contains(reason)
                                                            .hasSizeLessThan(300);
                                                }));
    }

    @Test
    void topLevelFieldWithDotTakesPrecedenceOverNestedKey() {
        byte[] row = Fields.of(Map.of("a.b", 1, "a", Map.of("b", 2))).encoded();
        assertThat(
                        Filter.of(new Condition("a.b = 1 AND \"a.b\" = 1"))
                                .rowTest()
                                .test(RowId.of(1), row))
                .isTrue();
    }

    /** Evaluating the value once per bound would double the time at each nesting level. */
    @Test
    void nestedBetweenTakesLinearTime() {
        String where = "(".repeat(45) + "(n = 1)" + " BETWEEN false AND true)".repeat(45);
        assertThat(
                        Filter.of(new Condition(where))
                                .matcher(DISTANT_DEADLINE)
                                .matches(
                                        null,
                                        EncodedAttachments.NONE,
                                        Fields.of(ROWS.getFirst()).encoded(),
                                        0))
                .isTrue();
    }

    @Test
    void expiredDeadlineFailsBeforeFirstRow() {
        var expired = new Deadline(0, () -> 1);
        assertThatThrownBy(() ->
                        Filter.of(new Condition("n = 1"))
                                .matcher(expired)
                                .matches(null, EncodedAttachments.NONE, Fields.EMPTY.encoded(), 0))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        timeout ->
                                assertThat(timeout.error())
                                        .isInstanceOf(LynseError.DeadlineExceeded.class));
    }

    /**
     * The deadline expires at the second clock read. The first read happens before the row is
     * evaluated.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "long LIKE '%aaaaaaaaaaaaaaaaaaaab'",
                "long REGEXP '(a{10}){10}b'",
                "long = long",
                "long > long",
                "LOWER(long) = 'a'",
                "list CONTAINS 7"
            })
    void deadlineInterruptsSingleSlowRow(String where) {
        var clockReads = new AtomicLong();
        var soon = new Deadline(2, clockReads::incrementAndGet);
        byte[] row =
                Fields.of(
                                Map.of(
                                        "long",
                                        "a".repeat(100_000),
                                        "list",
                                        Collections.nCopies(100_000, 5L),
                                        "n",
                                        1L))
                        .encoded();
        assertThatThrownBy(() ->
                        Filter.of(new Condition(where))
                                .matcher(soon)
                                .matches(null, EncodedAttachments.NONE, row, 0))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        timeout ->
                                assertThat(timeout.error())
                                        .isInstanceOf(LynseError.DeadlineExceeded.class));
    }

    /** Runs with half the stack size of a compute thread. */
    @Test
    void deepestAllowedNestingFitsOnStack() throws InterruptedException {
        int depth = 45;
        String where =
                "(NOT ".repeat(depth)
                        + "n = 1"
                        + " + 1".repeat(190)
                        + ")".repeat(depth)
                        + " OR n = 1".repeat(800);
        var selected = new boolean[1];
        Thread thread =
                new Thread(
                        null,
                        () ->
                                selected[0] =
                                        Filter.of(new Condition(where))
                                                .matcher(DISTANT_DEADLINE)
                                                .matches(
                                                        null,
                                                        EncodedAttachments.NONE,
                                                        Fields.of(ROWS.getFirst()).encoded(),
                                                        0),
                        "small",
                        512 << 10);
        thread.start();
        thread.join();
        assertThat(selected[0]).isTrue();
    }
}
