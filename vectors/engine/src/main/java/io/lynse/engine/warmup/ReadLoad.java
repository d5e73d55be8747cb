package io.lynse.engine.warmup;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Detects when background work would slow down the reads of this process. Thread priorities cannot
 * do that, because the JVM ignores them on Linux. Thread-safe.
 */
public final class ReadLoad {

    static final Duration SAMPLE_TIME_MIN = Duration.ofMillis(200);

    /** Bridges short gaps, such as the one between a graph load and the first searches. */
    static final Duration HOLD_TIME = Duration.ofSeconds(3);

    private static final double CORE_SHARE_MAX = 0.25;

    private final int cores;
    private final BooleanSupplier loadsGraphs;
    private final LongSupplier nanoClock;
    private final LongAdder readNanos = new LongAdder();

    @GuardedBy("this")
    private long sampleStartNanos;

    @GuardedBy("this")
    private long sampleStartReadNanos;

    @GuardedBy("this")
    private long highUntilNanos;

    /**
     * @param cores the number of cores that reads may use
     * @param loadsGraphs whether graphs are being loaded for searches
     */
    public ReadLoad(int cores, BooleanSupplier loadsGraphs, LongSupplier nanoClock) {
        this.cores = cores;
        this.loadsGraphs = loadsGraphs;
        this.nanoClock = nanoClock;
        sampleStartNanos = nanoClock.getAsLong();
        highUntilNanos = sampleStartNanos;
    }

    /** Records the elapsed time of a finished read. */
    public void record(long nanos) {
        readNanos.add(nanos);
    }

    /**
     * Returns whether graphs were loading, or reads took a quarter of the cores, at a call within
     * the last seconds.
     */
    public synchronized boolean isHigh() {
        long now = nanoClock.getAsLong();
        boolean high = loadsGraphs.getAsBoolean();
        long elapsedNanos = now - sampleStartNanos;
        if (elapsedNanos >= SAMPLE_TIME_MIN.toNanos()) {
            long totalNanos = readNanos.sum();
            high |= totalNanos - sampleStartReadNanos >= CORE_SHARE_MAX * cores * elapsedNanos;
            sampleStartNanos = now;
            sampleStartReadNanos = totalNanos;
        }
        if (high) highUntilNanos = now + HOLD_TIME.toNanos();
        return now - highUntilNanos < 0;
    }
}
