package io.lynse.storage.resource;

import io.lynse.net.TokenBucket;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Limits the total byte rate of all senders. This class is thread-safe. */
public final class RateLimiter {

    private final long bytesPerSecond;
    private final TokenBucket bucket;

    /**
     * Creates a limiter.
     *
     * @param clock a monotonic clock
     */
    public RateLimiter(long bytesPerSecond, LongSupplier clock) {
        this.bytesPerSecond = bytesPerSecond;
        bucket = new TokenBucket(Duration.ofSeconds(1), clock);
    }

    /**
     * Reserves bytes that are about to be sent, and returns how long to wait before sending them.
     */
    public synchronized Duration reserve(long bytes) {
        Duration delay = bucket.delay(/* tokens= */ 0, bytesPerSecond, /* capacity= */ 0);
        bucket.take(bytes);
        return delay;
    }
}
