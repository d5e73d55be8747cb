package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.dataset.StateChecksum;
import io.lynse.storage.transfer.CheckpointLease;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** After the finalization, commits keep the remote blocks in files that they share. */
class BlockFilesIT {
    private static final List<String> EVENTS = List.of("1 one", "2 two");

    @TempDir Path directory;
    private RemoteStream stream;
    private Path file;

    @BeforeEach
    void uploadBeforeAndAfterTheFinalization() throws IOException {
        stream = new RemoteStream(directory);
        stream.appendBlock(1, List.of("one"));
        stream.upload();
        assertThat(stream.node.files(".blocks")).isEmpty();
        stream.node.dataset().enableBlockSummaries();
        stream.appendBlock(2, List.of("two"));
        stream.upload();
        assertThat(stream.node.files(".blocks")).hasSize(1);
        file = stream.node.files(".blocks").getFirst();
    }

    @AfterEach
    void stop() {
        stream.close();
    }

    @Test
    void aFileLastsUntilOneOfItsBlocksChanges() {
        stream.node.stop();
        stream.node.append(3, Long.MAX_VALUE, "main", "three");
        stream.node.stop();
        assertThat(file).exists();
        assertThat(stream.node.events("main")).containsExactly("1 one", "2 two", "3 three");

        stream.node.expire(2);
        stream.node.stop();
        assertThat(file).doesNotExist();
        assertThat(stream.node.events("main")).containsExactly("2 two", "3 three");
    }

    @Test
    void aRebuildCopiesTheFilesOfItsLease(@TempDir Path other) {
        StateChecksum expected = stream.node.checksum();
        try (var copy = new TestStreams(other, TestStreams.LARGE);
                CheckpointLease lease = stream.node.replica().leaseCheckpointFor("a test")) {
            stream.node.expire(Long.MAX_VALUE);
            stream.upload();
            copy.install(lease);
            assertThat(copy.checksum()).isEqualTo(expected);
        }
        assertThat(file).doesNotExist();
    }

    @Test
    void aScrubReplacesACorruptFile() throws IOException {
        assertThat(stream.node.dataset().scrub(_ -> true)).isTrue();
        Files.write(file, new byte[(int) Files.size(file)]);

        stream.node.dataset().scrub(_ -> true);
        stream.node.stop();

        assertThat(file).doesNotExist();
        assertThat(stream.node.events("main")).isEqualTo(EVENTS);
    }

    @Test
    void aStartNamesAMissingFile() throws IOException {
        stream.node.stop();
        Files.delete(file);

        assertThat(stream.node.dataset().unavailableReason())
                .contains(file.getFileName().toString());
    }
}
