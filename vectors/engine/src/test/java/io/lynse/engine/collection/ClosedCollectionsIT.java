package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineResources;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.IndexedWorkload;
import io.lynse.engine.ModelChecksum;
import io.lynse.engine.TestEngine;
import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.transfer.CheckpointTransfers;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.files.FileTrees;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowErasure;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.wire.ErasureWire;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Tests an engine with a limit of one open collection. */
class ClosedCollectionsIT {
    private static final String SECRET = "zqsecret";

    @TempDir Path temporary;
    private TestEngine test;
    private CollectionId other;
    private CollectionId id;

    @BeforeEach
    void start() {
        test = new TestEngine(settings("node").build());
        other = test.create("other");
        id = test.create("c");
        write(id, 0);
        test.closeAllExcept(other);
    }

    @AfterEach
    void stop() {
        test.close();
    }

    @Test
    void statusChecksumsAndCheckpointsOpenNothingAcrossARestart() {
        write(id, 1);
        test.setDeleted(id, Ids.range(0, 1), true);
        test.setIndex(id, "HNSW-L2", 16, 32);
        List<Object> open = status();
        Lsn changed = engine().changedLsn(id);
        test.closeAllExcept(other);
        assertThat(status()).isEqualTo(open);
        assertThat(engine().checkpoint()).as("the log is trimmed").isEqualTo(engine().lastLsn());
        assertThat(engine().hasRow(id, RowId.of(1))).isTrue();
        assertThat(engine().changedLsn(id)).isEqualTo(changed);

        test.reopen();
        declareIndex();

        assertThat(status()).isEqualTo(open);
        engine().storage().leaseCheckpoint(engine().nodeId()).close();
        assertThat(engine().health().collectionOpenings()).isZero();
        assertThat(engine().health().verifying()).contains(id);
    }

    @Test
    void storedBytesCountUnflushedRowsAndBlobsAndOpenNothing() {
        CollectionId sized = test.create("sized");
        var random = new Random(1);
        var vectors = new float[100][256];
        for (float[] vector : vectors) {
            for (int i = 0; i < vector.length; i++) vector[i] = random.nextFloat();
        }
        test.add(sized, Ids.range(0, 100), vectors);
        assertThat(engine().storedBytes(sized).orElseThrow()).isBetween(102_400L, 120_000L);

        test.setDeleted(sized, Ids.range(0, 10), true);
        engine().flush();
        long withTombstones = engine().storedBytes(sized).orElseThrow();
        assertThat(withTombstones).isBetween(102_400L, 120_000L);
        test.compact(sized);
        long open = engine().storedBytes(sized).orElseThrow();
        assertThat(open).isBetween(withTombstones - 12_000, withTombstones - 10_000);

        long withoutBlob = engine().storedBytes(id).orElseThrow();
        apply(new AttachmentChange.PutBlob("blob", 50_000, 1));
        test.closeAllExcept(other);
        test.reopen();

        assertThat(engine().storedBytes(sized).orElseThrow()).isBetween(open - 500, open + 500);
        assertThat(engine().storedBytes(id).orElseThrow()).isGreaterThan(withoutBlob + 50_000);
        assertThat(engine().health().collectionOpenings()).isZero();
        test.drop(sized);
        assertThat(engine().storedBytes(sized)).isEmpty();
    }

    @Test
    void aStartAfterACrashOpensOnlyTheChangedCollections() throws IOException {
        createMany(20);
        test.close();
        test = new TestEngine(settings("node").openCollectionsMax(100).build());
        write(id, 1);
        Path node = temporary.resolve("node");
        Path copy = Files.createDirectory(temporary.resolve("copy"));
        for (Path file : FileTrees.descendants(node)) {
            Path target = Files.copy(file, copy.resolve(node.relativize(file)));
            Files.setLastModifiedTime(target, Files.getLastModifiedTime(file));
        }

        try (Engine crashed = Engine.open(settings("copy").build())) {
            assertThat(crashed.health().collectionOpenings()).isOne();
            assertThat(crashed.stats(id, false).rows()).isEqualTo(2);
        }
    }

    @Test
    void aStaleSummaryIsIgnoredEvenIfItsCommitStillExists() throws IOException {
        test.reopen();
        byte[] stale = Files.readAllBytes(summaries());
        Path commit = file("segments_");
        Path link = Files.createLink(temporary.resolve("commit"), commit);
        write(id, 1);
        test.close();
        Files.write(summaries(), stale);
        Files.move(link, commit);

        test = new TestEngine(settings("node").build());

        assertThat(engine().stats(id, false).rows()).isEqualTo(2);
    }

    @Test
    void aStartWithCorruptSummariesKeepsTheLimitAndWritesNewOnes() throws IOException {
        createMany(20);
        StateChecksum before = ModelChecksum.reportedBy(engine());
        test.close();
        flipByte(summaries(), 30);

        test = new TestEngine(settings("node").build());

        assertThat(engine().health().collectionOpenings()).isEqualTo(22);
        assertThat(engine().health().openCollections()).hasSizeLessThanOrEqualTo(3);
        test.reopen();
        assertThat(ModelChecksum.reportedBy(engine())).isEqualTo(before);
        assertThat(engine().health().collectionOpenings()).isZero();
    }

    @Test
    void aCheckpointAppendsOnlyTheChangedSummaries() throws IOException {
        createMany(20);
        test.close();
        Files.delete(summaries());
        test = new TestEngine(settings("node").build());
        byte[] before = Files.readAllBytes(summaries());

        write(id, 1);
        engine().checkpoint();

        assertThat(Files.readAllBytes(summaries()))
                .startsWith(before)
                .hasSizeBetween(before.length + 1, before.length * 5 / 4);
    }

    @Test
    void aPinSurvivesReopeningAndItsInstallationOpensNothing() throws IOException {
        Path pinned = file("segments_");
        try (Engine replica = Engine.open(settings("replica").build());
                var lease = engine().storage().leaseCheckpoint(replica.nodeId());
                var incoming = replica.storage().checkpointReceiver()) {
            for (int row = 1; row < 3; row++) {
                write(id, row);
                test.closeAllExcept(other);
            }
            incoming.begin(lease.manifest());
            CheckpointTransfers.fetch(lease, incoming, 100_000);
            assertThat(incoming.verify(() -> false)).isNotNull();
            replica.storage().install(incoming);

            assertThat(replica.stats(id, false).rows()).isOne();
            assertThat(replica.health().collectionOpenings()).isZero();
            assertThat(replica.hasRow(id, RowId.of(0))).isTrue();
        }
        await().until(() -> Files.notExists(pinned));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErasureCoversAClosedCollectionAndItsBlobs(boolean restarts) throws IOException {
        var ids = new ArrayList<RowId>(Ids.range(1, 99).toList());
        ids.add(RowId.of(SECRET));
        test.add(id, Ids.of(ids), new float[100][2]);
        apply(new AttachmentChange.PutBlob(SECRET, 10, 1));
        engine().flush();
        apply(new AttachmentChange.RemoveBlob(SECRET));
        test.setDeleted(id, Ids.of(List.of(RowId.of(SECRET))), true);
        test.compact(id);
        test.reopen();
        test.closeAllExcept(other);
        assertThat(directoriesWithSecret()).hasSize(2);

        var erasure = new RowErasure(1, engine().stats(id, false).info().name(), id, 1);
        test.apply(EntryType.ERASE_ROWS, ErasureWire.message(erasure));
        if (restarts) test.reopen();

        await().until(() -> {
            engine().storage().leaseCheckpoint(engine().nodeId()).close();
            return engine().storage().requireStore().measureErasedLsn().equals(engine().lastLsn());
        });
        test.closeAllExcept(other);
        assertThat(directoriesWithSecret()).isEmpty();
        assertThat(engine().stats(id, false).rows()).isEqualTo(100);
    }

    @Test
    void theScrubFindsCorruptionInAClosedCollection() throws IOException {
        test.close();
        flipByte(file(".si"), 60);

        test = new TestEngine(settings("node").scrubBytesPerSecond(1 << 30).build());

        await().until(() -> engine().health().scrubStats().passes() > 0);
        assertThat(engine().health().corruptCollections()).hasSize(1);
        assertThat(engine().health().openCollections()).containsExactly(id);
        assertThat(engine().health().verifying()).isEmpty();
        test.close();
        test = new TestEngine(settings("node").build());
        assertThat(engine().health().corruptCollections()).as("after a restart").hasSize(1);
    }

    @Test
    void aWriteIsNotAppendedIfItsCollectionCannotBeOpened() throws IOException {
        flipByte(file(".si"), 60);
        Lsn before = engine().lastLsn();

        assertThatThrownBy(() -> write(id, 1))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.Unavailable.class));

        assertThat(engine().lastLsn()).isEqualTo(before);
    }

    @Test
    void aReplicatedEntryIsRetainedIfItsCollectionCannotBeOpened() throws IOException {
        flipByte(file(".si"), 60);
        Lsn lsn = engine().lastLsn().next();
        var batch = new RowBatch(WriteKind.ADD, Vectors.of(new float[1][2]), null, FieldBlock.NONE);

        engine().log()
                .append(
                        lsn,
                        TestEngine.EPOCH,
                        EntryType.WRITE_ROWS_VALUE,
                        1,
                        test.entry(id, batch).toByteString().asReadOnlyByteBuffer());

        await().until(() -> engine().appliedLsn().equals(lsn));
        assertThat(engine().checkpoint()).isLessThan(lsn);
        flipByte(file(".si"), 60);
        test.reopen();
        assertThat(engine().stats(id, false).rows()).isEqualTo(2);
    }

    @Test
    void onlyANewDeclarationOpensALargeSegment() {
        new IndexedWorkload(test, id, 1).write(0, IndexedWorkload.BATCH_ROWS);
        test.closeAllExcept(other);
        long openings = engine().health().collectionOpenings();

        declareIndex();

        await().until(() -> engine().indexes().progress(id).phase() != IndexState.Phase.BUILDING);
        assertThat(engine().health().collectionOpenings()).isGreaterThan(openings);
        test.closeAllExcept(other);
        test.reopen();
        declareIndex();
        assertThat(engine().indexes().report(id).lacksFieldIndexes()).isFalse();
        assertThat(engine().health().collectionOpenings()).isZero();
    }

    @Test
    void aDropDeletesAClosedCollection() {
        test.drop(id);

        await().until(() -> Files.notExists(summaries().resolveSibling(id.toString())));
    }

    @Test
    void enginesShareTheLimitWhileClientsWriteAndRead() throws Exception {
        try (var resources = new EngineResources(settings("shared").build());
                var first = new TestEngine(settings("first").build(), resources);
                var second = new TestEngine(settings("second").build(), resources);
                var clients = Executors.newFixedThreadPool(4)) {
            var results = new ArrayList<Future<?>>();
            for (int client = 0; client < 4; client++) {
                String prefix = "c" + client + "_";
                TestEngine shared = client % 2 == 0 ? first : second;
                results.add(clients.submit(() -> writeAndRead(shared, prefix)));
            }
            for (Future<?> result : results) result.get();

            await().until(() ->
                    first.engine().health().openCollections().size()
                                    + second.engine().health().openCollections().size()
                            <= 1);
        }
    }

    private static void writeAndRead(TestEngine shared, String prefix) {
        var ids = IntStream.range(0, 6).mapToObj(i -> shared.create(prefix + i)).toList();
        for (int row = 0; row < 6; row++) {
            for (CollectionId each : ids) shared.add(each, Ids.range(row, 1), new float[2]);
            for (CollectionId each : ids) {
                assertThat(shared.engine().stats(each, false).rows()).isEqualTo(row + 1);
                assertThat(shared.engine().hasRow(each, RowId.of(row))).isTrue();
                assertThat(shared.engine().health().unavailableCollections()).isEmpty();
            }
        }
    }

    private EngineSettings.Builder settings(String name) {
        return EngineSettings.builder(temporary.resolve(name))
                .openCollectionsMax(1)
                .scrubBytesPerSecond(0)
                .flushThresholds(
                        new FlushThresholds(20_000, 48 << 20, 300_000, Duration.ofHours(1)))
                .checkpointInterval(Duration.ofHours(1));
    }

    private Engine engine() {
        return test.engine();
    }

    private void write(CollectionId target, int row) {
        test.add(target, Ids.range(row, 1), new float[] {row, 1});
    }

    private void apply(AttachmentChange change) {
        test.apply(change.type(), change.message(id, TestEngine.requestId()));
    }

    private void createMany(int count) {
        for (int i = 0; i < count; i++) write(test.create("c" + i), i);
    }

    private void declareIndex() {
        engine().indexes()
                .declare(
                        Map.of(
                                id,
                                new CollectionProperties(
                                        new TreeMap<>(Map.of("lynse.index.n", "value")))));
    }

    private List<Object> status() {
        var indexes = engine().indexes();
        return List.of(
                engine().stats(id, false),
                indexes.report(id),
                indexes.stats(id),
                indexes.isCold(id),
                ModelChecksum.reportedBy(engine()));
    }

    private Path summaries() {
        return temporary.resolve("node/collections").resolve(SummaryFile.NAME);
    }

    private Path file(String part) throws IOException {
        return FileTrees.descendants(summaries().resolveSibling(id.toString())).stream()
                .filter(file -> file.getFileName().toString().contains(part))
                .findFirst()
                .orElseThrow();
    }

    private Set<Path> directoriesWithSecret() throws IOException {
        var found = new HashSet<Path>();
        for (CollectionId each : List.of(id, BlobCompanion.idFor(id))) {
            Path directory = summaries().resolveSibling(each.toString());
            for (File file : Objects.requireNonNull(directory.toFile().listFiles())) {
                try {
                    if (Files.readString(file.toPath(), StandardCharsets.ISO_8859_1)
                            .contains(SECRET)) found.add(directory);
                } catch (NoSuchFileException deleted) {
                    // A checkpoint has replaced the file.
                }
            }
        }
        return found;
    }

    private static void flipByte(Path file, int offset) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[offset] ^= 1;
        Files.write(file, content);
    }
}
