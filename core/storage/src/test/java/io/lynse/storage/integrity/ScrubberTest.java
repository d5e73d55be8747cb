package io.lynse.storage.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

class ScrubberTest {
    @ParameterizedTest
    @CsvSource({
        "P1D, true, false, P1D",
        "P1D, false, false, PT1H",
        "P1D, false, true, PT10S",
        "PT2S, false, false, PT2S"
    })
    void onlyAFailedPassIsRepeatedEarly(
            Duration configured, boolean intact, boolean requested, Duration expected) {
        assertThat(Scrubber.nextInterval(configured, intact, requested)).isEqualTo(expected);
    }
}
