package io.lynse.shard.replication;

import java.time.Duration;

/**
 * Aligns timers to the monotonic clock. The members of a process share that clock, so their timers
 * expire together and cost one wake-up.
 */
final class AlignedTime {

    private AlignedTime() {}

    /** Returns the first multiple of the interval after the given time, which may be negative. */
    static long next(long nanos, Duration interval) {
        long intervalNanos = interval.toNanos();
        return nanos - Math.floorMod(nanos, intervalNanos) + intervalNanos;
    }
}
