package io.lynse.storage.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.resource.StorageResources;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/**
 * Tests the scrubber's rate limit. Only a lower bound on the time is asserted, so a busy machine
 * cannot fail the test.
 */
class ScrubberRateLimitIT {

    @Test
    void readsNoFasterThanItsRate() {
        try (var resources = new StorageResources(1_000_000, Duration.ofDays(1));
                var scrubber = new Scrubber(_ -> true, resources)) {
            long startNanos = System.nanoTime();
            for (int chunk = 0; chunk < 4; chunk++) assertThat(scrubber.acquire(100_000)).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                    .as("the first chunk is read without delay")
                    .isGreaterThanOrEqualTo(Duration.ofMillis(300));
        }
    }
}
