package io.lynse.loki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.http.error.HttpRejection;
import io.lynse.memory.RequestMemory;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;

class LokiRequestTest {
    private static final long SECOND = 1_000_000_000;

    private static LokiRequest request(String encoded) {
        return new LokiRequest(encoded, RequestMemory.unbounded(), Instant.ofEpochSecond(10_000));
    }

    @ParameterizedTest
    @CsvSource({
        "1700000000, 1700000000000000000",
        "1700000000.123, 1700000000123000000",
        "1700000000123456789, 1700000000123456789",
        "2023-11-14T22:13:20.000000001Z, 1700000000000000001",
        "2023-11-14T23:13:20+01:00, 1700000000000000000",
        "0, 0",
        "'', 10000000000000"
    })
    void readsEverySpellingOfATime(String text, long nanos) {
        assertThat(request("time=" + text).timeNanos("time")).isEqualTo(nanos);
    }

    @ParameterizedTest
    @CsvSource({
        "15, 15000",
        "0.5, 500",
        "2000ms, 2000",
        "1h30m, 5400000",
        "1.5s, 1500",
        "1w1d, 691200000",
        "'', 14000"
    })
    void readsEverySpellingOfAStep(String text, long millis) {
        assertThat(request("step=" + text).stepNanos()).isEqualTo(millis * 1_000_000);
    }

    @ParameterizedTest
    @CsvSource({
        "'', 6400, 10000",
        "since=1m&end=100, 40, 100",
        "since=1m&end=20000, 9940, 20000",
        "since=1m&start=5, 5, 10000"
    })
    void sinceCountsBackFromTheEndOrFromNow(String encoded, long start, long end) {
        assertThat(request(encoded).range())
                .isEqualTo(new LokiRequest.Range(start * SECOND, end * SECOND));
    }

    @ParameterizedTest
    @CsvSource({
        "start=25&end=48&step=20, 20, 60",
        "start=20&end=40&step=20, 20, 40",
        "start=-5&end=-5&step=20, -20, 0",
        "start=1&end=22001&step=2, 1, 22001"
    })
    void aMetricQueryCoversWholeSteps(String encoded, long start, long end) {
        assertThat(request(encoded).alignedRange())
                .isEqualTo(new LokiRequest.Range(start * SECOND, end * SECOND));
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "0s, 0", "0.000000, 0", "1.5, 1500", "1m, 60000"})
    void readsEverySpellingOfAnInterval(String text, long millis) {
        assertThat(request("interval=" + text).intervalNanos()).isEqualTo(millis * 1_000_000);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "step=0",
                "step=-1",
                "step=1x",
                "step=1m5",
                "step=999y",
                "step=1ms",
                "start=2&end=1",
                "end=9999999999",
                "end=9999999999999999999",
                "end=9999-01-01T00:00:00Z",
                "start=-9000000000&end=9000000000",
                "end=-9000000000&since=200y",
                "shards=1_of_2"
            })
    void refusesInvalidValues(String encoded) {
        assertThatThrownBy(() -> request(encoded).stepNanos()).isInstanceOf(HttpRejection.class);
    }
}
