package io.lynse.compute;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits how long a virtual thread keeps its carrier. Virtual threads are not preempted, so work
 * that never blocks would make other requests and health probes wait. Not thread-safe.
 */
public final class TimeSlice {
    private static final long CONNECTION_SLICE_NANOS = Duration.ofMillis(1).toNanos();
    private static final long BODY_SLICE_NANOS = Duration.ofMillis(2).toNanos();
    private static final long PAUSE_NANOS_MIN = 1_000;
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(200).toNanos();
    private static final int SLICES_BEFORE_BACKOFF = 25;
    private static final int BACKOFF_FACTOR = 4;

    private final long lengthNanos;
    private final int backoffFactor;
    private final LongSupplier nanoClock;
    private final LongConsumer park;
    private long startNanos;
    private long slices;

    /** How long this thread waited for a carrier after its last pause. */
    private long queuedNanos;

    private TimeSlice(
            long lengthNanos, int backoffFactor, LongSupplier nanoClock, LongConsumer park) {
        this.lengthNanos = lengthNanos;
        this.backoffFactor = backoffFactor;
        this.nanoClock = nanoClock;
        this.park = park;
        this.startNanos = nanoClock.getAsLong();
    }

    /** Creates the slices of a connection, whose next request may always have arrived already. */
    public TimeSlice(LongSupplier nanoClock) {
        this(CONNECTION_SLICE_NANOS, 0, nanoClock, LockSupport::parkNanos);
    }

    /**
     * Returns the slices for parsing or writing one body. After its first slices, a body pauses for
     * a multiple of the time that it has waited for a carrier. Many large bodies then spend most of
     * their wait outside the scheduler's queue, and short requests pass them. If a carrier is idle,
     * the pauses stay short.
     */
    public static TimeSlice forBody(LongSupplier nanoClock) {
        return forBody(nanoClock, LockSupport::parkNanos);
    }

    static TimeSlice forBody(LongSupplier nanoClock, LongConsumer park) {
        return new TimeSlice(BODY_SLICE_NANOS, BACKOFF_FACTOR, nanoClock, park);
    }

    /** Lets other virtual threads run if the slice has expired, and returns whether it had. */
    public boolean pauseIfExpired() {
        long nowNanos = nanoClock.getAsLong();
        if (nowNanos - startNanos < lengthNanos) return false;
        // A wait of less than a slice is the latency of the timer, and not a queue.
        boolean backsOff = ++slices > SLICES_BEFORE_BACKOFF && queuedNanos > lengthNanos;
        long pauseNanos =
                Math.clamp(
                        backsOff ? backoffFactor * queuedNanos : 0,
                        PAUSE_NANOS_MIN,
                        PAUSE_NANOS_MAX);
        // After Thread.yield(), the scheduler may resume this thread before those in other queues.
        park.accept(pauseNanos);
        startNanos = nanoClock.getAsLong();
        queuedNanos = startNanos - nowNanos - pauseNanos;
        return true;
    }
}
