package io.lynse.storage.resource;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Limits the total byte rate of all senders. This class is thread-safe. */
public final class RateLimit {

    private static final double NANOS_PER_SECOND = 1e9;

    private final long bytesPerSecond;
    private final LongSupplier nanos;
    private long freeAt; // Guarded by this.

    /**
     * Creates a limiter.
     *
     * @param nanos a monotonic clock
     */
    public RateLimit(long bytesPerSecond, LongSupplier nanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.nanos = nanos;
        freeAt = nanos.getAsLong();
    }

    /** Reserves bytes that are about to be sent, and returns how long to wait before sending them. */
    public synchronized Duration take(long bytes) {
        long now = nanos.getAsLong();
        if (freeAt - now < 0) freeAt = now; // unused budget does not accumulate
        long wait = freeAt - now;
        freeAt += (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
        return Duration.ofNanos(wait);
    }
}
