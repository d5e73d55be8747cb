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

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Truncates a mapped file while the collection is open. To the JVM, this looks like a disk read
 * error.
 */
class MappedReadFailureIT {

    private static final int DIMENSION = 256;

    @TempDir Path directory;

    @Test
    void mappedReadErrorFailsCollectionWithoutKillingThread() throws IOException {
        try (var flushScheduler =
                        new FlushScheduler(
                                FlushThresholds.DEFAULT, 1 << 20, 1, FlushObserver.NONE);
                var indexScheduler = TestIndexing.scheduler()) {
            try (Collection collection = open(Lsn.NONE, flushScheduler, indexScheduler)) {
                collection.write(
                        new Lsn(2),
                        new RowBatch(
                                WriteKind.ADD,
                                Vectors.of(new float[100][DIMENSION]),
                                null,
                                FieldBlock.NONE),
                        1);
                collection.prepareCommit(new Lsn(2));
                collection.finishCommit();
            }
            try (Collection collection = open(new Lsn(2), flushScheduler, indexScheduler)) {
                List<Path> vectorFiles = vectorFiles();
                collection.verify(bytes -> {
                    // Only a vector file is this large, and it is mapped by now.
                    if (bytes >= 100 * DIMENSION * Float.BYTES)
                        vectorFiles.forEach(MappedReadFailureIT::truncate);
                    return true;
                });
                assertThat(collection.failure())
                        .hasMessageContaining("I/O error while reading a memory-mapped");
            }
        }
    }

    private static void truncate(Path file) {
        try {
            Files.write(file, new byte[0]);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Collection open(
            Lsn flushedLsn, FlushScheduler flushScheduler, IndexScheduler indexScheduler) {
        return Collection.open(
                directory,
                new CollectionId(1),
                DIMENSION,
                ElementType.FLOAT32,
                new Lsn(1),
                flushedLsn,
                flushScheduler,
                GraphRequest.NONE,
                indexScheduler,
                0);
    }

    private List<Path> vectorFiles() throws IOException {
        try (var files = Files.list(directory)) {
            List<Path> found = files.filter(file -> file.toString().endsWith(".cfs")).toList();
            assertThat(found).isNotEmpty();
            return found;
        }
    }
}
