package io.lynse.qdrant.strict;

import static io.lynse.qdrant.model.Fixtures.assertRejected;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class RequestRateLimiterTest {
    private long nowNanos;
    private final RequestRateLimiter limiter = new RequestRateLimiter("Read", 30, () -> nowNanos);

    @Test
    void aRejectedRequestTakesNothingAndSucceedsAfterTheStatedTime() {
        limiter.take(29);
        assertRejected(() -> limiter.take(3), 429, "Retry after 4s");

        nowNanos += Duration.ofSeconds(4).toNanos();
        limiter.take(3);
        assertRejected(() -> limiter.take(1), 429, "only 0.0 were available");
    }

    @Test
    void neitherIdleTimeNorARefundExceedsTheTokensOfOneMinute() {
        limiter.take(5);
        nowNanos += Duration.ofHours(1).toNanos();
        limiter.refund(5);

        assertRejected(() -> limiter.take(31), 429, "larger than rate limiter capacity");
        limiter.take(30);
        assertRejected(() -> limiter.take(1), 429, "Retry after 2s");
    }
}
