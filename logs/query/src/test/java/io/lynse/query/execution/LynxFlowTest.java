package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.QueryException;
import io.lynse.query.command.ParsedQuery;
import io.lynse.query.command.QueryParser;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class LynxFlowTest {
    static Stream<String> spellings() {
        return """
        | let a = 1, b = a => | eval a = 1, b = a
        | keep a, b | omit a => | fields a, b | fields - a
        | select * | take => | head 10
        | group compute count() => | stats count
        | group by a, b compute sum(x) as s, dc(y) => | stats sum(x) as s, dc(y) by a, b
        | every 2h by a compute count => | timechart span=2h count by a
        | order by a desc, -b, c ASC, d => | sort -a, -b, c, d
        | rank bottom 3 by a => | sort a | head 3
        | topby 2 a using AVG(x) compute count => | stats avg(x) as avg_x, count by a | sort -avg_x, a | head 2
        | bottomby 2 a using sum(x) as s => | stats sum(x) as s by a | sort s, a | head 2
        | topby 2 a using count() => | stats count by a | sort -count, a | head 2
        | bottom 2 a by b => | rare 2 a by b
               | bottom 2 a by avg(x) => | bottomby 2 a using avg(x)
               | enrich count() as n by a => | eventstats count as n by a
               | running window=3 sum(x) by a => | streamstats window=3 global=false sum(x) by a
               | slowest => | sort -duration_ms | head 10
        | slowest 4 a by x => | stats max(x) as max_x by a | sort -max_x, a | head 4
        | latency x every 1h => | timechart span=1h p50(x) as p50, p95(x) as p95, p99(x) as p99, count
        | latency x every 1h by a compute p9, max as m, min(y) => | timechart span=1h p9(x) as p9, max(x) as m, min(y) by a
        | errors => level IN (error, fatal) | stats count
        | errors by a compute dc(b) => level IN (error, fatal) | stats dc(b) by a
        | rate by a => | timechart span=1m count as rate by a
        | percentiles x => | stats p50(x) as p50, p75(x) as p75, p90(x) as p90, p95(x) as p95, p99(x) as p99
        | n >= -5 and k = "a" | rate < 2 => | where n >= -5 and k = "a" | where rate < 2
        index web, app level=warn | head => from web, app level=warn | head
        INDEX web[-1h] => from web[-1h]
        | from web | head => from web | head
        a ```b | "😀``` c | head ```d``` 5 => a c | head 5
        -- don't | "\\na\\n -- b\\n| where n > 1 -- c\\n-- | head => a | where n > 1
        | stats count, -- all\\n dc('a -- b') => | stats count, dc("a -- b")
        """
                .lines();
    }

    @ParameterizedTest
    @MethodSource("spellings")
    void aSpellingGivesTheStagesOfItsLongFormAndNeedsNewNodes(String line) {
        String[] forms = line.replace("\\n", "\n").split(" => ", 2);
        ParsedQuery query = QueryParser.parse(forms[0]);
        ParsedQuery expected = QueryParser.parse(forms[1]);

        assertThat(query.stages()).isEqualTo(expected.stages());
        assertThat(query.main().sources()).isEqualTo(expected.main().sources());
        assertThat(query.version()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"a -- b ```c```\"",
                "a--b --c",
                "x= -- y",
                "x IN (a, -- , b)",
                "| where 'a -- b' = 1",
                "index out of bounds"
            })
    void textThatOnlyResemblesNewSyntaxKeepsItsMeaning(String text) {
        assertThat(QueryParser.parse(text).version()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "| group by a",
                "| group by count compute count",
                "| every compute count",
                "| every 1h by _time compute count",
                "| order a",
                "| order by -a desc",
                "| rank 3 by a",
                "| topby 2 a using sum(x), count",
                "| select a, b as a",
                "| select *, a",
                "| latency x every 1m compute p0",
                "| level=error",
                "INFO -- : started | stats count",
                "a ```b",
                "from a | from b"
            })
    void incompleteAndAmbiguousFormsAreRefused(String text) {
        assertThatThrownBy(() -> QueryParser.parse(text))
                .isInstanceOf(QueryException.class)
                .hasMessageContaining("position");
    }

    @Test
    void selectReadsAllColumnsBeforeItNamesThem() {
        try (var shards = new TwoShards().fill(200)) {
            TwoShards.Answer answer = shards.run("| n = 7 | select n as k, k as n");

            assertThat(answer.rows()).containsExactly(Map.of("k", 7L, "n", 1L));
            assertThat(answer.rows().getFirst().keySet()).containsExactly("k", "n");
        }
    }

    @Test
    void theKeyBreaksTiesBetweenRankedGroups() {
        try (var shards = new TwoShards().fill(200)) {
            // The counts of k = 0, 1, 2 are 67, 67, 66.
            assertThat(shards.run("| bottomby 2 k using count").column("k"))
                    .isEqualTo(List.of(2L, 0L));
        }
    }
}
