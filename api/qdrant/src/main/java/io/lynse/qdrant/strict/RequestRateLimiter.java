package io.lynse.qdrant.strict;

import io.lynse.http.error.HttpRejection;
import io.lynse.net.TokenBucket;

import java.time.Duration;
import java.util.Locale;
import java.util.function.LongSupplier;

/** A token bucket that holds the tokens of one minute, and starts full. Thread-safe. */
final class RequestRateLimiter {
    private final String exceeded;
    private final long tokensPerMinute;
    private final TokenBucket bucket;

    /**
     * Creates the limiter.
     *
     * @param kind {@code Read} or {@code Write}, for errors
     */
    RequestRateLimiter(String kind, long tokensPerMinute, LongSupplier clockNanos) {
        this.exceeded = "Rate limiting exceeded: " + kind + " rate limit exceeded";
        this.tokensPerMinute = tokensPerMinute;
        bucket = new TokenBucket(Duration.ofMinutes(1), clockNanos);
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
        Duration delay = bucket.delay(tokens, tokensPerMinute, tokensPerMinute);
        if (delay.isZero()) return;
        long seconds = Math.ceilDiv(delay.toNanos(), 1_000_000_000);
        throw new HttpRejection(
                429,
                "rate_limited",
                String.format(
                        Locale.ROOT,
                        "%s: Operation requires %d tokens but only %.1f were available. Retry after"
                                + " %ds",
                        exceeded,
                        tokens,
                        Math.floor(bucket.balance() * 10) / 10,
                        seconds),
                Duration.ofSeconds(seconds));
    }

    /** Takes all of the tokens, or throws a 429 and takes none. */
    synchronized void take(long tokens) {
        require(tokens);
        bucket.take(tokens);
    }

    synchronized void refund(long tokens) {
        bucket.take(-tokens);
    }
}
