package io.lynse.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

class ExponentialBackoffTest {
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(100), Duration.ofSeconds(1));

    @ParameterizedTest
    @CsvSource({"0, 100", "100, 200", "400, 800", "800, 1000", "1000, 1000"})
    void doublesThePreviousDelayWithinItsBounds(long previousMillis, long millis) {
        assertThat(BACKOFF.next(Duration.ofMillis(previousMillis))).hasMillis(millis);
    }

    @ParameterizedTest
    @CsvSource({"0, 100", "1, 100", "2, 200", "4, 800", "5, 1000", "2147483647, 1000"})
    void doublesTheDelayWithEachFurtherFailure(int failures, long millis) {
        assertThat(BACKOFF.afterFailures(failures)).hasMillis(millis);
    }

    @ParameterizedTest
    @CsvSource({"PT0S, PT1S", "PT2S, PT1S"})
    void rejectsInvalidBounds(Duration min, Duration max) {
        assertThatIllegalArgumentException().isThrownBy(() -> new ExponentialBackoff(min, max));
    }
}
