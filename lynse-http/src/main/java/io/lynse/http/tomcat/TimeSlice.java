package io.lynse.http.tomcat;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Limits how long one connection keeps a carrier thread. Virtual threads are not preempted, and a
 * short search never blocks. If a client's next request always arrives before the server reads, its
 * connection would therefore keep the carrier, and other connections and health probes would wait.
 */
final class TimeSlice {
    private static final long LENGTH_NANOS = Duration.ofMillis(1).toNanos();

    private final LongSupplier nanoClock;
    private long startNanos;

    TimeSlice(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    /** Lets other virtual threads run if the slice has expired, and returns whether it had. */
    boolean pauseIfExpired() {
        if (nanoClock.getAsLong() - startNanos < LENGTH_NANOS) return false;
        // After Thread.yield(), the scheduler may resume this thread before those in other queues.
        LockSupport.parkNanos(1_000);
        startNanos = nanoClock.getAsLong();
        return true;
    }
}
