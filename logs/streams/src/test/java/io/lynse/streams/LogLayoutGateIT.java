package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.transfer.CheckpointLease;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** The formats of a finalized upgrade start on request, and then stay with the data. */
class LogLayoutGateIT {
    @TempDir Path directory;

    @Test
    void theManifestKeepsTheLayoutAcrossARestartAndARebuild() throws IOException {
        try (var source = new TestStreams(directory.resolve("a"), TestStreams.LARGE);
                var receiver = new TestStreams(directory.resolve("b"), TestStreams.LARGE)) {
            source.append("main", "before");
            assertThat(versionAfterStop(source)).isEqualTo(1);
            assertThat(source.dataset().usesLogLayout()).isFalse();

            source.dataset().enableLogLayout();
            source.append("main", "after");
            assertThat(versionAfterStop(source)).isEqualTo(6);
            assertThat(source.dataset().usesLogLayout()).isTrue();

            try (CheckpointLease lease = source.replica().leaseCheckpointFor("a test")) {
                receiver.install(lease);
            }
            assertThat(receiver.dataset().usesLogLayout()).isTrue();
            assertThat(receiver.events("main")).hasSize(2);
        }
    }

    private static int versionAfterStop(TestStreams streams) throws IOException {
        streams.stop();
        return ByteBuffer.wrap(Files.readAllBytes(streams.files("manifest_").getFirst())).getInt(8);
    }
}
