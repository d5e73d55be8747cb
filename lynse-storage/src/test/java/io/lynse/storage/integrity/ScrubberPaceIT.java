package io.lynse.storage.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.resource.StorageResources;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the scrubber's rate limit. Only a lower bound on the time is asserted, so a busy machine cannot fail the test. */
class ScrubberPaceIT {

    @Test
    void itReadsNoFasterThanItsRate() {
        try (var resources = new StorageResources(1_000_000); var scrubber = new Scrubber(_ -> true, resources)) {
            long begun = System.nanoTime();
            for (int piece = 0; piece < 4; piece++) assertThat(scrubber.take(100_000)).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).as("the first chunk is read without delay").isGreaterThanOrEqualTo(Duration.ofMillis(300));
        }
    }
}
