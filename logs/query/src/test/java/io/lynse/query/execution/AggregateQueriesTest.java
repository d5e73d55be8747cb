package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.lynse.events.model.FieldType;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.source.FieldSummary;
import io.lynse.query.source.StreamSummary;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;

class AggregateQueriesTest {
    private final TwoShards shards = new TwoShards();

    @AfterEach
    void releasesEverything() {
        shards.close();
        assertThat(shards.executor.stats().memoryBytes()).isZero();
        assertThat(shards.queries.memoryBytes()).isZero();
        assertThat(shards.a.openViews).hasValue(0);
    }

    private Map<String, Object> onlyRow(String text) {
        List<Map<String, Object>> rows = shards.run(text).rows();
        assertThat(rows).hasSize(1);
        return rows.getFirst();
    }

    @Test
    void mergesEveryFunctionAcrossShards() {
        shards.a.append(event(3, "x", 1), event(1, "x", "4"), event(5, "x", "text"), event(9));
        shards.b.append(event(2, "x", 2), event(4, "x", 9));

        assertThat(
                        onlyRow(
                                "| stats count, count(x) as c, count(eval(x>1)) as e, dc(x) as d,"
                                        + " values(x) as v"))
                .isEqualTo(
                        Map.of(
                                "count",
                                6L,
                                "c",
                                5L,
                                "e",
                                3L,
                                "d",
                                5L,
                                "v",
                                List.of(1L, 2L, "4", 9L, "text")));
        assertThat(
                        onlyRow("| stats sum(x), avg(x), min(x), max(x), range(x), p50(x), p75(x)")
                                .values())
                .containsExactly(16L, 4.0, 1L, 9L, 8L, 3.0, 5.25);
        assertThat(onlyRow("| stats earliest(x), latest(x), max(_time), range(_time)").values())
                .containsExactly("4", "text", Instant.ofEpochSecond(9), 8L);
        assertThat((Double) onlyRow("| stats var(x) as v").get("v"))
                .isCloseTo(38.0 / 3, within(1e-12));
    }

    @Test
    void withoutEventsThereIsOneRowUnlessGrouped() {
        assertThat(onlyRow("| stats count, sum(x) as s, dc(x) as d, avg(x), p50(x), values(x)"))
                .isEqualTo(Map.of("count", 0L, "s", 0L, "d", 0L));
        assertThat(shards.run("| stats count by x").rows()).isEmpty();
    }

    @Test
    void anIntegerSumIsExactWhenOnlyAPartialSumOverflows() {
        shards.a.append(event(1, "x", Long.MAX_VALUE), event(2, "x", Long.MAX_VALUE));
        assertThat(onlyRow("| stats sum(x) as s")).containsEntry("s", 0x1p64);

        shards.b.append(event(3, "x", Long.MIN_VALUE), event(4, "x", -1));
        assertThat(onlyRow("| stats sum(x) as s, range(x) as r"))
                .isEqualTo(Map.of("s", Long.MAX_VALUE - 2, "r", 0x1p64));
    }

    @Test
    void varianceStaysAccurateAroundALargeMean() {
        shards.a.append(event(1, "x", 1e12 + 1), event(2, "x", 1e12 + 2));
        shards.b.append(event(3, "x", 1e12 + 3));
        assertThat(onlyRow("| stats stdev(x) as s")).containsEntry("s", 1.0);
    }

    @Test
    void numbersGroupWithTheirSpellingAndNullIsAGroup() {
        shards.a.append(event(1, "s", "200"), event(2), event(3, "s", "0200"));
        shards.b.append(event(4, "s", 200));
        assertThat(shards.run("| stats count by s").rows())
                .containsExactly(
                        Map.of("s", "0200", "count", 1L),
                        Map.of("s", 200L, "count", 2L),
                        Map.of("count", 1L));
    }

    @Test
    void storedAndComputedKeysGiveTheSameGroups() {
        shards.fill(400);
        assertThat(shards.run("| stats sum(n) by k, n, _raw").rows()).hasSize(400);
        assertThat(shards.run("| eval m=n | stats sum(n) by k, m, n | fields - m").rows())
                .isEqualTo(shards.run("| stats sum(n) by k, n").rows());
    }

    @Test
    void countsWholeChunksWithoutReadingThem() {
        shards.fill(1000);
        assertThat(onlyRow("| stats count by index"))
                .isEqualTo(Map.of("index", "main", "count", 1000L));
        assertThat(shards.run("| timechart span=400s count").column("count"))
                .containsExactly(400L, 400L, 200L);
        assertThat(shards.openedChunks()).isZero();

        var range = new LogQuery("| stats count", 200_000_000_000L, 650_000_000_000L, false);
        TwoShards.Answer answer = shards.run(range, 0, 10);
        assertThat(answer.column("count")).containsExactly(450L);
        assertThat(answer.outcome().scanned()).isEqualTo(450);
        assertThat(shards.openedChunks()).isEqualTo(2);
    }

    @Test
    void timechartAlignsBucketsToTheEpoch() {
        shards.a.append(event(61, "k", "x"), event(-1, "k", "x"), event(119, "k", "y"));
        shards.b.append(event(60, "k", "x"));
        TwoShards.Answer answer = shards.run("| timechart span=1m count by k");
        assertThat(answer.outcome().type()).isEqualTo(QueryOutcome.Type.TIMECHART);
        assertThat(answer.outcome().columns()).containsExactly("_time", "k", "count");
        assertThat(answer.rows().stream().map(row -> List.copyOf(row.values())))
                .containsExactly(
                        List.of(Instant.ofEpochSecond(-60), "x", 1L),
                        List.of(Instant.ofEpochSecond(60), "x", 2L),
                        List.of(Instant.ofEpochSecond(60), "y", 1L));
    }

    @Test
    void topAndRareApplyPerGroupAndSkipNulls() {
        shards.a.append(event(1, "g", 1, "v", "b"), event(2, "g", 1, "v", "c"), event(3, "g", 1));
        shards.b.append(
                event(4, "g", 1, "v", "c"), event(5, "g", 1, "v", "a"), event(6, "g", 2, "v", "z"));
        assertThat(shards.run("| top 1 v by g").rows())
                .containsExactly(
                        Map.of("g", 1L, "v", "c", "count", 2L, "percent", 50.0),
                        Map.of("g", 2L, "v", "z", "count", 1L, "percent", 100.0));
        assertThat(shards.run("| rare 2 v").column("v")).containsExactly("a", "b");
    }

    @Test
    void commandsAfterAnAggregationRunOnTheMergedRows() {
        shards.fill(400);
        var query =
                LogQuery.of(
                        "| stats count by n | where n>=100 | sort -n | head 50 | rename n as m");
        TwoShards.Answer answer = shards.run(query, 2, 3);
        assertThat(answer.column("m")).containsExactly(397L, 396L, 395L);
        assertThat(answer.outcome().total()).isEqualTo(50);
        assertThat(answer.outcome().columns()).containsExactly("m", "count");
        assertThat(onlyRow("| stats count by k | stats sum(count) as all"))
                .containsEntry("all", 400L);
    }

    @Test
    void sketchesStartAboveTenThousandValues() {
        shards.fill(24_000);
        TwoShards.Answer exact = shards.run("n<10000 | stats dc(n), p95(n)");
        assertThat(exact.rows().getFirst().values()).containsExactly(10_000L, 9499.05);
        assertThat(exact.outcome().approximate()).isFalse();

        TwoShards.Answer estimate =
                shards.run("| stats dc(n) as d, p50(n) as p, p50(k) as m, p99(k) as t");
        Map<String, Object> row = estimate.rows().getFirst();
        assertThat(estimate.outcome().approximate()).isTrue();
        assertThat((Long) row.get("d")).isCloseTo(24_000, within(480L));
        assertThat((Double) row.get("p")).isCloseTo(12_000, within(240.0));
        assertThat(row).containsEntry("m", 1.0).containsEntry("t", 2.0);
    }

    @Test
    void sumsTheCatalogOverShards() {
        shards.a.append(event(1, "x", 1), event(2, "x", "text"));
        assertThat(shards.queries.streams(TwoShards.minute()))
                .containsExactly(
                        new LogQueries.ShardStreams(
                                "a", List.of(new StreamSummary("main", 2, 1, 2, 3, 4, 5, 6, 7, 8))),
                        new LogQueries.ShardStreams("b", List.of()));
        shards.b.append("other", List.of(event(3, "x", 2)));
        assertThat(shards.queries.fields(null, TwoShards.minute()).fields())
                .containsExactly(
                        new FieldSummary("x", FieldType.STRING, 1),
                        new FieldSummary("x", FieldType.LONG, 2));
    }
}
