package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;
import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.InterceptingFileSystem;

import org.apache.lucene.index.ConcurrentMergeScheduler;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.FSDirectory;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Lucene keeps the files of its last commit. A merge that ends after that commit therefore frees no
 * space until the next one, which must follow even if no write does.
 */
class CompactionSpaceIT {

    private static final int DIMENSION = 1024;
    private static final long ROW_BYTES = (long) DIMENSION * Float.BYTES;

    @TempDir Path temporary;
    private final CompletableFuture<Boolean> mergesMayRun = new CompletableFuture<>();

    @Test
    void aMergeThatEndsAfterTheLastCheckpointFreesItsSpaceOnAnIdleNode() {
        try (TestEngine engine = open(Duration.ofMillis(50))) {
            CollectionId id = engine.create("rows");
            try {
                loadAndDeleteNearlyAll(engine, id, 500);
                assertThat(engine.compact(id)).isEqualTo(495);
                eventually().until(() -> committedRows(id) == 5);
                assertThat(bytes(id)).isGreaterThan(500 * ROW_BYTES);
            } finally {
                mergesMayRun.complete(true);
            }

            eventually().until(() -> bytes(id) < 50 * ROW_BYTES);

            engine.reopen();
            assertThat(engine.engine().stats(id, false).rows()).isEqualTo(5);
        }
    }

    @Test
    void aLargeCompactionDoesNotWaitForTheCheckpointInterval() {
        mergesMayRun.complete(true);
        try (TestEngine engine = open(Duration.ofDays(100))) {
            CollectionId id = engine.create("rows");
            loadAndDeleteNearlyAll(engine, id, 5000);
            engine.reopen(); // Closing commits the rows.

            assertThat(engine.compact(id)).isEqualTo(4950);

            eventually().until(() -> bytes(id) < 500 * ROW_BYTES);
        }
    }

    private TestEngine open(Duration checkpointInterval) {
        Path directory = InterceptingFileSystem.path(temporary.resolve("node"), this::holdMerges);
        return new TestEngine(
                EngineSettings.builder(directory).checkpointInterval(checkpointInterval).build());
    }

    private boolean holdMerges(Change change) {
        boolean merging =
                Thread.currentThread().getClass().getEnclosingClass()
                        == ConcurrentMergeScheduler.class;
        return !merging || !(change instanceof Change.Write) || mergesMayRun.join();
    }

    /** Keeps every hundredth row. Lucene would drop an empty segment without a merge. */
    private static void loadAndDeleteNearlyAll(TestEngine engine, CollectionId id, int rows) {
        engine.bulkAdd(id, new float[rows][DIMENSION]);
        engine.setDeleted(
                id,
                Ids.of(LongStream.range(0, rows).filter(row -> row % 100 != 0).toArray()),
                true);
    }

    private Path directory(CollectionId id) {
        return temporary.resolve("node/collections").resolve(id.toString());
    }

    private long committedRows(CollectionId id) throws IOException {
        try (var files = FSDirectory.open(directory(id))) {
            List<SegmentCommitInfo> segments = SegmentInfos.readLatestCommit(files).asList();
            return segments.stream()
                    .mapToLong(each -> each.info.maxDoc() - each.getDelCount())
                    .sum();
        }
    }

    private long bytes(CollectionId id) {
        try (Stream<Path> files = Files.list(directory(id))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A commit can be absent, or can be replaced while it is read. */
    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2)).ignoreExceptionsInstanceOf(IOException.class);
    }
}
