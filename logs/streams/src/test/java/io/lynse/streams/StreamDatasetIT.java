package io.lynse.streams;

import static io.lynse.streams.TestStreams.waitUntil;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.IdWindowSize;
import io.lynse.events.model.StreamLimit;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.request.Deadline;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.streams.block.NamedBatch;
import io.lynse.streams.block.StreamTable;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.testkit.disk.InterceptingFileSystem;
import io.lynse.wire.v1.AppendEvents;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

class StreamDatasetIT {
    @TempDir Path directory;

    @Test
    void aViewKeepsItsEventsAndFilesUntilItIsClosed() throws IOException {
        try (var node = new TestStreams(directory, TestStreams.LARGE)) {
            node.append("main", "stored");
            node.stop();
            node.append("main", "buffered");
            Path segment = node.files(".seg").getFirst();

            try (EventView before = node.dataset().view()) {
                node.expire(2);
                node.pinCheckpoint();
                assertThat(TestStreams.events(before, "main"))
                        .containsExactly("1 stored", "2 buffered");
                try (EventView after = node.dataset().view()) {
                    assertThat(after.version()).isNotEqualTo(before.version());
                    assertThat(after.streams()).isEmpty();
                }
            }

            assertThat(segment).doesNotExist();
        }
    }

    @Test
    void chunksAreSelectedByTimeAndSequence() {
        try (var node = new TestStreams(directory, TestStreams.LARGE)) {
            node.append("main", "a"); // the time of an event is the length of its line
            node.pinCheckpoint();
            node.append("main", "bbb");
            try (EventView view = node.dataset().view()) {
                assertThat(view.chunks("main", 1, 2, 0))
                        .extracting(EventChunk::firstSequence)
                        .containsExactly(1L);
                assertThat(view.chunks("main", 3, 3, 0))
                        .extracting(EventChunk::firstSequence)
                        .containsExactly(2L);
                assertThat(view.chunks("main", 0, 9, 1))
                        .extracting(EventChunk::firstSequence)
                        .containsExactly(2L);
                assertThat(view.chunks("main", 0, 9, 2)).isEmpty();
                assertThat(view.chunks("unknown", 0, 9, 0)).isEmpty();
            }
        }
    }

    @Test
    void anEntryThatExceedsTheStreamLimitChangesNothing() {
        try (var node = new TestStreams(directory, TestStreams.LARGE)) {
            AppendEvents.Builder many = TestStreams.entry(1, 1000);
            for (int i = 1; i < StreamLimit.ORIGINAL.streamsMax(); i++)
                many.addStreams(TestStreams.batch("s" + i, List.of("a")));
            node.submit(many.build());
            AppendEvents.Builder twoMore = TestStreams.entry(1, 1000);
            for (String name : List.of("s1", "last", "excess"))
                twoMore.addStreams(TestStreams.batch(name, List.of("b")));

            assertThat(node.submit(twoMore.build()))
                    .isInstanceOf(ApplyResult.Rejected.class)
                    .asString()
                    .contains("excess");

            node.append("last", "c");
            assertThat(node.events("s1")).containsExactly("1 a");
            assertThat(node.events("last")).containsExactly("1000 c");
            node.expire(2);
            node.stop();
            assertThat(node.summaries()).isEmpty();
            assertThat(node.dataset().catalog().storedCollections()).hasSize(1);
            node.append("excess", "d");
            assertThat(node.events("excess")).containsExactly("1001 d");
        }
    }

    @Test
    void aSlowStreamDoesNotAccumulateFiles() throws IOException {
        try (var node = new TestStreams(directory, TestStreams.LARGE)) {
            for (int i = 0; i < 40; i++) {
                node.append("main", "line");
                node.pinCheckpoint();
            }
            waitUntil(() -> node.summaries().getFirst().segments() < 12);
            assertThat(node.events("main"))
                    .isEqualTo(IntStream.rangeClosed(1, 40).mapToObj(i -> i + " line").toList());
            node.stop();
            node.replica(); // deletes the output of a merge that ended after the last commit
            assertThat(node.files(".seg")).hasSizeLessThan(13);
        }
    }

    @Test
    void manySingleEventBatchesFormFewChunks() {
        var table =
                new StreamTable(new StreamDirectory(directory), SegmentCache.withoutStore(), null);
        EventBatch batch =
                EventBatch.parse(TestStreams.batch("main", List.of("a")).getEvents().toByteArray());
        for (int lsn = 1; lsn <= 100_000; lsn++) {
            table.append(
                    new Lsn(lsn),
                    1,
                    Long.MAX_VALUE,
                    List.of(new NamedBatch("main", batch, ByteBuffer.allocate(0))),
                    IdKind.GIVEN,
                    IdWindowSize.ORIGINAL);
            try (EventView view = table.view()) {
                assertThat(view.chunks("main", 0, 9, lsn - 1).size()).isOne();
            }
        }
        try (table;
                EventView view = table.view()) {
            assertThat(view.chunks("main", 0, 9, 0)).hasSize(25);
        }
    }

    @Test
    void applyWaitsWhileTheMemtablesExceedTheBudget() throws InterruptedException {
        var flushMayProceed = new CompletableFuture<Boolean>();
        Path gated =
                InterceptingFileSystem.path(
                        directory.resolve("node"),
                        change ->
                                !change.path().toString().endsWith(".seg")
                                        || flushMayProceed.join());
        try (var node = new TestStreams(gated, TestStreams.SMALL)) {
            try {
                node.append("main", "x".repeat(20_000));
                var blocked = CompletableFuture.runAsync(() -> node.append("main", "second"));
                waitUntil(() ->
                        Thread.getAllStackTraces().values().stream()
                                .flatMap(Arrays::stream)
                                .anyMatch(frame -> frame.getMethodName().equals("awaitCapacity")));
                assertThat(node.events("main")).hasSize(1);

                flushMayProceed.complete(true);
                blocked.join();
            } finally {
                flushMayProceed.complete(true);
            }
            assertThat(node.events("main")).hasSize(2);
            assertThat(node.resources.counters().backpressureNanos().sum()).isPositive();
            node.stop();
            assertThat(node.resources.memtableBytes()).isZero();
        }
    }

    @Test
    void aWaitingReaderWakesUpOnAnAppendAndOnClose() throws InterruptedException {
        try (var node = new TestStreams(directory, TestStreams.LARGE)) {
            StreamDataset dataset = node.dataset();
            Deadline never = Deadline.after(Duration.ofDays(1));
            Thread first = Thread.ofVirtual().start(() -> dataset.awaitEventsAfter(0, never));
            Thread second = Thread.ofVirtual().start(() -> dataset.awaitEventsAfter(1, never));

            node.append("main", "a");
            assertThat(first.join(Duration.ofMinutes(1))).isTrue();
            assertThat(second.isAlive()).isTrue();

            node.stop();
            assertThat(second.join(Duration.ofMinutes(1))).isTrue();
        }
    }

    @Test
    void checksumsDifferIfAnEventOrItsStreamDiffers() {
        try (var first = new TestStreams(directory.resolve("1"), TestStreams.LARGE);
                var otherLine = new TestStreams(directory.resolve("2"), TestStreams.LARGE);
                var otherStream = new TestStreams(directory.resolve("3"), TestStreams.LARGE)) {
            assertThat(first.checksum().collections()).isEmpty();
            first.append("main", "a");
            otherLine.append("main", "b");
            otherStream.append("other", "a");
            assertThat(List.of(first.checksum(), otherLine.checksum(), otherStream.checksum()))
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void aStreamThatExpiredAheadIsDroppedOnlyByTheSameEntry() {
        EventBatch batch =
                EventBatch.parse(TestStreams.batch("main", List.of("a")).getEvents().toByteArray());
        try (var table =
                new StreamTable(
                        new StreamDirectory(directory), SegmentCache.withoutStore(), null)) {
            table.append(
                    new Lsn(1),
                    1,
                    1,
                    List.of(new NamedBatch("main", batch, ByteBuffer.allocate(0))),
                    IdKind.GIVEN,
                    IdWindowSize.ORIGINAL);
            assertThat(table.expireAhead(new Lsn(5), _ -> true)).containsExactly(1L);

            table.expire(new Lsn(3), _ -> false, 0, Set.of());
            try (EventView view = table.view()) {
                assertThat(view.streams()).hasSize(1);
            }
            table.expire(new Lsn(5), _ -> true, Long.MAX_VALUE, Set.of());
            try (EventView view = table.view()) {
                assertThat(view.streams()).isEmpty();
            }
        }
    }
}
