package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.StoredFiles;
import io.lynse.engine.TestEngine;
import io.lynse.engine.changes.LiveCopy;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Query;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.log.LogSettings;
import io.lynse.wire.v1.CreateCollection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tests recovery after a crash and with corrupt or missing files. A copy of a live directory
 * simulates {@code kill -9}.
 */
class EngineRecoveryIT {

    private static final float[] X = {1, 0};
    private static final Query ALL = new Query(X, new Query.Options(100, false, 0));

    @TempDir Path temporary;

    @Test
    void acknowledgedWritesSurviveCrash() throws IOException {
        Path copy = temporary.resolve("copy");
        CollectionId id;
        try (var engine = new TestEngine(temporary.resolve("node"))) {
            id = engine.create("c");
            engine.bulkAdd(id, X, X, X);
            engine.engine().checkpoint();
            engine.setDeleted(id, Ids.of(1), true);
            engine.bulkAdd(id, X);
            engine.createDatabase("second");
            LiveCopy.of(temporary.resolve("node"), copy);
        }
        try (var engine = Engine.open(EngineSettings.of(copy))) {
            assertThat(engine.read(id, new RowSelection.Head(9), false, false).ids())
                    .isEqualTo(Ids.of(0, 1, 2, 3));
            assertThat(engine.search(id, ALL).ids()).isEqualTo(Ids.of(0, 2, 3));
            assertThat(engine.catalog().databases()).containsExactly("db", "second");
        }
    }

    @Test
    void aCheckpointLeavesNothingToReplay() {
        try (var engine = new TestEngine(temporary)) {
            CollectionId busy = engine.create("busy");
            CollectionId idle = engine.create("idle");
            engine.bulkAdd(busy, X);
            engine.bulkAdd(idle, X);
            engine.engine().checkpoint();
            engine.bulkAdd(busy, X);
            // The idle collection does not hold the checkpoint back.
            assertThat(engine.engine().checkpoint()).isEqualTo(engine.engine().lastLsn());
            engine.reopen();
            assertThat(engine.engine().stats(idle, false).rows()).isEqualTo(1);
            assertThat(engine.engine().stats(busy, false).rows()).isEqualTo(2);
        }
    }

    /**
     * Ids come from the cluster metadata, and a collection that was declared later may be created
     * first.
     */
    @Test
    void skippedCollectionIdIsUsableOnceAcrossRestarts() {
        try (var engine = new TestEngine(temporary)) {
            engine.createDatabase("db");
            create(engine, 5, "later");
            engine.engine().checkpoint();
            engine.reopen();
            create(engine, 3, "overtaken");
            engine.drop(new CollectionId(3));
            engine.engine().checkpoint();
            engine.reopen();
            assertThatThrownBy(() -> create(engine, 3, "again"))
                    .hasMessageContaining(
                            "collection id 3 is already assigned to another collection");
            create(engine, 4, "overtaken");
        }
    }

    private static void create(TestEngine engine, long id, String name) {
        assertThat(
                        engine.create(
                                CreateCollection.newBuilder()
                                        .setCollectionId(id)
                                        .setDatabase("db")
                                        .setCollection(name)))
                .isEqualTo(new CollectionId(id));
    }

    @Test
    void aDroppedCollectionDoesNotComeBackAndLeavesNoFiles() throws IOException {
        Path node = temporary.resolve("node");
        Path copy = temporary.resolve("copy");
        CollectionId id;
        try (var engine = new TestEngine(node)) {
            id = engine.create("c");
            engine.bulkAdd(id, X);
            engine.engine().checkpoint();
            LiveCopy.of(node, temporary.resolve("before"));
            engine.drop(id);
            engine.drop(engine.create("passing"));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.notExists(node.resolve("collections/2")));
            assertThat(collectionDirectory(node, id)).doesNotExist();
            LiveCopy.of(node, copy);
        }
        try (var engine = Engine.open(EngineSettings.of(copy))) {
            assertThat(engine.catalog().collections()).isEmpty();
        }
        // Simulate a crash before the catalog was written: only the log records the drop, and the
        // directory still exists.
        copyLog(node, temporary.resolve("before"));
        try (var engine = Engine.open(EngineSettings.of(temporary.resolve("before")))) {
            assertThat(engine.catalog().collections()).isEmpty();
            engine.checkpoint();
            assertThat(collectionDirectory(temporary.resolve("before"), id)).doesNotExist();
        }
    }

    /** After the drop, the catalog on disk is ahead of every collection. */
    @Test
    void catalogWriteOnDropLosesNoRowsOfOtherCollections() throws IOException {
        Path node = temporary.resolve("node");
        try (var engine = new TestEngine(node)) {
            CollectionId kept = engine.create("kept");
            engine.bulkAdd(kept, X);
            engine.engine().checkpoint();
            engine.bulkAdd(kept, X);
            engine.setDeleted(kept, Ids.of(0), true);
            CollectionId dropped = engine.create("dropped");
            engine.drop(dropped);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.notExists(collectionDirectory(node, dropped)));
            LiveCopy.of(node, temporary.resolve("copy"));
            try (var copied = Engine.open(EngineSettings.of(temporary.resolve("copy")))) {
                assertThat(copied.search(kept, ALL).ids()).isEqualTo(Ids.of(1));
                assertThat(copied.stats(kept, false).rows()).isEqualTo(2);
            }
        }
    }

    @Test
    void deletesOrphanedCollectionDirectories() throws IOException {
        new TestEngine(temporary).close();
        Files.createDirectories(temporary.resolve("collections/77"));
        Files.writeString(temporary.resolve("collections/77/segments_1"), "left by a crash");
        new TestEngine(temporary).close();
        assertThat(temporary.resolve("collections/77")).doesNotExist();
    }

    @Test
    void corruptCollectionDoesNotBlockOthers() throws IOException {
        CollectionId bad;
        CollectionId good;
        try (var engine = new TestEngine(temporary)) {
            bad = engine.create("bad");
            good = engine.create("good");
            engine.bulkAdd(bad, X);
            engine.bulkAdd(good, X);
            // Close takes a second checkpoint, which records the first Lucene commit in the
            // catalog.
            engine.engine().checkpoint();
        }
        delete(collectionDirectory(temporary, bad));
        try (var engine = new TestEngine(temporary)) {
            assertUnavailable(
                    () -> engine.engine().search(bad, ALL),
                    collectionDirectory(temporary, bad) + ": the files are missing");
            assertUnavailable(() -> engine.bulkAdd(bad, X), "the files are missing");
            assertThat(engine.engine().search(good, ALL).size()).isEqualTo(1);
            engine.bulkAdd(good, X);
            engine.engine().checkpoint();
            engine.reopen();
            assertUnavailable(() -> engine.engine().stats(bad, false), "the files are missing");
            assertThat(engine.engine().stats(good, false).rows()).isEqualTo(2);
            engine.drop(bad);
            engine.reopen();
            assertThat(engine.engine().catalog().collections()).hasSize(1);
        }
    }

    @Test
    void aTruncatedFileMakesItsCollectionUnavailable() throws IOException {
        CollectionId id;
        try (var engine = new TestEngine(temporary)) {
            id = engine.create("c");
            engine.bulkAdd(id, X, X);
        }
        try (Stream<Path> files = Files.list(collectionDirectory(temporary, id))) {
            Path vectors =
                    files.filter(file -> file.toString().endsWith(".cfs"))
                            .findFirst()
                            .orElseThrow();
            Files.write(vectors, new byte[3], StandardOpenOption.TRUNCATE_EXISTING);
        }
        try (var engine = new TestEngine(temporary)) {
            assertUnavailable(
                    () -> engine.engine().search(id, ALL),
                    "cannot open the collection files in " + collectionDirectory(temporary, id));
        }
    }

    @Test
    void verifiesLargeFilesInBackground() throws IOException {
        CollectionId good;
        CollectionId bad;
        try (var engine = new TestEngine(temporary)) {
            good = engine.create("good");
            bad = engine.create("bad");
            engine.bulkAdd(good, X, X);
            engine.bulkAdd(bad, X, X);
        }
        flipBitInVectorFile(bad);
        try (var engine =
                new TestEngine(EngineSettings.builder(temporary).verifyOnOpenBytes(0).build())) {
            await().until(() ->
                    engine.engine().health().verifying().isEmpty()
                            || engine.engine().health().verifying().equals(List.of(bad)));
            await().untilAsserted(() ->
                    assertUnavailable(() -> engine.engine().search(bad, ALL), "checksum failed"));
            assertThat(engine.engine().search(good, ALL).ids()).isEqualTo(Ids.of(0, 1));
        }
    }

    /** Corruption can also occur while the node is running. */
    @Test
    void neverReturnsCorruptRow() throws IOException {
        try (var engine = new TestEngine(temporary)) {
            CollectionId id = engine.create("c");
            engine.bulkAdd(id, X, X);
            engine.engine().checkpoint();
            flipBitInVectorFile(id);
            assertUnavailable(
                    () -> engine.engine().read(id, new RowSelection.Head(9), true, true),
                    "does not match its stored hash");
            assertUnavailable(
                    () -> engine.engine().search(id, ALL), "does not match its stored hash");
        }
    }

    private void flipBitInVectorFile(CollectionId id) throws IOException {
        var entry = StoredFiles.compoundVectors(collectionDirectory(temporary, id));
        try (var vectors =
                FileChannel.open(entry.file(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long inTheLastVector = entry.offset() + entry.length() - 16 - 3;
            ByteBuffer one = ByteBuffer.allocate(1);
            vectors.read(one, inTheLastVector);
            vectors.write(one.put(0, (byte) (one.get(0) ^ 1)).flip(), inTheLastVector);
        }
    }

    @Test
    void failedFlushMakesCollectionUnavailableWithoutDataLoss() throws IOException {
        try (var engine =
                new TestEngine(
                        EngineSettings.builder(temporary.resolve("node")).flushRows(10).build())) {
            CollectionId bad = engine.create("bad");
            CollectionId good = engine.create("good");
            engine.bulkAdd(bad, X, X);
            engine.engine().checkpoint();
            Path collectionDirectory = collectionDirectory(temporary.resolve("node"), bad);
            Path moved = temporary.resolve("away");
            Files.move(collectionDirectory, moved);
            engine.bulkAdd(bad, X); // in the memtable: acknowledged and visible without any file
            assertThat(engine.engine().search(bad, ALL).ids()).isEqualTo(Ids.of(0, 1, 2));
            engine.engine().checkpoint();
            assertUnavailable(
                    () -> engine.engine().search(bad, ALL),
                    "collection " + bad + " is unavailable on this node");
            assertUnavailable(
                    () -> engine.bulkAdd(bad, X),
                    "collection " + bad + " is unavailable on this node");
            engine.bulkAdd(good, X);
            assertThat(engine.engine().search(good, ALL).size()).isEqualTo(1);
            engine.engine().checkpoint();
            delete(collectionDirectory);
            Files.move(moved, collectionDirectory);
            engine.reopen();
            assertThat(engine.engine().search(bad, ALL).ids()).isEqualTo(Ids.of(0, 1, 2));
            assertThat(engine.engine().search(good, ALL).size()).isEqualTo(1);
        }
    }

    @Test
    void failedBackgroundFlushLosesNoData() throws IOException {
        try (var engine =
                new TestEngine(
                        EngineSettings.builder(temporary.resolve("node")).flushRows(2).build())) {
            CollectionId id = engine.create("c");
            engine.engine().checkpoint();
            Path collectionDirectory = collectionDirectory(temporary.resolve("node"), id);
            Files.move(collectionDirectory, temporary.resolve("away"));
            engine.bulkAdd(id, X, X, X);
            await().untilAsserted(() ->
                    assertUnavailable(
                            () -> engine.engine().search(id, ALL),
                            "collection " + id + " is unavailable"));
            delete(collectionDirectory);
            Files.move(temporary.resolve("away"), collectionDirectory);
            engine.reopen();
            assertThat(engine.engine().search(id, ALL).ids()).isEqualTo(Ids.of(0, 1, 2));
        }
    }

    @Test
    void entryWhoseFlushFailsHasUnknownOutcomeAndIsReplayed() throws IOException {
        try (var engine = new TestEngine(EngineSettings.of(temporary.resolve("node")))) {
            CollectionId id = engine.create("c");
            engine.engine().checkpoint();
            Path collectionDirectory = collectionDirectory(temporary.resolve("node"), id);
            Files.move(collectionDirectory, temporary.resolve("away"));
            engine.bulkAdd(id, X, X, X);
            engine.setDeleted(id, Ids.of(1), true);
            assertThatThrownBy(() -> engine.compact(id))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            thrown ->
                                    assertThat(thrown.error())
                                            .isInstanceOf(LynseError.OutcomeUnknown.class));
            delete(collectionDirectory);
            Files.move(temporary.resolve("away"), collectionDirectory);
            engine.reopen();
            assertThat(engine.engine().stats(id, false).rows()).isEqualTo(2);
        }
    }

    @Test
    void corruptCatalogQuarantinesTheNode() throws IOException {
        new TestEngine(temporary).close();
        Path catalog = temporary.resolve("catalog");
        byte[] content = Files.readAllBytes(catalog);
        content[content.length - 1] ^= 1;
        Files.write(catalog, content);
        assertQuarantined(catalog.toString(), "checksum mismatch", "restore " + temporary);
        Files.write(catalog, new byte[3]);
        assertQuarantined("invalid file header");
        content[content.length - 1] ^= 1;
        Files.write(catalog, content);
        new TestEngine(temporary).close();
    }

    @Test
    void corruptLogQuarantinesTheNode() throws IOException {
        try (var engine = new TestEngine(temporary)) {
            engine.bulkAdd(engine.create("c"), X);
        }
        Path segment = temporary.resolve("log/0000000001.wal");
        byte[] content = Files.readAllBytes(segment);
        content[150] ^= 1; // inside the first entry
        Files.write(segment, content);
        assertQuarantined("log is corrupt", segment.toString(), "at byte 128");
    }

    @Test
    void missingLogQuarantinesTheNode() throws IOException {
        try (var engine = new TestEngine(temporary)) {
            engine.bulkAdd(engine.create("c"), X);
        }
        delete(temporary.resolve("log"));
        assertQuarantined("the log ends at LSN 0 and the catalog is at 3: log files are missing");
    }

    /**
     * Without a catalog every collection directory would look orphaned, and orphans are deleted.
     */
    @Test
    void missingCatalogDoesNotDeleteCollectionFiles() throws IOException {
        CollectionId id;
        try (var engine =
                new TestEngine(
                        EngineSettings.of(temporary),
                        LogSettings.DEFAULT.withSegmentBytes(1 << 21),
                        FlushObserver.NONE)) {
            id = engine.create("c");
            // More than one log segment.
            for (int i = 0; i < 40; i++) engine.bulkAdd(id, new float[16_384], new float[16_384]);
        }
        Path catalog = temporary.resolve("catalog");
        byte[] content = Files.readAllBytes(catalog);
        Files.delete(catalog);
        assertQuarantined("and the catalog is at 0: the catalog is missing or too old");
        Files.write(catalog, content);
        try (var engine = new TestEngine(temporary)) {
            assertThat(engine.engine().stats(id, false).rows()).isEqualTo(80);
        }
    }

    private void assertQuarantined(String... reason) {
        try (Engine engine = Engine.open(EngineSettings.of(temporary))) {
            assertThat(engine.quarantine()).contains(reason);
            assertThat(engine.health().fatalFailure()).isEqualTo(engine.quarantine());
            var id = new CollectionId(1);
            assertUnavailable(() -> engine.search(id, ALL), reason[0]);
            assertUnavailable(engine::catalog, reason[0]);
            assertUnavailable(engine::checkpoint, reason[0]);
            assertThatThrownBy(() ->
                            engine.submit(TestEngine.EPOCH, 1, 1, ByteBuffer.allocate(0)).join())
                    .hasMessageContaining(reason[0]);
        }
    }

    @Test
    void rejectsSecondOpenOfDirectoryInUse() {
        try (var engine = new TestEngine(temporary)) {
            assertThatThrownBy(() -> new TestEngine(temporary))
                    .isInstanceOf(StorageOpenException.class)
                    .hasMessageContainingAll(temporary.toString(), "in use");
            CollectionId id = engine.create("c");
            engine.bulkAdd(id, X);
            assertThat(engine.engine().hasRow(id, RowId.of(0))).isTrue();
        }
    }

    private static Path collectionDirectory(Path node, CollectionId id) {
        return node.resolve("collections").resolve(id.toString());
    }

    private static void assertUnavailable(
            org.assertj.core.api.ThrowableAssert.ThrowingCallable call, String reason) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown ->
                                assertThat(thrown.error())
                                        .isInstanceOf(LynseError.Unavailable.class))
                .hasMessageContaining(reason);
    }

    private static void copyLog(Path from, Path to) throws IOException {
        delete(to.resolve("log"));
        LiveCopy.of(from.resolve("log"), to.resolve("log"));
    }

    private static void delete(Path directory) throws IOException {
        if (Files.notExists(directory)) return;
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> all = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : all) Files.delete(file);
        }
    }
}
