package io.lynse.qdrant.service;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts and times the responses of the Qdrant ports since the process started. Thread-safe. */
public final class RequestStatistics {
    /** The upper bounds of the histogram's buckets. */
    static final List<Long> BUCKET_MILLIS =
            List.of(1L, 5L, 10L, 20L, 50L, 100L, 500L, 1_000L, 5_000L, 10_000L, 50_000L);

    /** Clients choose the collection names, so only the most recently used series are kept. */
    static final int COLLECTION_SERIES_MAX = 4096;

    /**
     * The responses that are counted together.
     *
     * @param method the HTTP method, or null for gRPC
     * @param endpoint the path template, or the path of the gRPC method
     * @param status the HTTP status, or the gRPC status code
     * @param collection null for the total over all collections
     */
    public record Series(
            @Nullable String method, String endpoint, int status, @Nullable String collection) {
        private static final Comparator<Series> ORDER =
                Comparator.comparing(Series::endpoint)
                        .thenComparing(Series::method, Comparator.nullsFirst(String::compareTo))
                        .thenComparing(Series::status)
                        .thenComparing(
                                Series::collection, Comparator.nullsFirst(String::compareTo));

        boolean isGrpc() {
            return method == null;
        }
    }

    /**
     * The durations of a series, which has at least one response.
     *
     * @param buckets the cumulative count for each of {@link #BUCKET_MILLIS}
     */
    record Durations(
            long count,
            long totalNanos,
            long minNanos,
            long maxNanos,
            Instant last,
            List<Long> buckets) {
        double averageNanos() {
            return (double) totalNanos / count;
        }
    }

    private static final class Recorder {
        private final long[] buckets = new long[BUCKET_MILLIS.size()];
        private long count;
        private long totalNanos;
        private long minNanos = Long.MAX_VALUE;
        private long maxNanos;
        private Instant last = Instant.EPOCH;

        void add(long nanos, Instant now) {
            count++;
            totalNanos += nanos;
            minNanos = Math.min(minNanos, nanos);
            maxNanos = Math.max(maxNanos, nanos);
            last = now;
            for (int i = 0; i < buckets.length; i++) {
                if (nanos <= BUCKET_MILLIS.get(i) * 1_000_000) buckets[i]++;
            }
        }

        Durations read() {
            var counts = new ArrayList<Long>();
            for (long bucket : buckets) counts.add(bucket);
            return new Durations(count, totalNanos, minNanos, maxNanos, last, counts);
        }
    }

    private final Map<Series, Recorder> totals = new LinkedHashMap<>();
    private final LinkedHashMap<Series, Recorder> byCollection =
            new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    /** Counts a response in the total of its endpoint, and for its collection if it names one. */
    public synchronized void record(Series series, long nanos, Instant now) {
        var total = new Series(series.method(), series.endpoint(), series.status(), null);
        totals.computeIfAbsent(total, _ -> new Recorder()).add(nanos, now);
        if (series.collection() == null) return;
        byCollection.computeIfAbsent(series, _ -> new Recorder()).add(nanos, now);
        if (byCollection.size() > COLLECTION_SERIES_MAX) byCollection.pollFirstEntry();
    }

    /** Returns either the totals or the series of the collections. */
    SortedMap<Series, Durations> read(boolean perCollection) {
        var copy = new LinkedHashMap<Series, Durations>();
        synchronized (this) {
            (perCollection ? byCollection : totals)
                    .forEach((series, recorder) -> copy.put(series, recorder.read()));
        }
        var sorted = new TreeMap<Series, Durations>(Series.ORDER);
        sorted.putAll(copy);
        return sorted;
    }
}
