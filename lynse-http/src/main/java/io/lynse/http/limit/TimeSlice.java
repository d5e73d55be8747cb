package io.lynse.http.limit;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Limits how long one connection keeps a carrier thread. Virtual threads are not preempted, and a
 * short search never blocks. If a client's next request always arrives before the server reads, its
 * connection would therefore keep the carrier, and other connections and health probes would wait.
 */
public final class TimeSlice {
    private static final Duration DEFAULT_LENGTH = Duration.ofMillis(1);

    private final long lengthNanos;
    private final LongSupplier nanoClock;
    private long startNanos;

    public TimeSlice(LongSupplier nanoClock) {
        this(DEFAULT_LENGTH, nanoClock);
    }

    TimeSlice(Duration length, LongSupplier nanoClock) {
        this.lengthNanos = length.toNanos();
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /** Lets other virtual threads run if the slice has expired, and returns whether it had. */
    public boolean pauseIfExpired() {
        if (nanoClock.getAsLong() - startNanos < lengthNanos) return false;
        // After Thread.yield(), the scheduler may resume this thread before those in other queues.
        LockSupport.parkNanos(1_000);
        startNanos = nanoClock.getAsLong();
        return true;
    }
}
