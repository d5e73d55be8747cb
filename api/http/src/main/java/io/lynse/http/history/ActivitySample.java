package io.lynse.http.history;

import io.lynse.http.meter.RequestActivity;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The client requests that completed in one interval.
 *
 * @param epochSecond the end of the interval
 * @param length the measured length of the interval, which a pause of the process extends
 */
record ActivitySample(long epochSecond, Duration length, RequestActivity.Counts counts) {
    Map<String, @Nullable Object> toJson() {
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("time", epochSecond);
        json.put("rows_per_second", rate(counts.rows()));
        json.put("events_per_second", rate(counts.events()));
        json.put("searches_per_second", rate(counts.searches()));
        json.put("log_queries_per_second", rate(counts.logQueries()));
        json.put("errors_per_second", rate(counts.errors()));
        putLatency(json, "write", counts.writeLatency());
        putLatency(json, "query", counts.queryLatency());
        return json;
    }

    private double rate(long count) {
        return rounded(count * 1e9 / length.toNanos());
    }

    private static void putLatency(
            Map<String, @Nullable Object> json,
            String prefix,
            RequestActivity.@Nullable Latency latency) {
        json.put(prefix + "_p50_ms", latency == null ? null : rounded(latency.p50Millis()));
        json.put(prefix + "_p99_ms", latency == null ? null : rounded(latency.p99Millis()));
    }

    private static double rounded(double value) {
        return Math.rint(value * 1000) / 1000;
    }
}
