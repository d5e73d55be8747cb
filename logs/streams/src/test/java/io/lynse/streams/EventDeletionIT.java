package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.FieldType;
import io.lynse.model.cluster.Lsn;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.query.source.ChunkMatches;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.FieldSummary;
import io.lynse.query.source.StreamSummary;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.ChunkEvents;
import io.lynse.streams.segment.SegmentFile;
import io.lynse.wire.RetentionWire;
import io.lynse.wire.v1.DeleteEvents;
import io.lynse.wire.v1.RecordRemoteBlock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class EventDeletionIT {
    private static final String SECRET = "hunter2-secret";

    @TempDir Path directory;

    /** An erasure that has to wait is continued by the periodic checkpoints. */
    private static TestStreams open(Path path, SegmentCache cache) {
        var node = new TestStreams(path, TestStreams.LARGE, cache);
        node.checkpointInterval = Duration.ofMillis(100);
        return node;
    }

    /** Returns the entry that deletes the events of {@code main} that contain the text. */
    static DeleteEvents find(TestStreams node, String text) {
        try (EventView view = node.dataset().view()) {
            var matches = new ArrayList<ChunkMatches>();
            for (EventChunk chunk : view.chunks("main", Long.MIN_VALUE, Long.MAX_VALUE, 0)) {
                try (ChunkReader reader = chunk.open()) {
                    matches.add(
                            new ChunkMatches(
                                    chunk,
                                    IntStream.range(0, chunk.size())
                                            .filter(row -> reader.raw(row).contains(text))
                                            .mapToLong(reader::sequence)
                                            .toArray()));
                }
            }
            return view.describeDeletion("main", matches).toBuilder()
                    .setWriteId(TestStreams.newWriteId())
                    .build();
        }
    }

    /** Returns the files that contain the secret, as bytes or in a decoded segment. */
    private static List<Path> traces(Path root) throws IOException {
        var found = new ArrayList<Path>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                var text = new StringBuilder(Files.readString(file, StandardCharsets.ISO_8859_1));
                if (text.indexOf("LYNSESEG") == 0) {
                    try (SegmentFile segment = SegmentFile.open(file)) {
                        for (EventChunk chunk : segment.chunks())
                            ChunkEvents.forEach(
                                    chunk,
                                    (_, event) ->
                                            text.append(
                                                    new String(
                                                            event.rawBytes(),
                                                            event.rawOffset(),
                                                            event.rawLength(),
                                                            StandardCharsets.UTF_8)));
                    }
                }
                if (text.indexOf(SECRET) >= 0) found.add(file);
            }
        }
        return found;
    }

    private static boolean isErased(TestStreams node) {
        Lsn erased = node.replica().requireStore().erasedLsn();
        return !erased.equals(Lsn.NONE) && erased.equals(node.dataset().files().erasure().upTo());
    }

    private static void checkpoint(TestStreams node) {
        node.replica().leaseCheckpoint(node.replica().nodeId()).close();
    }

    @Test
    void deletedEventsVanishAtOnceAndThenLeaveEveryFileOfAnIdleReplica() throws IOException {
        try (var node = open(directory, SegmentCache.withoutStore())) {
            // The log recycles the files of these entries.
            for (int i = 0; i < 12; i++) {
                node.append("main", (SECRET + " ").repeat(600), "kept");
                if (i % 4 == 3) checkpoint(node);
            }
            node.append("main", "buffered", SECRET, "last");
            node.stop(); // no file changes during the search
            assertThat(traces(directory)).isNotEmpty();
            node.append("main", SECRET);

            assertThat(node.submit(find(node, SECRET))).isEqualTo(new ApplyResult.RowsChanged(14));
            assertThat(node.events("main"))
                    .hasSize(14)
                    .endsWith("24 kept", "25 buffered", "27 last");
            StreamSummary summary = node.summaries().getFirst();
            assertThat(List.of(summary.events(), summary.rawBytes())).containsExactly(14L, 60L);

            TestStreams.waitUntil(() -> isErased(node));
            node.stop();
            assertThat(traces(directory)).isEmpty();
            node.append("main", SECRET);
            assertThat(node.events("main")).hasSize(15).endsWith("27 last", "29 " + SECRET);
        }
    }

    /** A suspended replica expires blocks early, so the result must not depend on them. */
    @Test
    void aDeletionWhoseBlocksHaveExpiredStillAdvancesTheErasureLsn() throws IOException {
        try (var node = new TestStreams(directory, TestStreams.LARGE)) {
            node.append("main", SECRET, "kept");
            DeleteEvents deletion = find(node, SECRET);
            node.expire(5);

            assertThat(node.submit(deletion)).isEqualTo(new ApplyResult.RowsChanged(0));
            assertThat(node.dataset().files().erasure().upTo()).isEqualTo(new Lsn(3));
        }
    }

    @Test
    void aDeletionOnAFullDiskHidesTheEventsAndIsCompletedAfterARestart() throws IOException {
        try (var node = open(directory, SegmentCache.withoutStore())) {
            node.append("main", "one", SECRET, "three");
            node.stop();
            node.freeBytes.set(0);
            TestStreams.waitUntil(() -> node.replica().requireStore().diskGuard().isExhausted());
            node.submit(find(node, SECRET));
            var pending = node.checksum();
            try (EventView view = node.dataset().view();
                    ChunkReader reader =
                            view.chunks("main", 0, Long.MAX_VALUE, 0).getFirst().open()) {
                assertThat(reader.fieldSummaries())
                        .containsExactly(new FieldSummary("host", FieldType.STRING, 2));
            }
            assertThat(traces(directory)).isNotEmpty();
            node.stop();

            node.freeBytes.set(TestStreams.PLENTY);
            assertThat(node.events("main")).containsExactly("1 one", "3 three");
            TestStreams.waitUntil(() -> isErased(node));
            assertThat(node.checksum()).isEqualTo(pending);
        }
        assertThat(traces(directory)).isEmpty();
    }

    @Test
    void aDeletionThatWasFoundBeforeAnotherOneChangesNothing() {
        try (var node = open(directory, SegmentCache.withoutStore())) {
            node.append("main", "a", "ab", "b", "c");
            DeleteEvents first = find(node, "a");
            DeleteEvents overlapping = find(node, "b");
            assertThat(node.submit(first)).isEqualTo(new ApplyResult.RowsChanged(2));
            assertThat(node.submit(first)).as("a retry").isEqualTo(new ApplyResult.RowsChanged(2));
            assertThat(node.submit(overlapping)).isEqualTo(new ApplyResult.RowsChanged(0));
            assertThat(node.events("main")).containsExactly("3 b", "4 c");
        }
    }

    @Test
    void aPinAndAFollowerDelayTheErasureOfADroppedStreamOnlyForTheWaitingTime() throws IOException {
        try (var node = open(directory, SegmentCache.withoutStore())) {
            node.retention =
                    new RetentionLimits(1 << 30, Duration.ofDays(1), Duration.ofMillis(100));
            node.append("main", SECRET);
            node.append("other", "kept");
            node.replica().log().registerFollower(node.replica().nodeId());
            node.pinCheckpoint();
            try (CheckpointLease lease = node.replica().leaseCheckpoint(node.replica().nodeId())) {
                node.submit(RetentionWire.dropStream("main"));
                TestStreams.waitUntil(() -> isErased(node));
                assertThat(lease.hasEnded()).isTrue();
            }
            assertThat(node.events("other")).containsExactly("2 kept");
        }
        assertThat(traces(directory)).isEmpty();
    }

    @Test
    void aRemoteBlockIsRewrittenAndLeavesTheCache(@TempDir Path bucket) throws IOException {
        var store = new DirectoryObjectStore(bucket);
        try (var node =
                open(
                        directory.resolve("node"),
                        new SegmentCache(store, directory.resolve("cache"), 1 << 20))) {
            node.append(1, 1, "main", "one", SECRET, "three", "four");
            checkpoint(node);
            node.upload(store).forEach(node::submit);
            node.submit(find(node, SECRET));
            assertThat(traces(directory.resolve("cache"))).isNotEmpty();

            RecordRemoteBlock rewritten = node.upload(store).getFirst();
            node.submit(find(node, "three")); // during the upload
            assertThat(node.submit(rewritten)).isEqualTo(new ApplyResult.DatabaseChanged());
            assertThat(node.events("main")).containsExactly("1 one", "4 four");
            assertThat(traces(bucket)).as("only the first upload").hasSize(1);

            node.upload(store).forEach(node::submit);
            node.submit(rewritten); // a late retry
            assertThat(node.dataset().readyRewrites()).isEmpty();
            assertThat(node.events("main")).containsExactly("1 one", "4 four");
            assertThat(traces(directory.resolve("cache"))).isEmpty();
            TestStreams.waitUntil(() -> isErased(node));
        }
        assertThat(traces(directory)).isEmpty();
    }
}
