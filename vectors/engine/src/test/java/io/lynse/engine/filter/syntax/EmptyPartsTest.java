package io.lynse.engine.filter.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.filter.Filter;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.RowId;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

class EmptyPartsTest {
    private static final Fields ROW =
            Fields.of(
                    Map.of(
                            "s",
                            "text",
                            "n",
                            1,
                            "day",
                            "2026-01-01",
                            "o",
                            List.of(Map.of("s", "x"))));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "any_prefix('s', '')",
                "n = 1 AND any_substring('s', '')",
                "n = 2 OR any_range('n')",
                "any_datetime('day')",
                "value_count('s')",
                "any_not_in('s')",
                "NOT any_in('s')",
                "n NOT IN ()",
                "true AND 1 = 1 AND NOT has_id()",
                "n <> 2 AND any_not_in('s', 'x') AND NOT has_id()",
                "n = 1 OR NOT has_id()",
                "in_slice(0, 1) AND NOT has_id()",
                "(n = 2 OR NOT has_id()) AND (n = 3 OR true)",
                "(n = 2 AND NOT has_id()) OR n NOT IN ()",
                "(n IN ()) = false",
                "CASE WHEN n IN () THEN false ELSE true END",
                "NOT (has_id() OR n = 2)",
                "NOT any_text('s', 'all', ' ? ')",
                "NOT text_match('s', 'phrase', '')",
                "any_object('o[]', any_prefix('s', ''))",
                "at_least(0)",
                "NOT at_least(1)",
                "s LIKE '%'",
                "lower(s) LIKE '%%'",
                "s REGEXP ''",
                "s REGEXP '^()'",
                "s REGEXP '(?i)$'",
                "s REGEXP 'a|'",
                "s REGEXP '.*.*'",
                "s >= lower('')",
                "s BETWEEN '' AND 'z'"
            })
    void anEmptyPartRefusesANewWriteAndStillMatchesInAStoredEntry(String text) {
        var where = new Condition(text);

        assertThat(Filter.of(where).rowTest().test(RowId.of(1), ROW.encoded())).isTrue();
        assertThatThrownBy(() -> Filter.forWrite(where))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        refused ->
                                assertThat(refused.error())
                                        .isInstanceOf(LynseError.InvalidArgument.class));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "true",
                "1 = 1",
                "s = ''",
                "s <> ''",
                "s LIKE ''",
                "s LIKE 'a%'",
                "s REGEXP '^$'",
                "s REGEXP '^[^a]*$'",
                "s REGEXP '^x*$'",
                "n IN () OR n = 1",
                "NOT (n NOT IN ())",
                "s = 'doc' AND NOT has_id()",
                "(any_in('s', 'a') OR n < 5) AND NOT (n IN () OR n = 2)",
                "NOT (s <> 'doc' OR has_id())",
                "any_prefix('s', 'doc') AND any_not_in('n')",
                "NOT any_in('s', '')",
                "any_text('s', 'all', '')",
                "coalesce(s, '') < 'b'"
            })
    void anExplicitOrNarrowFilterIsAccepted(String text) {
        assertThatCode(() -> Filter.forWrite(new Condition(text))).doesNotThrowAnyException();
    }
}
