package io.lynse.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.changes.LiveCopy;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.Ids;
import io.lynse.storage.checkpoint.PinnedCheckpoint;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.wire.v1.CreateCollection;

import org.apache.lucene.util.IOUtils;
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
import java.util.stream.Stream;

/**
 * A drop deletes the collection's files while a checkpoint is pinned, and the checkpoint stays
 * valid for the other collections.
 */
class DropAfterCheckpointIT {

    private static final float[] X = {1, 0};

    @TempDir Path node;

    @TempDir Path copy;

    private TestEngine engine;
    private CollectionId kept;
    private CollectionId dropped;

    @BeforeEach
    void pinACheckpoint() {
        engine =
                new TestEngine(
                        EngineSettings.builder(node)
                                .checkpointInterval(Duration.ofDays(1))
                                .build());
        kept = engine.create("kept");
        engine.createDatabase("other");
        dropped =
                engine.create(
                        CreateCollection.newBuilder()
                                .setDatabase("other")
                                .setCollection("dropped"));
        engine.bulkAdd(kept, X);
        engine.bulkAdd(dropped, X);
        engine.engine().checkpoint();
        engine.bulkAdd(kept, X);
        engine.bulkAdd(dropped, X);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @ParameterizedTest(name = "whole database: {0}")
    @ValueSource(booleans = {false, true})
    void dropDeletesFilesAndLaterBackupOpens(boolean wholeDatabase) throws IOException {
        byte[] pinned = Files.readAllBytes(node.resolve(PinnedCheckpoint.FILE));
        if (wholeDatabase) {
            engine.dropDatabase("other");
        } else {
            engine.drop(dropped);
        }
        await().until(() -> Files.notExists(collectionDirectory(node)));
        assertThat(node.resolve(PinnedCheckpoint.FILE)).hasBinaryContent(pinned);

        LiveCopy.of(node, copy);
        try (var copied = new TestEngine(copy)) {
            assertThat(copied.engine().catalog().collections())
                    .extracting(CollectionInfo::id)
                    .containsExactly(kept);
            assertThat(ids(copied, kept)).isEqualTo(Ids.of(0, 1));
        }
    }

    @Test
    void backupMissingDroppedFilesServesOtherCollections() throws IOException {
        LiveCopy.of(node, copy);
        IOUtils.rm(collectionDirectory(copy));
        assertOnlyTheDroppedCollectionIsUnavailable();
    }

    /**
     * Such a Lucene commit covers entries that the copied log lacks, so the collection would skip
     * the next writes.
     */
    @Test
    void aCommitAheadOfTheCopiedLogIsNotServed() throws IOException {
        LiveCopy.of(node, copy);
        List<Path> pinnedCommits = commits(collectionDirectory(copy));
        engine.bulkAdd(dropped, X);
        engine.engine().checkpoint();
        IOUtils.rm(collectionDirectory(copy));
        LiveCopy.of(collectionDirectory(node), collectionDirectory(copy));
        assertThat(commits(collectionDirectory(copy)))
                .isNotEmpty()
                .doesNotContainAnyElementsOf(pinnedCommits);
        assertOnlyTheDroppedCollectionIsUnavailable();
    }

    private void assertOnlyTheDroppedCollectionIsUnavailable() {
        try (var copied = new TestEngine(copy)) {
            assertThat(ids(copied, kept)).isEqualTo(Ids.of(0, 1));
            assertThatThrownBy(() -> ids(copied, dropped))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failed ->
                                    assertThat(failed.error())
                                            .isInstanceOf(LynseError.Unavailable.class));
            copied.drop(dropped);
            copied.reopen();
            assertThat(copied.engine().catalog().collections())
                    .extracting(CollectionInfo::id)
                    .containsExactly(kept);
        }
    }

    private Path collectionDirectory(Path directory) {
        return directory.resolve(DirectoryLayout.COLLECTIONS).resolve(dropped.toString());
    }

    private static List<Path> commits(Path collectionDirectory) throws IOException {
        try (Stream<Path> files = Files.list(collectionDirectory)) {
            return files.filter(file -> file.getFileName().toString().startsWith("segments_"))
                    .toList();
        }
    }

    private static Ids ids(TestEngine engine, CollectionId id) {
        return engine.engine().read(id, new RowSelection.Head(9), false, false).ids();
    }
}
