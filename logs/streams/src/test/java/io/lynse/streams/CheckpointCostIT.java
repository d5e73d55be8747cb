package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** A checkpoint writes what has changed, and shares its id files with the previous one. */
class CheckpointCostIT {
    private static final int BATCH = 10_000;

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

    @ParameterizedTest
    @ValueSource(ints = {20_000, 200_000})
    void theNewFilesOfACheckpointDoNotGrowWithTheWindow(int ids) {
        List<CheckpointFile> before = fill(ids);
        node.stop();
        append(ids, ids + 10);

        assertThat(
                        checkpoint().stream()
                                .filter(file ->
                                        StreamSalvage.isStreamFile(file.path())
                                                && !before.contains(file))
                                // A background merge may add a segment.
                                .filter(file -> !StreamSalvage.isSegment(file.path()))
                                .mapToLong(CheckpointFile::bytes)
                                .sum())
                .isBetween(200L, 5000L);
        node.stop();
        assertThat(append(10, 20)).isZero();
        assertThat(append(ids - 10, ids + 11)).isOne();
    }

    @Test
    void aLeaseKeepsTheIdFilesThatHaveLeftTheWindow() throws IOException {
        fill(BATCH);
        try (var copy = new TestStreams(otherDirectory, TestStreams.LARGE);
                CheckpointLease lease = node.replica().leaseCheckpointFor("a test")) {
            node.expire(Long.MAX_VALUE);
            checkpoint();
            copy.install(lease);
            copy.replica().log().setCommitRule(new CommitRule.WhenDurable());
            assertThat(ContentIdsIT.append(copy, EntryType.APPEND_DISTINCT_EVENTS, 0, BATCH + 1))
                    .isOne();
        }
        assertThat(node.files(".ids")).isEmpty();
    }

    @Test
    void aScrubReplacesACorruptIdFile() throws IOException {
        fill(BATCH);
        assertThat(node.dataset().scrub(_ -> true)).isTrue();
        Path file = corruptIdFile();

        node.dataset().scrub(_ -> true);
        node.stop();

        assertThat(file).doesNotExist();
        assertThat(append(0, BATCH + 1)).isOne();
    }

    @Test
    void theFinalCheckpointReplacesACorruptIdFile() throws IOException {
        fill(BATCH);
        Path file = corruptIdFile();

        node.stop();

        assertThat(file).doesNotExist();
        assertThat(append(0, BATCH + 1)).isOne();
    }

    @Test
    void aStartNamesACorruptIdFile() throws IOException {
        fill(BATCH);
        node.stop();
        Path file = corruptIdFile();

        assertThat(node.dataset().unavailableReason()).contains(file.getFileName().toString());
    }

    @Test
    void aSalvageWithoutAnIdFileKeepsTheEvents() throws IOException {
        String lost =
                fill(BATCH).stream()
                        .map(CheckpointFile::path)
                        .filter(StreamSalvage::isIdFile)
                        .findAny()
                        .orElseThrow();
        node.stop();
        Files.delete(directory.resolve(lost));

        var salvage = new StreamSalvage(Set.of(lost), Set.of(), Set.of());
        assertThat(salvage.run(directory)).hasSize(1);
        assertThat(salvage.hasDiscardedIds()).isTrue();
        assertThat(node.events("main")).hasSize(BATCH);
        assertThat(append(0, 1)).isOne();
    }

    /** A slow machine only makes the measured wait longer. */
    @Test
    void aSmallWriteWaitsForItsCheckpointIfTheManifestIsLarge() throws IOException {
        for (int from = 0; from < 5 * BATCH; from += BATCH) append(from, from + BATCH);
        node.stop();
        assertThat(node.files(".ids")).as("before the finalization").isEmpty();
        Path manifest = node.files("manifest_").getFirst();
        node.checkpointInterval = Duration.ofMillis(50);
        node.replica();

        long startNanos = System.nanoTime();
        append(-1, 0);
        TestStreams.waitUntil(() -> !Files.exists(manifest));

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
                .isGreaterThan(node.checkpointInterval.multipliedBy(25));
    }

    private List<CheckpointFile> fill(int ids) {
        node.dataset().enableLogLayout();
        for (int from = 0; from < ids; from += BATCH) append(from, from + BATCH);
        return checkpoint();
    }

    private long append(int from, int to) {
        return ContentIdsIT.append(node, EntryType.APPEND_DISTINCT_EVENTS, from, to);
    }

    private List<CheckpointFile> checkpoint() {
        try (CheckpointLease lease = node.replica().leaseCheckpointFor("a test")) {
            return lease.manifest().files();
        }
    }

    private Path corruptIdFile() throws IOException {
        Path file = node.files(".ids").getFirst();
        byte[] bytes = Files.readAllBytes(file);
        bytes[100] ^= 1;
        return Files.write(file, bytes);
    }
}
