package io.lynse.qdrant.strict;

import io.lynse.http.error.HttpRejection;

import java.time.Duration;
import java.util.Locale;
import java.util.function.LongSupplier;

/** A token bucket that holds the tokens of one minute, and starts full. Thread-safe. */
final class RequestRateLimiter {
    private static final double MINUTE_NANOS = 60e9;

    private final String exceeded;
    private final long tokensPerMinute;
    private final LongSupplier clockNanos;

    private double balance;
    private long refilledAtNanos;

    /**
     * Creates the limiter.
     *
     * @param kind {@code Read} or {@code Write}, for errors
     */
    RequestRateLimiter(String kind, long tokensPerMinute, LongSupplier clockNanos) {
        this.exceeded = "Rate limiting exceeded: " + kind + " rate limit exceeded";
        this.tokensPerMinute = tokensPerMinute;
        this.clockNanos = clockNanos;
        balance = tokensPerMinute;
        refilledAtNanos = clockNanos.getAsLong();
    }

    /** Throws a 429 unless the bucket has this many tokens. Takes none. */
    synchronized void require(long tokens) {
        // Qdrant's clients retry without a limit if the response has Retry-After.
        if (tokens > tokensPerMinute)
            throw new HttpRejection(
                    429,
                    "rate_limited",
                    exceeded
                            + ", request larger than rate limiter capacity, please try to split"
                            + " your request",
                    null);
        long now = clockNanos.getAsLong();
        balance =
                Math.min(
                        tokensPerMinute,
                        balance + (now - refilledAtNanos) / MINUTE_NANOS * tokensPerMinute);
        refilledAtNanos = now;
        if (balance >= tokens) return;
        long seconds = (long) Math.ceil((tokens - balance) * 60 / tokensPerMinute);
        throw new HttpRejection(
                429,
                "rate_limited",
                String.format(
                        Locale.ROOT,
                        "%s: Operation requires %d tokens but only %.1f were available. Retry after"
                                + " %ds",
                        exceeded,
                        tokens,
                        Math.floor(balance * 10) / 10,
                        seconds),
                Duration.ofSeconds(seconds));
    }

    /** Takes all of the tokens, or throws a 429 and takes none. */
    synchronized void take(long tokens) {
        require(tokens);
        balance -= tokens;
    }

    synchronized void refund(long tokens) {
        balance += tokens;
    }
}
