package io.lynse.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class StreamBucketsTest {
    private long nanos;
    private final StreamBuckets buckets = new StreamBuckets(() -> nanos);

    @Test
    void aStreamGetsItsRatePlusOneSecondAndOneRequest() {
        long admitted = 0;
        for (; nanos < Duration.ofSeconds(10).toNanos(); nanos += 1_000_000) {
            if (buckets.tryCharge("a", 300, 1000).isZero()) admitted += 300;
        }

        assertThat(admitted).isBetween(10_000L, 11_300L);
    }

    @Test
    void aRefundEndsTheWait() {
        assertThat(buckets.tryCharge("a", 5999, 1000)).isZero();
        assertThat(buckets.tryCharge("a", 1, 1000)).isEqualTo(Duration.ofSeconds(5));

        buckets.refund("a", 5999);

        assertThat(buckets.tryCharge("a", 1, 1000)).isZero();
    }

    @Test
    void idleStreamsLoseTheirBucketsButADebtStays() {
        assertThat(buckets.tryCharge("noisy", 1_000_000_000, 1000)).isZero();
        for (int i = 0; i < 10_000; i++) {
            nanos += Duration.ofSeconds(1).toNanos();
            assertThat(buckets.tryCharge("stream-" + i, 500, 1000)).isZero();
        }

        assertThat(buckets.size()).isLessThanOrEqualTo(StreamBuckets.SWEEP_SIZE_MIN);
        assertThat(buckets.tryCharge("noisy", 1, 1000)).isPositive();
    }
}
