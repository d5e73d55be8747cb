package io.lynse.ingest;

import io.lynse.model.request.IdempotencyKey;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;

/**
 * Recognizes the retry of a request that had no idempotency key and failed after some of its events
 * were or may have been stored. The retry gets the generated key of the failed attempt, so it
 * stores only the other events. Requests that succeed are not kept, so equal requests normally
 * store separate events. Thread-safe.
 */
public final class RetryKeys {
    static final int REQUESTS_MAX = 10_000;
    static final Duration LIFETIME = Duration.ofMinutes(15);

    private record FailedAttempt(IdempotencyKey key, long nanos) {}

    private final LinkedHashMap<Long, FailedAttempt> byFingerprint = new LinkedHashMap<>();

    /** Removes and returns the key of an equal request that failed, or returns null. */
    public synchronized @Nullable IdempotencyKey take(long fingerprint, long nowNanos) {
        FailedAttempt failed = byFingerprint.remove(fingerprint);
        return failed != null && nowNanos - failed.nanos < LIFETIME.toNanos() ? failed.key : null;
    }

    public synchronized void put(long fingerprint, IdempotencyKey key, long nowNanos) {
        byFingerprint.putLast(fingerprint, new FailedAttempt(key, nowNanos));
        if (byFingerprint.size() > REQUESTS_MAX) byFingerprint.pollFirstEntry();
    }
}
