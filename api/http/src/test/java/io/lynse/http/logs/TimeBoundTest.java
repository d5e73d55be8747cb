package io.lynse.http.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.http.error.HttpRejection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.ZoneOffset;

class TimeBoundTest {

    private static final Instant NOW = Instant.parse("2025-01-15T08:00:00.5Z");

    @ParameterizedTest
    @CsvSource({
        "now, 2025-01-15T08:00:00.5Z",
        "-15m, 2025-01-15T07:45:00.5Z",
        "-7d, 2025-01-08T08:00:00.5Z",
        "-2w, 2025-01-01T08:00:00.5Z",
        "-1d@d, 2025-01-14T00:00:00Z",
        "1700000000, 2023-11-14T22:13:20Z",
        "+30s, 2025-01-15T08:00:30.5Z",
        "2025-01-01T02:00:00.000000001+02:00, 2025-01-01T00:00:00.000000001Z",
        "1969-12-31T23:59:59.25Z, 1969-12-31T23:59:59.25Z"
    })
    void parsesAbsoluteAndRelativeTimes(String text, Instant expected) {
        assertThat(TimeBound.instant(TimeBound.parse("from", text, NOW, ZoneOffset.UTC)))
                .isEqualTo(expected);
    }

    @Test
    void timeBeyondTheNanosecondRangeIsAnOpenBound() {
        assertThat(TimeBound.parse("from", "0001-01-01T00:00:00Z", NOW, ZoneOffset.UTC))
                .isEqualTo(Long.MIN_VALUE);
        assertThat(TimeBound.parse("from", "-999999999w", NOW, ZoneOffset.UTC))
                .isEqualTo(Long.MIN_VALUE);
        assertThat(TimeBound.parse("to", "9999-12-31T23:59:59Z", NOW, ZoneOffset.UTC))
                .isEqualTo(Long.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "yesterday",
                "15m",
                "-1x",
                "-1M",
                "2025-01-15",
                "2025-02-30T00:00:00Z",
                "20250115"
            })
    void rejectsOtherText(String text) {
        assertThatThrownBy(() -> TimeBound.parse("from", text, NOW, ZoneOffset.UTC))
                .isInstanceOfSatisfying(
                        HttpRejection.class,
                        rejection -> assertThat(rejection.code()).isEqualTo("VALIDATION_ERROR"))
                .hasMessageContaining("from");
    }
}
