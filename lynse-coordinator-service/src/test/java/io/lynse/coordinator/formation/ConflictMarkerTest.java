package io.lynse.coordinator.formation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class ConflictMarkerTest {

    @Test
    void aConflictSurvivesARestartUntilTheFileIsRemoved(@TempDir Path directory)
            throws IOException {
        Path file = directory.resolve("second-cluster");
        var first = new ConflictMarker(directory);
        assertThat(first.message()).isEmpty();
        first.record("cause");
        first.refresh();

        var restarted = new ConflictMarker(directory);
        assertThat(restarted.message()).isEqualTo(first.message());
        assertThat(restarted.message().orElseThrow()).contains("cause", file.toString());

        Files.delete(file);
        restarted.refresh();
        assertThat(restarted.message()).isEmpty();
    }

    @Test
    void aFailedWriteKeepsTheConflictAndIsRetried(@TempDir Path parent) throws IOException {
        Path directory = parent.resolve("missing");
        var marker = new ConflictMarker(directory);
        marker.record("cause");
        marker.refresh();
        assertThat(marker.message()).isPresent();

        Files.createDirectory(directory);
        marker.refresh();
        assertThat(new ConflictMarker(directory).message()).isEqualTo(marker.message());
    }
}
