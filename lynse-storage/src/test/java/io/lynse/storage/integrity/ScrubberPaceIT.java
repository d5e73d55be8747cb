package io.lynse.storage.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.resource.StorageResources;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The scrubber leaves the disk to others. Only the least time is asked for, which no busy machine can fail. */
class ScrubberPaceIT {

    @Test
    void itReadsNoFasterThanItsRate() {
        try (var resources = new StorageResources(1_000_000); var scrubber = new Scrubber(_ -> true, resources)) {
            long begun = System.nanoTime();
            for (int piece = 0; piece < 4; piece++) assertThat(scrubber.take(100_000)).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).as("the first piece is read at once").isGreaterThanOrEqualTo(Duration.ofMillis(300));
        }
    }
}
