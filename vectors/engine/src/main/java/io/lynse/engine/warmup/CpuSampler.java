package io.lynse.engine.warmup;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Shares the samples of the CPU load among the warm-ups of a process. The JVM returns the load
 * since the previous call by any thread. A call directly after another one therefore reports an
 * idle machine, and the first call covers an unknown period. Thread-safe.
 */
final class CpuSampler {

    private static final long PERIOD_MIN_NANOS = Duration.ofMillis(500).toNanos();

    /** The loads from 0 to 1, or negative values if they are unknown. */
    record Load(double machine, double process) {
        static final Load UNKNOWN = new Load(-1, -1);
    }

    private final Supplier<Load> sincePreviousCall;
    private final LongSupplier nanos;
    private Load latest = Load.UNKNOWN;
    private boolean started;
    private long sampledAtNanos;

    CpuSampler(Supplier<Load> sincePreviousCall, LongSupplier nanos) {
        this.sincePreviousCall = sincePreviousCall;
        this.nanos = nanos;
    }

    synchronized Load latest() {
        if (started && nanos.getAsLong() - sampledAtNanos < PERIOD_MIN_NANOS) return latest;
        Load load = sincePreviousCall.get();
        if (started) latest = load;
        started = true;
        sampledAtNanos = nanos.getAsLong();
        return latest;
    }
}
