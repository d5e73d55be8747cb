package io.lynse.streams.flush;

import java.util.concurrent.atomic.LongAdder;

/** Totals since the process started, over all its replicas, for metrics. */
public record StreamCounters(
        LongAdder appendedEvents,
        LongAdder flushes,
        LongAdder flushedBytes,
        LongAdder merges,
        LongAdder mergedBytes,
        LongAdder expiredBlocks,
        LongAdder backpressureNanos) {

    public StreamCounters() {
        this(
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder(),
                new LongAdder());
    }
}
