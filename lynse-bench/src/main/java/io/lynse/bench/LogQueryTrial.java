package io.lynse.bench;

import io.lynse.bench.GeneratedEvents.TraceSample;

import tools.jackson.databind.JsonNode;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * One measured query of the log benchmark.
 *
 * @param key the key of the median latency in the JSON output
 * @param rounds returns the query of a round, with the check of its answer
 */
record LogQueryTrial(String key, String description, IntFunction<CheckedQuery> rounds) {

    /** Percentiles are exact up to this many values per group. */
    private static final int EXACT_VALUES_MAX = 10_000;

    private static final double RANK_ERROR_MAX = 0.01;

    /** A query, and a check of the {@code data} of its response. */
    record CheckedQuery(String text, Predicate<JsonNode> isCorrect) {}

    /** Returns all trials. Every event must have been generated. */
    static List<LogQueryTrial> all(GeneratedEvents events) {
        List<TraceSample> traces = events.traces();
        return List.of(
                new LogQueryTrial(
                        "trace_field_ms",
                        "find one trace id, as trace_id=X",
                        round -> lookup("trace_id=", traces, 2 * round)),
                new LogQueryTrial(
                        "trace_word_ms",
                        "find one trace id, as a bare word",
                        round -> lookup("", traces, 2 * round + 1)),
                repeated(
                        "keyword_count_ms",
                        "count a keyword",
                        count(GeneratedEvents.KEYWORD, events.keywordCount())),
                repeated(
                        "count_by_status_ms",
                        "count by status",
                        new CheckedQuery(
                                "* | stats count by status",
                                data -> hasCounts(data, events.countByStatus()))),
                repeated(
                        "timechart_ms",
                        "timechart",
                        new CheckedQuery(
                                "* | timechart span=" + GeneratedEvents.BUCKET_MINUTES + "m count",
                                data -> hasCounts(data, events.countByBucket()))),
                repeated(
                        "p95_by_path_ms",
                        "p95 by path",
                        new CheckedQuery(
                                "* | stats p95(duration_ms) by path",
                                data -> hasPercentiles(data, events.durationHistogramByPath()))));
    }

    static CheckedQuery count(String search, long expected) {
        return new CheckedQuery(
                search + " | stats count",
                data ->
                        data.path("rows").size() == 1
                                && data.path("rows").path(0).path(0).asLong(-1) == expected);
    }

    /**
     * Returns whether the value is the 95th percentile of a histogram, within the API's tolerance.
     */
    static boolean isP95(double value, int[] histogram) {
        long count = Arrays.stream(histogram).asLongStream().sum();
        double tolerance = count <= EXACT_VALUES_MAX ? 0 : RANK_ERROR_MAX;
        return value >= quantile(histogram, count, 0.95 - tolerance) - 1e-6
                && value <= quantile(histogram, count, 0.95 + tolerance) + 1e-6;
    }

    private static LogQueryTrial repeated(String key, String description, CheckedQuery query) {
        return new LogQueryTrial(key, description, _ -> query);
    }

    // The prime stride spreads the lookups over the day, and gives each one another id.
    private static CheckedQuery lookup(String prefix, List<TraceSample> traces, int lookup) {
        TraceSample trace = traces.get((int) (lookup * 7_919L % traces.size()));
        return new CheckedQuery(
                prefix + trace.traceId(),
                data ->
                        data.path("events").size() == 1
                                && data.path("events")
                                        .path(0)
                                        .path("_raw")
                                        .asString("")
                                        .equals(trace.line()));
    }

    private static boolean hasCounts(JsonNode data, Map<String, Long> expected) {
        var counts = new HashMap<String, Long>();
        for (JsonNode row : data.path("rows"))
            counts.put(row.path(0).asString(""), row.path(1).asLong(-1));
        return data.path("rows").size() == expected.size() && counts.equals(expected);
    }

    private static boolean hasPercentiles(JsonNode data, Map<String, int[]> histograms) {
        var missing = new HashMap<>(histograms);
        for (JsonNode row : data.path("rows")) {
            int[] histogram = missing.remove(row.path(0).asString(""));
            if (histogram == null || !isP95(row.path(1).asDouble(-1), histogram)) return false;
        }
        return missing.isEmpty();
    }

    private static double quantile(int[] histogram, long count, double fraction) {
        double position = (count - 1) * fraction;
        int below = valueAt(histogram, (long) Math.floor(position));
        int above = valueAt(histogram, (long) Math.ceil(position));
        return below + (above - below) * (position - Math.floor(position));
    }

    private static int valueAt(int[] histogram, long rank) {
        int value = 0;
        for (long seen = histogram[0]; seen <= rank; seen += histogram[value]) value++;
        return value;
    }
}
