package io.lynse.bench;

import io.lynse.bench.GeneratedEvents.TraceSample;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * One measured query of the log benchmark.
 *
 * @param key the key of the median latency in the JSON output
 * @param rounds returns the query of a round, with the check of its answer
 */
record LogQueryTrial(String key, String description, IntFunction<CheckedQuery> rounds) {

    static final int TOP_HOSTS = 10;

    /** Percentiles are exact up to this many values per group. */
    private static final int EXACT_VALUES_MAX = 10_000;

    private static final double RANK_ERROR_MAX = 0.01;

    /** A query, and a check of the result of {@link LogServer#query}. */
    record CheckedQuery(String text, Predicate<JsonNode> isCorrect) {}

    /** Returns all trials in Lynse's query language. Every event must have been generated. */
    static List<LogQueryTrial> all(GeneratedEvents events) {
        return of(
                events,
                trace -> lookup("trace_id=", trace),
                trace -> lookup("", trace),
                new CheckedQuery(
                        "* | top " + TOP_HOSTS + " host",
                        data -> hasTopCounts(data.path("rows"), events.countByHost())),
                new CheckedQuery(
                        GeneratedEvents.KEYWORD + " | stats count",
                        data ->
                                data.path("rows").size() == 1
                                        && data.at("/rows/0/0").asLong(-1)
                                                == events.keywordCount()),
                timechart("level=error", events.errorsByBucket()),
                new CheckedQuery(
                        "* | stats count by status",
                        data -> hasCounts(data.path("rows"), events.countByStatus())),
                timechart("*", events.countByBucket()),
                new CheckedQuery(
                        "* | stats p95(duration_ms) by path",
                        data ->
                                hasPercentiles(
                                        data.path("rows"),
                                        events.durationHistogramByPath(),
                                        LogQueryTrial::isP95)));
    }

    /** Returns all trials, given their queries in the language of one server. */
    static List<LogQueryTrial> of(
            GeneratedEvents events,
            Function<TraceSample, CheckedQuery> traceByField,
            Function<TraceSample, CheckedQuery> traceAsWord,
            CheckedQuery topHosts,
            CheckedQuery keywordCount,
            IntFunction<CheckedQuery> errorTimechart,
            CheckedQuery countByStatus,
            IntFunction<CheckedQuery> timechart,
            CheckedQuery p95ByPath) {
        List<TraceSample> traces = events.traces();
        return List.of(
                new LogQueryTrial(
                        "trace_field_ms",
                        "find one trace id, as trace_id=X",
                        round -> traceByField.apply(trace(traces, 2 * round))),
                new LogQueryTrial(
                        "trace_word_ms",
                        "find one trace id, as a bare word",
                        round -> traceAsWord.apply(trace(traces, 2 * round + 1))),
                new LogQueryTrial("top_hosts_ms", "the ten most frequent hosts", _ -> topHosts),
                new LogQueryTrial("keyword_count_ms", "count a keyword", _ -> keywordCount),
                new LogQueryTrial("error_timechart_ms", "timechart of errors", errorTimechart),
                new LogQueryTrial("count_by_status_ms", "count by status", _ -> countByStatus),
                new LogQueryTrial("timechart_ms", "timechart", timechart),
                new LogQueryTrial("p95_by_path_ms", "p95 by path", _ -> p95ByPath));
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

    /** Like {@link #isP95}, for a server that returns a stored value instead of interpolating. */
    static boolean isNearestRankP95(double value, int[] histogram) {
        long count = Arrays.stream(histogram).asLongStream().sum();
        return count <= EXACT_VALUES_MAX
                ? value == valueAt(histogram, (long) (0.95 * count))
                : isP95(value, histogram);
    }

    // The prime stride spreads the lookups over the day, and gives each one another id.
    private static TraceSample trace(List<TraceSample> traces, int lookup) {
        return traces.get((int) (lookup * 7_919L % traces.size()));
    }

    /** Each round has another text, because a node reuses the partial results of a timechart. */
    private static IntFunction<CheckedQuery> timechart(String search, Map<String, Long> expected) {
        String text =
                search + " | timechart span=" + GeneratedEvents.BUCKET_MINUTES + "m count as n";
        return round ->
                new CheckedQuery(text + round, data -> hasCounts(data.path("rows"), expected));
    }

    private static CheckedQuery lookup(String prefix, TraceSample trace) {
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

    /** Returns whether the rows, each a key and a count, have exactly the expected counts. */
    static boolean hasCounts(JsonNode rows, Map<String, Long> expected) {
        var counts = new HashMap<String, Long>();
        for (JsonNode row : rows) counts.put(row.path(0).asString(""), row.path(1).asLong(-1));
        return rows.size() == expected.size() && counts.equals(expected);
    }

    /**
     * Returns whether the rows have the highest counts in descending order. Ties are in any order.
     */
    static boolean hasTopCounts(JsonNode rows, Map<String, Long> all) {
        var unused = new HashMap<>(all);
        var counts = new ArrayList<Long>();
        for (JsonNode row : rows) {
            counts.add(row.path(1).asLong(-1));
            if (!unused.remove(row.path(0).asString(""), counts.getLast())) return false;
        }
        return counts.equals(
                all.values().stream().sorted(Comparator.reverseOrder()).limit(TOP_HOSTS).toList());
    }

    /** Returns whether the rows, each a key and a value, have the percentile of each histogram. */
    static boolean hasPercentiles(
            JsonNode rows, Map<String, int[]> histograms, BiPredicate<Double, int[]> isPercentile) {
        var missing = new HashMap<>(histograms);
        for (JsonNode row : rows) {
            int[] histogram = missing.remove(row.path(0).asString(""));
            if (histogram == null || !isPercentile.test(row.path(1).asDouble(-1), histogram))
                return false;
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
