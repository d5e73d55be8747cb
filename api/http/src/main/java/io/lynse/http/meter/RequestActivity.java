package io.lynse.http.meter;

import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.Trait;
import io.micrometer.core.instrument.MeterRegistry;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.LongAdder;

/**
 * Counts and times the writes, searches and log queries of clients, and ignores all other requests.
 * A request costs at most two striped increments. Thread-safe.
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

    void record(RouteMatch route, int status, long nanos) {
        boolean write = route.has(Trait.COUNTS_AS_WRITE);
        boolean search = route.has(Trait.COUNTS_AS_SEARCH);
        if (!write && !search && !route.has(Trait.COUNTS_AS_LOG_QUERY)) return;
        if (status >= 400) {
            errors.increment();
        } else if (write) {
            writeLatency.record(nanos);
        } else {
            (search ? searches : logQueries).increment();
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
}
