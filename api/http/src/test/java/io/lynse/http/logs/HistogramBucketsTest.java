package io.lynse.http.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.http.error.HttpRejection;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

class HistogramBucketsTest {

    @ParameterizedTest
    @CsvSource({
        "PT1H, 60, 1m0s, 60",
        "PT100S, 60, 2s, 50",
        "PT100S, 3, 34s, 3",
        "PT60.001S, 60, 2s, 31",
        "PT0.5S, 60, 1s, 1",
        "P7D, 1, 168h0m0s, 1"
    })
    void intervalIsRoundedUpToWholeSeconds(
            Duration range, int requested, String interval, int count) {
        HistogramBuckets buckets = HistogramBuckets.of(-7, range.toNanos() - 7, requested);
        assertThat(CatalogueText.goDuration(buckets.interval())).isEqualTo(interval);
        assertThat(buckets.count()).isEqualTo(count);
        assertThat(buckets.indexOf(TimeBound.instant(range.toNanos() - 8))).isEqualTo(count - 1);
    }

    @ParameterizedTest
    @CsvSource({"5, 5", "6, 5", "-9223372036854775808, 9223372036854775807"})
    void rejectsEmptyAndOpenRanges(long from, long to) {
        assertThatThrownBy(() -> HistogramBuckets.of(from, to, 60))
                .isInstanceOf(HttpRejection.class);
    }
}
