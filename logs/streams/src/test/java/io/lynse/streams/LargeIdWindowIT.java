package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.events.model.IdWindowSize;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.streams.commit.IdRecords;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;

/** Windows of ids that an entry has enlarged. */
class LargeIdWindowIT {
    private static final int ORIGINAL = IdWindowSize.ORIGINAL.idsMax();
    private static final int LARGE = 260_000;
    private static final int BATCH = 20_000;

    @TempDir Path directory;
    @TempDir Path otherDirectory;
    private TestStreams node;

    @BeforeEach
    void create() {
        node = new TestStreams(directory, TestStreams.LARGE);
    }

    @AfterEach
    void close() {
        node.close();
    }

    private static AppendEvents.Builder header(int idsMax) {
        return TestStreams.entry(1000, Long.MAX_VALUE)
                .setStreamsMax(10)
                .setContentIds(true)
                .setIdsMax(idsMax);
    }

    /** Appends a range of content ids, and returns the number of stored events. */
    private static long append(TestStreams streams, int idsMax, int from, int to) {
        EntryType type =
                idsMax == ORIGINAL
                        ? EntryType.APPEND_DISTINCT_EVENTS
                        : EntryType.APPEND_EVENTS_WITH_ID_WINDOW;
        long stored = 0;
        for (int at = from; at < to; at += BATCH)
            stored +=
                    ContentIdsIT.append(
                            streams, type, header(idsMax), at, Math.min(to, at + BATCH));
        return stored;
    }

    private int manifestVersion() throws IOException {
        node.stop();
        return ByteBuffer.wrap(Files.readAllBytes(node.files("manifest_").getFirst())).getInt(8);
    }

    @Test
    void aWindowKeepsItsLargestSizeAcrossARestartAndARebuild() {
        append(node, ORIGINAL, 0, 100_000);
        append(node, LARGE, 100_000, 150_000);
        node.pinCheckpoint();
        append(node, LARGE - 50_000, 150_000, 220_000);
        append(node, ORIGINAL, 220_000, LARGE);
        StateChecksum checksum = node.checksum();

        node.stop();
        assertThat(node.checksum()).isEqualTo(checksum);
        try (var copy = new TestStreams(otherDirectory, TestStreams.LARGE)) {
            try (var lease = node.replica().leaseCheckpointFor("a test")) {
                copy.install(lease);
            }
            copy.replica().log().setCommitRule(new CommitRule.WhenDurable());
            assertThat(copy.checksum()).isEqualTo(checksum);

            for (TestStreams member : List.of(node, copy)) {
                assertThat(append(member, ORIGINAL, 0, LARGE + 1)).isOne();
                assertThat(append(member, ORIGINAL, 1, 2)).isZero();
                assertThat(append(member, ORIGINAL, 0, 1)).as("has left the window").isOne();
            }
            node.pinCheckpoint();
            assertThat(copy.checksum()).isEqualTo(node.checksum());
        }
    }

    @Test
    void theFilesHaveLittleMoreThanTheWindow() throws IOException {
        append(node, LARGE, 0, LARGE);
        node.stop();
        append(node, LARGE, LARGE, 2 * LARGE - 1);
        node.stop();

        assertThat(node.files(".ids").stream().mapToLong(file -> file.toFile().length()).sum())
                .isLessThan((LARGE + 65_536L) * IdRecords.RECORD_BYTES);
    }

    @Test
    void onlyAnEntryWithASizeChangesTheManifestVersion() throws IOException {
        node.dataset().enableBlockSummaries();
        append(node, ORIGINAL, 0, 5000);
        assertThat(manifestVersion()).isEqualTo(7);

        append(node, LARGE, 0, 1);
        assertThat(manifestVersion()).isEqualTo(8);

        node.expire(Long.MAX_VALUE);
        assertThat(manifestVersion()).as("an empty window keeps its size").isEqualTo(8);
    }

    @Test
    void theSizeIsPartOfTheChecksum() {
        append(node, ORIGINAL, 0, 1);
        StateChecksum before = node.checksum();

        assertThat(append(node, LARGE, 0, 1)).isZero();

        assertThat(node.checksum()).isNotEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 199_999, 2_400_001, -1})
    void anEntryWithAnInvalidSizeIsMalformed(int idsMax) {
        AppendEvents entry =
                header(idsMax).addStreams(TestStreams.batch("main", List.of("a"))).build();

        assertThat(
                        StreamEntries.decode(
                                        EntryType.APPEND_EVENTS_WITH_ID_WINDOW_VALUE,
                                        1,
                                        ByteBuffer.wrap(entry.toByteArray()))
                                .entry())
                .isInstanceOf(StreamOperation.Malformed.class);
    }

    @Test
    void aDeletedFileIsWrittenAgain() throws IOException {
        Files.delete(commitFile());

        node.stop();

        assertThat(append(node, LARGE, 0, BATCH + 1)).isOne();
    }

    @Test
    void anEntryThatNeedsACorruptRecordFailsTheStreams() throws IOException {
        Path file = corrupt(commitFile());

        assertThatThrownBy(() -> append(node, LARGE, 0, 10))
                .isInstanceOf(CompletionException.class);

        assertThat(node.dataset().corruptCollections().values())
                .singleElement()
                .asString()
                .contains(file.getFileName().toString());
    }

    @Test
    void aScrubReportsACorruptFile() throws IOException {
        corrupt(commitFile());

        assertThat(node.dataset().scrub(_ -> true)).isFalse();

        TestStreams.waitUntil(() -> !node.dataset().corruptCollections().isEmpty());
    }

    @Test
    void aChecksumReportsATruncatedFile() throws IOException {
        Files.write(commitFile(), new byte[0]);

        try (var view = Objects.requireNonNull(node.dataset().checksumView())) {
            assertThat(view.compute()).isNull();
        }

        assertThat(node.dataset().corruptCollections()).hasSize(1);
    }

    private Path commitFile() throws IOException {
        append(node, LARGE, 0, BATCH);
        node.replica().leaseCheckpointFor("a test").close();
        return node.files(".ids").getFirst();
    }

    private static Path corrupt(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.allocate(8), 100);
        }
        return file;
    }
}
