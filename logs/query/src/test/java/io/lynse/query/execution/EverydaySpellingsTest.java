package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.command.QueryParser;
import io.lynse.query.syntax.Comments;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.ZoneId;

/** Common Splunk spellings, and text that only resembles them. */
class EverydaySpellingsTest {
    private final TwoShards shards = new TwoShards().fill(200);

    @AfterEach
    void close() {
        shards.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INFO -- : disk full",
                "from app INFO -- full\n| head",
                "| head | search INFO -- full",
                "| append [search INFO -- full\n]",
                "$a = x | head; INFO -- full",
                "-- MARK --",
                "-- MARK -- | stats count"
            })
    void hyphensInASearchStartNoComment(String text) {
        assertThat(Comments.blank(text)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "from app\n-- MARK --\n| delete",
                "a ```b``` | delete",
                "| where n > 1 -- 5\n| delete"
            })
    void aCommentCannotWidenADeletion(String text) {
        assertThatThrownBy(() -> QueryParser.parse(text))
                .isInstanceOf(QueryException.class)
                .hasMessageContaining("comment cannot precede delete");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    n IN (1, 2,); 2
                    n IN (1,2,); 2
                    n IN (1 "2", 3); 3
                    n NOT IN (1 2); 198
                    | where n in (1, 2,); 2
                    _time>=1970-01-01; 200
                    | bin _time span=1m | where _time >= "1970-01-01 00:02"; 80
                    | table n, k, | stats count by k,; 3
                    _time<"1970-01-01 00:01"; 60
                    | where _time >= "1970-01-01T00:03:00"; 20
                    | where _time between "1970-01-01" and "1970-01-01 00:00:09"; 10
                    """)
    void aFilterSelectsItsEventsAndNeedsNewNodes(String text, int events) {
        assertThat(shards.run(text).rows()).hasSize(events);
        assertThat(QueryParser.parse(text).version()).isEqualTo(3);
    }

    @Test
    void aTimeWithoutAnOffsetIsInTheZoneOfTheRequest() {
        var query =
                new LogQuery(
                        "_time<\"1970-01-01 01:00:30\"",
                        Long.MIN_VALUE,
                        Long.MAX_VALUE,
                        false,
                        Instant.EPOCH,
                        false,
                        ZoneId.of("Europe/Berlin"));

        assertThat(shards.run(query, 0, Long.MAX_VALUE).rows()).hasSize(30);
    }

    @Test
    void aComputedTimeThatIsComparedWithADateHasAHint() {
        assertThat(QueryParser.parse("| stats max(_time) as t | where t > \"2025-01-15\"").doubts())
                .hasSize(1);
    }

    @Test
    void timechartComputesColumnsFromAggregates() {
        TwoShards.Answer answer =
                shards.run(
                        "| timechart fixedrange=f eval(max(max(n) - min(n), 1) + count) as x,"
                                + " min(n) eval(sum(n) - count(eval(n < 10))) span=100s partial=t");

        assertThat(answer.outcome().columns())
                .containsExactly("_time", "x", "min(n)", "eval(sum(n) - count(eval(n < 10)))");
        assertThat(answer.column("x")).containsExactly(199L, 199L);
        assertThat(answer.column("eval(sum(n) - count(eval(n < 10)))"))
                .containsExactly(4_940L, 14_950L);
    }

    @Test
    void aQuotedAsteriskInAnAggregateIsPartOfTheName() {
        assertThat(shards.run("| eval 'n*' = 1 | stats sum('n*')").outcome().columns())
                .containsExactly("sum(n*)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "logged in (as root)",
                "n IN (,)",
                "| table ,",
                "| timechart count by k where max in top3",
                "n IN (1,,,2 ,,)",
                "_time=2025-01-15",
                "_time>2025-02-30",
                "| timechart eval(n + 1)",
                "| timechart eval(1)",
                "| timechart eval(count) by k limit=1",
                "| timechart eval(count) as k by k"
            })
    void ambiguousFormsAreRefused(String text) {
        assertThatThrownBy(() -> QueryParser.parse(text))
                .isInstanceOf(QueryException.class)
                .hasMessageContaining("position");
    }
}
