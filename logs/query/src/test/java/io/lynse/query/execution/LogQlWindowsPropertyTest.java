package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.lynse.events.model.LogEvent;
import io.lynse.query.logql.LogQl;
import io.lynse.query.logql.Series;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Compares range functions with a loop over each window. Times are a few nanoseconds apart, so most
 * edges have an event.
 */
class LogQlWindowsPropertyTest {
    private static final long SEED_OFFSET = Long.getLong("lynse.seed", 0);
    private static final long BASE = 1_700_000_000_000_000_000L;
    private static final List<String> GROUPS = List.of("", "a", "b\", c=\"\\");
    private static final Map<String, ToDoubleFunction<double[]>> MODELS =
            new TreeMap<>(
                    Map.of(
                            "sum by (g) (count_over_time({} RANGE))", values -> values.length,
                            "sum by (g) (sum by (k_x, g) (count_over_time({} RANGE)))",
                                    values -> values.length,
                            "sum by (g) (sum_over_time({} | unwrap v RANGE))",
                                    values -> Arrays.stream(values).sum(),
                            "min_over_time({} | unwrap v RANGE) by (g)",
                                    values -> Arrays.stream(values).min().orElseThrow(),
                            "avg_over_time({} | unwrap v RANGE) by (g)",
                                    LogQlWindowsPropertyTest::mean,
                            "first_over_time({} | unwrap v RANGE) by (g)", values -> values[0],
                            "last_over_time({} | unwrap v RANGE) by (g)",
                                    values -> values[values.length - 1],
                            "stdvar_over_time({} | unwrap v RANGE) by (g)",
                                    values ->
                                            mean(Arrays.stream(values).map(v -> v * v).toArray())
                                                    - mean(values) * mean(values),
                            "quantile_over_time(0.5, {} | unwrap v RANGE) by (g)",
                                    LogQlWindowsPropertyTest::median,
                            "sum by (g) (rate_counter({} | unwrap v RANGE)) * SECONDS",
                                    LogQlWindowsPropertyTest::increase));

    private record Event(long time, String group, double value) {}

    private static double mean(double[] values) {
        return Arrays.stream(values).average().orElseThrow();
    }

    private static double median(double[] values) {
        Arrays.sort(values);
        return (values[values.length / 2] + values[(values.length - 1) / 2]) / 2;
    }

    private static double increase(double[] values) {
        return values[values.length - 1]
                - values[0]
                + IntStream.range(1, values.length)
                        .filter(i -> values[i] < values[i - 1])
                        .mapToDouble(i -> values[i - 1])
                        .sum();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void resultsDoNotDependOnPanesOrShards(long seed) {
        var random = new Random(SEED_OFFSET + seed);
        try (var shards = new TwoShards()) {
            List<Event> events = fill(shards, random);
            for (int round = 0; round < 8; round++)
                MODELS.forEach((query, model) ->
                        check(new LogQl(shards.queries), events, query, model, random));
        }
    }

    private static List<Event> fill(TwoShards shards, Random random) {
        var events = new ArrayList<Event>();
        var stored = new ArrayList<LogEvent>();
        for (long time = BASE; events.size() < 80; time += random.nextInt(1, 3)) {
            var event =
                    new Event(
                            time,
                            GROUPS.get(random.nextInt(GROUPS.size())),
                            random.nextInt(100) / 4.0);
            events.add(event);
            boolean omitsGroup = event.group.isEmpty() && random.nextBoolean();
            stored.add(
                    InMemoryShard.event(
                                    0,
                                    omitsGroup ? "other" : "g",
                                    event.group,
                                    "v",
                                    event.value,
                                    "k.x",
                                    time % 3)
                            .setTime(time));
        }
        Collections.shuffle(stored, random);
        for (int from = 0; from < stored.size(); from += 10)
            (random.nextBoolean() ? shards.a : shards.b)
                    .append("main", stored.subList(from, from + 10));
        return events;
    }

    private static void check(
            LogQl logQl,
            List<Event> events,
            String template,
            ToDoubleFunction<double[]> model,
            Random random) {
        long step = random.nextInt(1, 12);
        long range = random.nextBoolean() ? step * random.nextInt(1, 4) : random.nextInt(1, 40);
        long offset = random.nextInt(-5, 10);
        long start = BASE + random.nextInt(-10, 60);
        long end = start + random.nextInt(90);
        String query =
                template.replace("RANGE", "[" + range + "ns] offset " + offset + "ns")
                        .replace("SECONDS", range + "e-9");
        var expected = new HashMap<String, Double>();
        for (long time = start; time <= end; time += step) {
            long last = time - offset;
            for (String group : GROUPS) {
                double[] values =
                        events.stream()
                                .filter(each ->
                                        each.group.equals(group)
                                                && each.time > last - range
                                                && each.time <= last)
                                .mapToDouble(Event::value)
                                .toArray();
                if (values.length > 0) expected.put(group + time, model.applyAsDouble(values));
            }
        }

        var actual = new HashMap<String, Double>();
        for (Series series : logQl.range(query, start, end, step, TwoShards.minute()).series()) {
            for (int i = 0; i < series.size(); i++)
                actual.put(
                        series.labels().getOrDefault("g", "") + series.timeNanos(i),
                        series.value(i));
        }

        assertThat(actual.keySet()).as(query).isEqualTo(expected.keySet());
        expected.forEach((point, value) ->
                assertThat(actual.get(point)).as(query).isCloseTo(value, within(1e-9)));
    }
}
