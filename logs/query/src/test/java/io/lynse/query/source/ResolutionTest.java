package io.lynse.query.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResolutionTest {
    @ParameterizedTest
    @ValueSource(
            longs = {
                Long.MIN_VALUE,
                -3_600_000_000_001L,
                -60_000_000_000L,
                -1,
                0,
                1,
                59_999_999_999L,
                3_600_000_000_000L,
                Long.MAX_VALUE
            })
    void aBucketHasExactlyTheTimesBetweenItsBounds(long time) {
        for (Resolution each : Resolution.values()) {
            long bucket = each.bucketOf(time);
            long first = each.firstNanos(bucket);
            long last = each.lastNanos(bucket);
            assertThat(time).isBetween(first, last);
            assertThat(each.bucketOf(first)).isEqualTo(each.bucketOf(last));
            if (first > Long.MIN_VALUE) assertThat(each.bucketOf(first - 1)).isEqualTo(bucket - 1);
            if (last < Long.MAX_VALUE) assertThat(each.bucketOf(last + 1)).isEqualTo(bucket + 1);
        }
    }
}
