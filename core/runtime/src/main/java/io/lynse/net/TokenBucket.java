package io.lynse.net;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits a rate. The bucket starts full. Its balance can be negative, so that a caller can admit a
 * request which costs more than the capacity, and delay later requests. Not thread-safe.
 */
public final class TokenBucket {
    private final double periodNanos;
    private final LongSupplier nanoClock;
    private double balance = Double.MAX_VALUE;
    private long refilledAtNanos;

    public TokenBucket(Duration period, LongSupplier nanoClock) {
        this.periodNanos = (double) period.toNanos();
        this.nanoClock = nanoClock;
        refilledAtNanos = nanoClock.getAsLong();
    }

    /**
     * Refills the bucket, and returns the time until it has the tokens, or zero if it has them now.
     * The limits are arguments because a quota can change at any time.
     */
    public Duration delay(long tokens, long tokensPerPeriod, long capacity) {
        long nowNanos = nanoClock.getAsLong();
        double refill = (nowNanos - refilledAtNanos) / periodNanos * tokensPerPeriod;
        balance = Math.min(capacity, balance + refill);
        refilledAtNanos = nowNanos;
        if (balance >= tokens) return Duration.ZERO;
        return Duration.ofNanos(
                (long) Math.ceil((tokens - balance) * periodNanos / tokensPerPeriod));
    }

    /** Takes tokens after a call of {@link #delay}. A negative number returns tokens. */
    public void take(long tokens) {
        balance -= tokens;
    }

    public double balance() {
        return balance;
    }
}
