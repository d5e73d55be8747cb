package io.lynse.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

class HealthWaitTest {

    /** There is one poll per second, and H stands for a healthy one. */
    @ParameterizedTest
    @CsvSource({"60, HHHH", "60, -HHH-HHHH", "1, HHHH", "1, HH-", "2, ---"})
    void endsAfterThreeHealthySecondsOrAtAFaultBeyondTheLimit(int limitSeconds, String polls) {
        var wait = new HealthWait(Duration.ofSeconds(limitSeconds));
        for (int i = 0; i < polls.length(); i++) {
            assertThat(wait.endsWith(polls.charAt(i) == 'H', Duration.ofSeconds(i)))
                    .as("poll %d", i)
                    .isEqualTo(i == polls.length() - 1);
        }
    }
}
