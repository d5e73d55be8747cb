package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.StoredFiles;
import io.lynse.engine.TestEngine;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;

import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.store.LockObtainFailedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

class SmallCollectionFilesIT {

    private static final int DIMENSION = 384;

    @TempDir Path directory;

    @Test
    void isolatedWritesLeaveAFewCompoundSegmentsAndNoLockFile() throws IOException {
        try (var test = new TestEngine(directory)) {
            CollectionId id = test.create("c");
            Path files = directory.resolve("collections/" + id);
            test.add(id, Ids.range(0, 40), new float[40][DIMENSION]);
            test.engine().checkpoint();
            List<Path> first = StoredFiles.list(files, ".*\\.cfs");

            for (int row = 40; row < 46; row++) {
                test.add(id, Ids.range(row, 1), new float[DIMENSION]);
                test.engine().flush();
            }

            await().until(() -> {
                test.engine().checkpoint();
                return StoredFiles.list(files, ".*").size() <= 10;
            });
            assertThat(StoredFiles.list(files, ".*"))
                    .containsAll(first)
                    .allMatch(file ->
                            file.toString().matches(".*(\\.cfs|\\.cfe|\\.si|segments_\\w+)"));
            test.reopen();
            assertThat(test.engine().stats(id, false).rows()).isEqualTo(46);
        }
    }

    @Test
    void aLargeFlushIsNotCopiedIntoACompoundFile() throws IOException {
        try (var test = new TestEngine(directory)) {
            CollectionId id = test.create("c");
            test.add(id, Ids.range(0, 1_000), new float[1_000][DIMENSION]);
            test.engine().flush();

            assertThat(directory.resolve("collections/" + id))
                    .isDirectoryContaining("glob:**.vec")
                    .isDirectoryNotContaining("glob:**.cfs");
        }
    }

    @Test
    void aSecondWriterOfADirectoryIsRefused() throws IOException {
        try (var first = new LargeWriteDirectory(directory);
                var second = new LargeWriteDirectory(directory);
                var _ = first.obtainLock(IndexWriter.WRITE_LOCK_NAME)) {
            assertThatThrownBy(() -> second.obtainLock(IndexWriter.WRITE_LOCK_NAME))
                    .isInstanceOf(LockObtainFailedException.class);
        }
    }
}
