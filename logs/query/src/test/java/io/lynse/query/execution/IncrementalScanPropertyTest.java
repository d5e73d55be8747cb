package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.logql.LogQl;
import io.lynse.query.logql.Series;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** Compares repeated queries with those of a shard that caches nothing, and counts their reads. */
class IncrementalScanPropertyTest {
    private static final long SEED_OFFSET = Long.getLong("lynse.seed", 0);
    private static final long BASE = 1_700_000_000_000_000_000L;
    private static final long HOUR = Duration.ofHours(1).toNanos();
    private static final List<String> PANELS =
            List.of(
                    "sum by (g) (count_over_time({} RANGE))",
                    "sum by (k) (rate({} |= `v` | json RANGE))",
                    "sum by (g) (bytes_over_time({} RANGE)) / sum by (g) (count_over_time({}"
                            + " RANGE))",
                    "max_over_time({} | json | unwrap v RANGE) by (k)",
                    "last_over_time({} | json | unwrap v RANGE) by (g)",
                    "quantile_over_time(0.5, {} | json | unwrap v RANGE) by (g)");

    private final ShardQueryExecutor executor =
            new ShardQueryExecutor(new ShardQuerySettings(2, 16, 64 << 20, 0));
    private final BlockShard shard = new BlockShard(executor, true);
    private final BlockShard reference = new BlockShard(executor, false);

    @AfterEach
    void stop() {
        executor.close();
    }

    private static LogEvent event(long time) {
        return new LogEvent()
                .reset("{\"k\":\"" + time % 2 + "\",\"v\":" + time % 17 + "}")
                .setTime(BASE + time)
                .set("g", FieldType.STRING, "g" + time % 3);
    }

    private static List<LogEvent> events(LongStream times) {
        return times.mapToObj(IncrementalScanPropertyTest::event).toList();
    }

    private void append(List<LogEvent> events) {
        shard.append(events);
        reference.append(events);
    }

    private static Map<String, Double> points(
            BlockShard from, String query, long start, long end, long step) {
        var points = new TreeMap<String, Double>();
        for (Series series :
                new LogQl(from.queries())
                        .truncatingSeries()
                        .range(query, BASE + start, BASE + end, step, TwoShards.minute())
                        .series()) {
            for (int i = 0; i < series.size(); i++)
                points.put(series.labels() + " " + (series.timeNanos(i) - BASE), series.value(i));
        }
        return points;
    }

    private void check(String query, long start, long end, long step) {
        shard.listedSegments.set(0);
        shard.openedChunks.set(0);
        assertThat(points(shard, query, start, end, step))
                .as("%s from %d to %d by %d", query, start, end, step)
                .isEqualTo(points(reference, query, start, end, step));
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void answersDoNotDependOnEarlierQueries(long seed) {
        var random = new Random(SEED_OFFSET + seed);
        append(events(LongStream.range(0, 200).map(time -> time + random.nextInt(8))));
        for (String panel : PANELS) {
            long step = random.nextInt(1, 12);
            long range =
                    random.nextBoolean()
                            ? step * random.nextInt(1, 9)
                            : random.nextInt(1, random.nextBoolean() ? 12 : 150);
            String query =
                    panel.replace(
                            "RANGE", "[" + range + "ns] offset " + random.nextInt(-5, 10) + "ns");
            for (int refresh = 0; refresh < 24; refresh++) {
                long start = random.nextInt(200) / step * step + random.nextInt(6) / 5;
                check(query, start, start + (refresh % 3 == 0 ? 0 : random.nextInt(90)), step);
                if (refresh % 6 == 0) append(events(random.longs(5, 0, 250)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[10ns]", "[30ns]", "[25ns]", "[4ns]"})
    void aRefreshReadsOnlyNewEvents(String range) {
        append(events(LongStream.rangeClosed(1, 400)));
        for (String panel : PANELS) {
            String query = panel.replace("RANGE", range);
            int pipelines = panel.contains(" / ") ? 2 : 1;
            check(query, 50, 300, 10);
            for (int moved = 10; moved <= 50; moved += 10) {
                check(query, 50 + moved, 300 + moved, 10);
                assertThat(shard.listedSegments).as(query).hasValue(pipelines);
                assertThat(shard.openedChunks).as(query).hasValue(2 * pipelines);
            }
        }
    }

    private static List<Map<String, Object>> rows(BlockShard from, LogQuery query) {
        var rows = new ArrayList<Map<String, Object>>();
        from.queries().run(query, 0, Long.MAX_VALUE, rows::add, TwoShards.minute());
        return rows;
    }

    private void checkNative(String text, long fromHour, long toHour, String zone) {
        var query =
                new LogQuery(
                        "from main | " + text,
                        BASE + fromHour * HOUR,
                        BASE + toHour * HOUR,
                        false,
                        Instant.EPOCH.plusNanos(BASE + toHour * HOUR),
                        false,
                        ZoneId.of(zone));
        shard.listedSegments.set(0);
        assertThat(rows(shard, query)).as("%s", query).isEqualTo(rows(reference, query));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "timechart span=7h count",
                "search g=g1 | timechart span=1d count by g",
                "json | timechart span=1d avg(v), max(v) by k"
            })
    void aRefreshedTimechartReadsOnlyTheEndsOfItsRange(String text) {
        append(events(LongStream.rangeClosed(1, 400).map(hour -> hour * HOUR)));

        checkNative(text, 43, 343, "Asia/Tokyo");
        checkNative(text, 45, 345, "Asia/Tokyo");

        assertThat(shard.listedSegments).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "timechart span=1d count by g",
                "json | timechart span=5h sum(v), min(v), per_hour(v) by k",
                "eval _time=_time-86400 | timechart span=1d count",
                "where _time>now()-360000 | timechart span=1d count",
                "timechart span=1d limit=1 count by _raw",
                "timechart count"
            })
    void aTimechartDoesNotDependOnEarlierQueries(String text) {
        var random = new Random(SEED_OFFSET + 1);
        append(events(LongStream.range(0, 200).map(hour -> (hour + random.nextInt(8)) * HOUR)));
        for (int refresh = 0; refresh < 24; refresh++) {
            long from = random.nextInt(100);
            checkNative(
                    text,
                    from,
                    from + random.nextInt(1, 200),
                    random.nextBoolean() ? "Asia/Tokyo" : "America/Denver");
            if (refresh % 6 == 0) append(events(random.longs(5, 0, 250 * HOUR)));
        }
    }

    @Test
    void anInstantQueryReadsOnlyTheEndsOfItsWindow() {
        append(events(LongStream.rangeClosed(1, 400)));
        String query = "sum by (k) (count_over_time({} | json [300ns]))";
        check(query, 342, 342, 1);
        check(query, 353, 353, 1);
        assertThat(shard.listedSegments).hasValue(3);
    }

    @Test
    void aParserErrorFailsOnlyTheRangesThatHaveItsLine() {
        var events = new ArrayList<>(events(LongStream.rangeClosed(1, 80)));
        events.set(54, new LogEvent().reset("not JSON").setTime(BASE + 55));
        append(events);
        String query = "sum by (k) (count_over_time({} | json [2ns]))";
        for (int round = 0; round < 2; round++) {
            check(query, 2, 54, 2);
            assertThatThrownBy(() -> points(shard, query, 2, 80, 2))
                    .isInstanceOfSatisfying(
                            QueryException.class,
                            failure ->
                                    assertThat(failure.code())
                                            .isEqualTo(QueryException.Code.INVALID_QUERY));
            check(query, 58, 80, 2);
        }
    }

    @Test
    void aTemplateThatReadsTheClockIsNotCached() {
        append(events(LongStream.rangeClosed(1, 40)));
        String query =
                "sum by (t) (count_over_time({} | label_format t=`{{ now | unixEpochNanos }}`"
                        + " [10ns]))";
        for (int round = 1; round <= 2; round++) {
            assertThat(points(shard, query, 10, 40, 10)).hasSize(4);
            assertThat(shard.openedChunks).hasValue(8 * round);
        }
    }

    @Test
    void aResultThatIsTooLargeToCacheIsComplete() {
        String query = "count(sum by (id) (count_over_time({} [10ns])))";
        try (var small = new ShardQueryExecutor(new ShardQuerySettings(1, 16, 4 << 20, 0))) {
            var wide = new BlockShard(small, true);
            wide.append(
                    LongStream.rangeClosed(1, 80)
                            .mapToObj(time ->
                                    event(time)
                                            .set("id", FieldType.STRING, time + "x".repeat(4000)))
                            .toList());
            for (int round = 0; round < 3; round++) {
                assertThat(points(wide, query, 10, 80, 10).values()).hasSize(8).containsOnly(10.0);
            }
            assertThat(wide.openedChunks).as("the second run caches the segments").hasValue(2 * 16);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "stats count by g",
                "stats dc(g)",
                "stats min(_time) by _source",
                "fields",
                "panel"
            })
    void aQueryHoldsNoMoreChunksIfTheRangeHasTenTimesAsMany(String kind) {
        assertThat(waitingChunksPeak(kind, 400))
                .isPositive()
                .isEqualTo(waitingChunksPeak(kind, 40));
    }

    private static int waitingChunksPeak(String kind, int blocks) {
        // The budget has no room for a table of each block.
        try (var small = new ShardQueryExecutor(new ShardQuerySettings(1, 16, 4 << 20, 0))) {
            var large = new BlockShard(small, true);
            large.append(
                    events(LongStream.rangeClosed(1, (long) blocks * BlockShard.BLOCK_EVENTS)));
            switch (kind) {
                case "fields" -> large.queries().fields(null, TwoShards.minute());
                case "panel" ->
                        points(large, "sum by (k) (rate({} | json [2500ns]))", 0, 30_000, 1000);
                default ->
                        large.queries()
                                .run(
                                        LogQuery.of("from main | " + kind),
                                        0,
                                        Long.MAX_VALUE,
                                        _ -> {},
                                        TwoShards.minute());
            }
            assertThat(large.openedChunks).hasValue(8 * blocks);
            return large.waitingChunksPeak.get();
        }
    }
}
