package io.lynse.http.meter;

import io.micrometer.core.instrument.MeterRegistry;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Counts and times the writes, searches and log queries of clients, and ignores all other requests.
 * A request costs one map lookup and at most two striped increments. Thread-safe.
 */
public final class RequestActivity {
    /** The median and the 99th percentile of some requests. */
    public record Latency(double p50Millis, double p99Millis) {}

    /**
     * The activity in a period. A latency is null if no such request succeeded.
     *
     * @param rows the rows that were added or replaced
     * @param events the log events that were stored
     * @param queryLatency the latency of searches and log queries together
     */
    public record Counts(
            long rows,
            long events,
            long searches,
            long logQueries,
            long errors,
            @Nullable Latency writeLatency,
            @Nullable Latency queryLatency) {}

    private enum RequestKind {
        WRITE,
        SEARCH,
        LOG_QUERY
    }

    private static final Map<String, RequestKind> KINDS = kinds();

    private final LongAdder rows = new LongAdder();
    private final LongAdder searches = new LongAdder();
    private final LongAdder logQueries = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final LatencyHistogram writeLatency = new LatencyHistogram();
    private final LatencyHistogram queryLatency = new LatencyHistogram();
    private final MeterRegistry registry;
    private long eventsDrained;

    /**
     * Creates the counters.
     *
     * @param registry contains the counters of stored log events
     */
    public RequestActivity(MeterRegistry registry) {
        this.registry = registry;
    }

    /** Counts rows that a client added or replaced. */
    public void recordRows(int count) {
        rows.add(count);
    }

    void record(String path, int status, long nanos) {
        RequestKind kind = KINDS.get(path);
        // The path of an Elasticsearch bulk request can begin with an index name.
        if (kind == null && path.endsWith("/_bulk")) kind = RequestKind.WRITE;
        if (kind == null) return;
        if (status >= 400) {
            errors.increment();
        } else if (kind == RequestKind.WRITE) {
            writeLatency.record(nanos);
        } else {
            (kind == RequestKind.SEARCH ? searches : logQueries).increment();
            queryLatency.record(nanos);
        }
    }

    /** Returns the activity since the last call. */
    public synchronized Counts drain() {
        long eventsTotal =
                registry.find("lynse.logs.ingest.events").counters().stream()
                        .mapToLong(counter -> (long) counter.count())
                        .sum();
        long newEvents = eventsTotal - eventsDrained;
        eventsDrained = eventsTotal;
        return new Counts(
                rows.sumThenReset(),
                newEvents,
                searches.sumThenReset(),
                logQueries.sumThenReset(),
                errors.sumThenReset(),
                writeLatency.drain(),
                queryLatency.drain());
    }

    private static Map<String, RequestKind> kinds() {
        var kinds = new HashMap<String, RequestKind>();
        Stream.of(
                        "/add",
                        "/upsert",
                        "/add_records_binary",
                        "/upsert_records_binary",
                        "/add_binary_ids",
                        "/upsert_binary",
                        "/bulk_add_binary",
                        "/add_named_vectors",
                        "/add_sparse_vectors",
                        "/delete",
                        "/restore",
                        "/api/v1/ingest",
                        "/api/v1/ingest/raw",
                        "/v1/logs",
                        "/api/v1/otlp/v1/logs",
                        "/services/collector",
                        "/services/collector/event",
                        "/services/collector/event/1.0",
                        "/services/collector/raw",
                        "/services/collector/raw/1.0")
                .forEach(path -> kinds.put(path, RequestKind.WRITE));
        Stream.of(
                        "/search",
                        "/search_binary",
                        "/batch_search",
                        "/batch_search_binary",
                        "/search_range",
                        "/search_profile",
                        "/bm25_search",
                        "/text_search",
                        "/sparse_search",
                        "/hybrid_search")
                .forEach(path -> kinds.put(path, RequestKind.SEARCH));
        Stream.of("/api/v1/query", "/api/v1/query/stream", "/api/v1/histogram")
                .forEach(path -> kinds.put(path, RequestKind.LOG_QUERY));
        return Map.copyOf(kinds);
    }
}
