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

    /**
     * What a retry repeats, so that it has the same write ids and reaches the same groups.
     *
     * @param groups the number of groups over which the parts are spread
     */
    public record Attempt(IdempotencyKey key, int groups) {}

    private record FailedAttempt(Attempt attempt, long nanos) {}

    private final LinkedHashMap<Long, FailedAttempt> byFingerprint = new LinkedHashMap<>();

    /** Removes and returns the attempt of an equal request that failed, or returns null. */
    public synchronized @Nullable Attempt take(long fingerprint, long nowNanos) {
        FailedAttempt failed = byFingerprint.remove(fingerprint);
        return failed != null && nowNanos - failed.nanos < LIFETIME.toNanos()
                ? failed.attempt
                : null;
    }

    public synchronized void put(long fingerprint, Attempt attempt, long nowNanos) {
        byFingerprint.putLast(fingerprint, new FailedAttempt(attempt, nowNanos));
        if (byFingerprint.size() > REQUESTS_MAX) byFingerprint.pollFirstEntry();
    }
}
