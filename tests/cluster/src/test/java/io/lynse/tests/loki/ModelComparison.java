package io.lynse.tests.loki;

import static io.lynse.tests.loki.GeneratedLogs.END;
import static io.lynse.tests.loki.GeneratedLogs.SECOND;
import static io.lynse.tests.loki.GeneratedLogs.START;
import static io.lynse.tests.loki.GeneratedLogs.pick;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Compares a server's results with those of {@link LogModel} and {@link MetricModel}. */
record ModelComparison(LokiClient client, GeneratedLogs logs, Random random) {
    private record Point(Map<String, String> labels, double timeSeconds) {}

    void compareQueries(int rounds) throws IOException {
        int withResults = 0;
        for (int i = 0; i < rounds; i++) {
            if (compareLogQuery()) withResults++;
            if (compareMetricQuery()) withResults++;
        }
        System.out.println(withResults + " of " + 2 * rounds + " queries had results");
        assertThat(withResults).isGreaterThan(rounds / 2);
    }

    /** Pages as Loki's clients do: each page starts at the last timestamp of the previous page. */
    void comparePages(boolean forward) throws IOException {
        int limit = 50;
        var seen = new HashSet<Entry>();
        long start = START;
        long end = END;
        List<Entry> page;
        do {
            page = entries(logs.selector(), start, end, limit, forward);
            assertThat(page)
                    .as("a shorter page cuts equal timestamps in the same order")
                    .containsAll(entries(logs.selector(), start, end, limit - 1, forward));
            assertThat(seen.addAll(page) || page.size() < limit).as("progress").isTrue();
            if (forward) {
                start = page.getLast().timeNanos();
            } else {
                end = page.getLast().timeNanos() + 1;
            }
        } while (page.size() == limit);
        assertThat(seen).isEqualTo(new HashSet<>(logs.entries()));
    }

    private boolean compareLogQuery() throws IOException {
        LogModel query = LogModel.random(logs.index(), random);
        long start = time(-2, 25);
        long end = time(26, 63);
        int limit = pick(random, 1, 7, 100, 5_000);
        boolean forward = random.nextBoolean();
        var matches = new ArrayList<>(query.apply(logs.entries()));
        matches.removeIf(entry -> entry.timeNanos() < start || entry.timeNanos() >= end);
        matches.sort(order(forward));

        List<Entry> actual = entries(query.text(), start, end, limit, forward);
        String description =
                "%s from %s to %s, limit %s, forward %s"
                        .formatted(query.text(), start, end, limit, forward);
        // The limit may keep any of the entries with the last timestamp.
        assertThat(actual.stream().map(Entry::timeNanos).toList())
                .as("%s", description)
                .isEqualTo(matches.stream().limit(limit).map(Entry::timeNanos).toList());
        for (Entry entry : actual)
            assertThat(matches.remove(entry)).as("%s returned %s", description, entry).isTrue();
        return !actual.isEmpty();
    }

    private List<Entry> entries(String query, long start, long end, int limit, boolean forward)
            throws IOException {
        JsonNode streams =
                client.post(
                                "query_range",
                                "query",
                                query,
                                "start",
                                start,
                                "end",
                                end,
                                "limit",
                                limit,
                                "direction",
                                forward ? "FORWARD" : "BACKWARD")
                        .at("/data/result");
        for (JsonNode stream : streams)
            assertThat(LokiClient.entries(List.of(stream))).isSortedAccordingTo(order(forward));
        return LokiClient.entries(streams).stream().sorted(order(forward)).toList();
    }

    private boolean compareMetricQuery() throws IOException {
        MetricModel query = MetricModel.random(logs, random);
        boolean instant = random.nextInt(4) == 0;
        long end = time(30, 65);
        long start = instant ? end : time(-2, 29);
        long stepMillis = pick(random, 1_000, 2_500, 5_000, 7_000, 10_000);
        var expected = new HashMap<Point, Double>();
        long stepNanos = stepMillis * 1_000_000;
        long first = instant ? end : start - start % stepNanos;
        for (long time = first; time < end + stepNanos; time += stepNanos) {
            for (var sample : query.at().apply(time).entrySet())
                expected.put(new Point(sample.getKey(), toSeconds(time)), sample.getValue());
        }

        JsonNode response =
                instant
                        ? client.get("query", "query", query.text(), "time", end)
                        : client.get(
                                "query_range",
                                "query",
                                query.text(),
                                "start",
                                start,
                                "end",
                                end,
                                "step",
                                stepMillis + "ms");
        String description =
                "%s from %s to %s, step %s ms".formatted(query.text(), start, end, stepMillis);
        for (JsonNode series : response.at("/data/result")) {
            for (JsonNode pair :
                    instant ? List.of(series.required("value")) : series.required("values")) {
                var point =
                        new Point(
                                LokiClient.labels(series.required("metric")),
                                pair.get(0).doubleValue());
                double value =
                        Double.parseDouble(pair.get(1).stringValue().replace("Inf", "Infinity"));
                assertThat(expected.remove(point))
                        .as("%s at %s", description, point)
                        .isCloseTo(
                                value,
                                within(1e-9 * Math.clamp(Math.abs(value), 1, Double.MAX_VALUE)));
            }
        }
        assertThat(expected).as("missing from %s", description).isEmpty();
        return !response.at("/data/result").isEmpty();
    }

    private static double toSeconds(long nanos) {
        return BigDecimal.valueOf(nanos, 9).doubleValue();
    }

    private long time(int fromSeconds, int toSeconds) {
        return START
                + random.nextInt(fromSeconds, toSeconds) * SECOND
                + pick(random, 0, 0, 0, 1, -1);
    }

    private static Comparator<Entry> order(boolean forward) {
        return Comparator.comparingLong(entry -> forward ? entry.timeNanos() : -entry.timeNanos());
    }
}
