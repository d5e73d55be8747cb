package io.lynse.http.auth;

import java.time.Duration;

/**
 * Limits a rate, and allows a burst of one second. The balance can be negative, so that a request
 * which costs more than a second's tokens passes, and later requests wait for it. Not thread-safe.
 */
final class TokenBucket {
    private static final double SECOND_NANOS = 1e9;

    private double balance = Double.MAX_VALUE;
    private long refilledAtNanos;

    TokenBucket(long nowNanos) {
        refilledAtNanos = nowNanos;
    }

    /** Returns the time until the bucket has a token, which is zero if it has one now. */
    Duration delay(long tokensPerSecond, long nowNanos) {
        double refill = (nowNanos - refilledAtNanos) / SECOND_NANOS * tokensPerSecond;
        balance = Math.min(tokensPerSecond, balance + refill);
        refilledAtNanos = nowNanos;
        if (balance >= 1) return Duration.ZERO;
        return Duration.ofNanos((long) Math.ceil((1 - balance) / tokensPerSecond * SECOND_NANOS));
    }

    void take(long tokens) {
        balance -= tokens;
    }
}
