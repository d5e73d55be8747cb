package io.lynse.ingest;

import io.lynse.net.TokenBucket;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The token buckets of the streams that have an ingest rate, on this process. A bucket holds the
 * bytes of one second. A full bucket equals a new one, so the buckets of idle streams are removed.
 * Thread-safe.
 */
public final class StreamBuckets {
    static final int SWEEP_SIZE_MIN = 256;

    private record Bucket(TokenBucket tokens, long bytesPerSecond) {
        Duration delay(long bytes) {
            return tokens.delay(bytes, bytesPerSecond, bytesPerSecond);
        }
    }

    private final LongSupplier nanoClock;
    private final Map<String, Bucket> buckets = new HashMap<>();
    private int sweepSize = SWEEP_SIZE_MIN;

    public StreamBuckets(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Charges the bytes and returns zero, unless the stream's bucket is empty. It then returns the
     * time to wait. The bytes may exceed the balance, so that a request of any size can succeed.
     */
    synchronized Duration tryCharge(String stream, long bytes, long bytesPerSecond) {
        Bucket bucket = buckets.get(stream);
        // A changed rate starts without debt, so that raising it helps at once.
        if (bucket == null || bucket.bytesPerSecond != bytesPerSecond) {
            if (buckets.size() >= sweepSize) removeFullBuckets();
            bucket = new Bucket(new TokenBucket(Duration.ofSeconds(1), nanoClock), bytesPerSecond);
            buckets.put(stream, bucket);
        }
        Duration delay = bucket.delay(1);
        if (delay.isZero()) bucket.tokens.take(bytes);
        return delay;
    }

    /** Returns bytes that were charged but not stored. */
    synchronized void refund(String stream, long bytes) {
        Bucket bucket = buckets.get(stream);
        if (bucket != null) bucket.tokens.take(-bytes);
    }

    private void removeFullBuckets() {
        buckets.values().removeIf(bucket -> bucket.delay(bucket.bytesPerSecond).isZero());
        sweepSize = Math.max(SWEEP_SIZE_MIN, 2 * buckets.size());
    }

    synchronized int size() {
        return buckets.size();
    }
}
