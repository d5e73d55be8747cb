package io.lynse.storage.resource;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

class RateLimiterTest {

    // A monotonic clock may start at any value.
    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1000);
    private final RateLimiter limiter = new RateLimiter(1000, now::get);

    @Test
    void waitsForEarlierReservations() {
        assertThat(limiter.reserve(500)).isZero();
        assertThat(limiter.reserve(2000)).isEqualTo(Duration.ofMillis(500));
        assertThat(limiter.reserve(1)).isEqualTo(Duration.ofMillis(2500));
    }

    @Test
    void unusedBudgetDoesNotAccumulate() {
        limiter.reserve(1000);
        now.addAndGet(Duration.ofSeconds(60).toNanos());
        assertThat(limiter.reserve(1000)).isZero();
        assertThat(limiter.reserve(1000)).isEqualTo(Duration.ofSeconds(1));
    }
}
