package io.lynse.testkit.junit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class AwaitilityDefaultsTest {

    /** Awaitility has no getter for the timeout, but names it when it rejects a longer delay. */
    @Test
    void theDefaultTimeoutIsOneMinute() {
        assertThatThrownBy(() -> await().pollDelay(Duration.ofHours(1)).until(() -> true))
                .hasMessageContaining("Timeout (1 minutes)");
    }
}
