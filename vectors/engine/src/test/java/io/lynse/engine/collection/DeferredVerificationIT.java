package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.TestIndexing;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Verifies a collection of two segments after it was opened without a verification. */
class DeferredVerificationIT {

    /** The segments are too large for compound files, and one step verifies a vector file. */
    private static final int ROWS = 1_000;

    private static final int DIMENSION = 256;
    private static final long VECTOR_BYTES = ROWS * DIMENSION * Float.BYTES;
    private static final Lsn LAST = new Lsn(3);

    @TempDir Path directory;
    private final FlushScheduler flushes =
            new FlushScheduler(FlushThresholds.DEFAULT, 16 << 20, 1, FlushObserver.NONE);
    private final IndexScheduler indexing = TestIndexing.scheduler();

    @BeforeEach
    void writeTwoSegments() {
        try (Collection collection = open(Lsn.NONE)) {
            for (Lsn lsn : List.of(new Lsn(2), LAST)) {
                Vectors vectors = Vectors.of(new float[ROWS][DIMENSION]);
                collection.write(
                        lsn, new RowBatch(WriteKind.ADD, vectors, null, FieldBlock.NONE), 1);
                collection.flush();
            }
            collection.prepareCommit(LAST);
            collection.finishCommit();
        }
    }

    @AfterEach
    void close() {
        indexing.close();
        flushes.close();
    }

    @Test
    void readsTheVectorsOfAllSegmentsLast() {
        try (Collection collection = open(LAST)) {
            var isVectorFile = new ArrayList<Boolean>();
            collection.verify(bytes -> isVectorFile.add(bytes >= VECTOR_BYTES));
            assertThat(isVectorFile).isSorted().endsWith(false, true, true);
            assertThat(collection.isVerifying()).isFalse();
        }
    }

    @Test
    void neitherVerificationNorScrubReadsAheadOfItsRateLimiter() throws IOException {
        for (Path file : vectorFiles()) {
            byte[] content = Files.readAllBytes(file);
            content[content.length / 2] ^= 1;
            Files.write(file, content);
        }
        try (Collection collection = open(LAST)) {
            collection.verify(bytes -> bytes < VECTOR_BYTES);
            assertThat(collection.scrub(bytes -> bytes < VECTOR_BYTES)).isFalse();
            assertThat(collection.failure()).isNull();
            assertThat(collection.isVerifying()).isTrue();

            collection.verify(_ -> true);
            assertThat(collection.failure()).hasMessageContaining("checksum failed");
        }
    }

    @Test
    void staysPendingWhileAFileCannotBeOpened() throws IOException {
        try (Collection collection = open(LAST)) {
            Path file = vectorFiles().getFirst();
            Path moved = Files.move(file, directory.resolve("moved"));
            collection.verify(_ -> true);
            assertThat(collection.isVerifying()).isTrue();

            Files.move(moved, file);
            collection.verify(_ -> true);
            assertThat(collection.isVerifying()).isFalse();
        }
    }

    @Test
    void stopsWhenTheCollectionCloses() {
        Collection collection = open(LAST);
        var steps = new ArrayList<Long>();
        collection.verify(bytes -> {
            collection.close();
            return steps.add(bytes);
        });
        assertThat(steps).hasSize(1);
    }

    private Collection open(Lsn flushedLsn) {
        return Collection.open(
                directory,
                new CollectionId(1),
                DIMENSION,
                ElementType.FLOAT32,
                new Lsn(1),
                flushedLsn,
                flushes,
                GraphRequest.NONE,
                indexing,
                /* verifyOnOpenBytes= */ 0);
    }

    private List<Path> vectorFiles() throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".vec")).toList();
        }
    }
}
