package io.lynse.model.logs;

import java.time.Duration;

/**
 * Aligns timers to the monotonic clock. The periodic work of a process then runs in one burst,
 * which shares its wake-ups, its network packets and the CPU caches.
 */
public final class AlignedTime {

    private AlignedTime() {}

    /** Returns the first multiple of the interval after the given time, which may be negative. */
    public static long next(long nanos, Duration interval) {
        long intervalNanos = interval.toNanos();
        return nanos - Math.floorMod(nanos, intervalNanos) + intervalNanos;
    }
}
