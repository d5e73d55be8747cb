package io.lynse.storage.resource;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Limits the total byte rate of all senders. This class is thread-safe. */
public final class RateLimiter {

    private static final double NANOS_PER_SECOND = 1e9;

    private final long bytesPerSecond;
    private final LongSupplier clock;
    private long nextPermitNanos; // Guarded by this.

    /**
     * Creates a limiter.
     *
     * @param clock a monotonic clock
     */
    public RateLimiter(long bytesPerSecond, LongSupplier clock) {
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        nextPermitNanos = clock.getAsLong();
    }

    /**
     * Reserves bytes that are about to be sent, and returns how long to wait before sending them.
     */
    public synchronized Duration reserve(long bytes) {
        long now = clock.getAsLong();
        if (nextPermitNanos - now < 0) nextPermitNanos = now; // unused budget does not accumulate
        long waitNanos = nextPermitNanos - now;
        nextPermitNanos += (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
        return Duration.ofNanos(waitNanos);
    }
}
