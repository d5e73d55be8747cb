package io.lynse.engine.blob;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.MessageLite;

import io.lynse.engine.AttachmentAssertions;
import io.lynse.engine.AttachmentChange;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.ModelChecksum;
import io.lynse.engine.NaiveCollection;
import io.lynse.engine.TestEngine;
import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.transfer.CheckpointTransferFixture;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobLimits;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;
import io.lynse.storage.dataset.RowChecksum;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.EntryWire;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The storage of blobs in a hidden companion collection. */
class BlobStorageIT {

    private static final int MIB = 1 << 20;

    @TempDir Path directory;

    private final NaiveCollection model = new NaiveCollection();
    private TestEngine engine;
    private CollectionId id;

    @BeforeEach
    void open() {
        engine =
                new TestEngine(
                        EngineSettings.builder(directory)
                                .flushThresholds(FlushThresholds.DEFAULT)
                                .memtableBytesMax(8 * MIB)
                                .build());
        id = engine.create("c");
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void companionIsInvisible() {
        put("a", 10);
        engine.reopen();
        assertThat(engine.engine().catalog().collections()).hasSize(1);
        assertThat(engine.engine().largestCollectionId()).isEqualTo(id.value());
        assertThat(engine.engine().stats(id, true).rows()).isZero();
        CollectionId hidden = BlobCompanion.idFor(id);
        assertThatThrownBy(() -> engine.drop(hidden)).isInstanceOf(LynseException.class);
        assertThatThrownBy(() -> engine.compact(hidden)).isInstanceOf(LynseException.class);
        assertThatThrownBy(() -> engine.setDeleted(hidden, Ids.of(1), true))
                .isInstanceOf(LynseException.class);
        assertThatThrownBy(() -> engine.bulkAdd(hidden, new float[] {1}))
                .isInstanceOf(LynseException.class);
        assertThatThrownBy(() -> engine.engine().stats(hidden, false))
                .isInstanceOf(LynseException.class);
        assertThat(engine.create("next").value()).isEqualTo(id.value() + 1);
    }

    @Test
    void firstWriteCreatesCompanionAndDropRemovesIt() {
        engine.change(id, model, new AttachmentChange.RemoveBlob("a"));
        engine.engine().checkpoint();
        assertThat(companion()).doesNotExist();
        put("a", 10);
        engine.engine().checkpoint();
        assertThat(companion()).isDirectory();
        engine.dropDatabase("db");
        engine.engine().checkpoint();
        await().until(() -> !Files.exists(companion()));
        assertThat(engine.engine().listBlobKeys(engine.create("c"), null, 10)).isEmpty();
    }

    @Test
    void largestBlobExceedsMemtableBudgetAndSurvivesRestart() {
        put("a", BlobLimits.BLOB_BYTES_MAX);
        engine.reopen();
        AttachmentAssertions.assertMatches(engine.engine(), id, model);
    }

    @Test
    void blobsAtChunkBoundariesReplaceEachOther() {
        for (int length : new int[] {2 << 16, (1 << 16) + 1, 1 << 16, 0, (3 << 16) - 1, 1}) {
            put("a", length);
            AttachmentAssertions.assertMatches(engine.engine(), id, model);
        }
    }

    @Test
    void offsetMayEqualLengthButNotExceedIt() {
        put("a", 1 << 16);
        RequestMemory memory = RequestMemory.unbounded();
        assertThat(engine.engine().readBlob(id, "a", new BlobRange(1 << 16, 5), memory))
                .contains(ByteBuffer.allocate(0));
        assertThatThrownBy(() ->
                        engine.engine().readBlob(id, "a", new BlobRange((1 << 16) + 1, 5), memory))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.InvalidArgument.class));
    }

    @Test
    void spaceOfReplacedAndDeletedBlobsIsReclaimed() {
        put("kept", 10);
        put("a", 2 * MIB);
        put("a/b", 2 * MIB);
        engine.engine().checkpoint();
        assertThat(companionBytes()).isGreaterThan(4 * MIB);
        put("a", 10);
        engine.change(id, model, new AttachmentChange.RemoveBlob("a/b"));
        await().until(() -> {
            put("kept", 10); // A merged segment replaces the old files at the next
            // commit.
            engine.engine().checkpoint();
            return companionBytes() < MIB / 4;
        });
        AttachmentAssertions.assertMatches(engine.engine(), id, model);
    }

    @Test
    void writeRemovesAccumulatedTombstones() {
        var pending = new ArrayList<CompletableFuture<ApplyResult>>();
        for (int i = 0; i < 1024; i++) {
            for (AttachmentChange change :
                    List.of(
                            new AttachmentChange.PutBlob("k" + i, 1, i),
                            new AttachmentChange.RemoveBlob("k" + i))) {
                pending.add(engine.send(change.type(), change.message(id, TestEngine.requestId())));
            }
        }
        pending.forEach(CompletableFuture::join);
        assertThat(checksum().rows()).isEqualTo(1024);
        put("a", 10);
        RowChecksum compacted = checksum();
        assertThat(compacted.rows()).isEqualTo(1);
        engine.reopen();
        assertThat(checksum()).isEqualTo(compacted);
    }

    @Test
    void checksumCoversContent() {
        put("a", 10);
        RowChecksum before = checksum();
        engine.change(id, model, new AttachmentChange.PutBlob("a", 10, 99));
        assertThat(checksum()).isNotEqualTo(before);
    }

    @Test
    void scrubReportsCorruptBlobUnderItsCollection() throws IOException {
        put("a", MIB);
        engine.engine().checkpoint();
        try (Stream<Path> files = Files.list(companion())) {
            CheckpointTransferFixture.flipBit(
                    files.filter(file -> file.toString().endsWith(".dvd")).findAny().orElseThrow(),
                    MIB / 2);
        }
        var _ = engine.engine().storage().requestScrub();
        await().until(() -> !engine.engine().health().corruptCollections().isEmpty());
        assertThat(engine.engine().health().corruptCollections().keySet())
                .extracting(name -> name.collection())
                .containsExactly("c");
        assertThatThrownBy(() ->
                        engine.engine()
                                .readBlob(id, "a", BlobRange.WHOLE, RequestMemory.unbounded()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
        assertThat(engine.bulkAdd(id, new float[] {1}).size()).isEqualTo(1);
    }

    @Test
    void retriedDeleteReturnsFirstResultAfterRestart() {
        put("a", 10);
        MessageLite delete = EntryWire.deleteBlob(id, "a", TestEngine.requestId());
        assertThat(engine.apply(EntryType.DELETE_BLOB, delete))
                .isEqualTo(new ApplyResult.RowsChanged(1));
        put("a", 20);
        engine.reopen();
        assertThat(engine.apply(EntryType.DELETE_BLOB, delete))
                .isEqualTo(new ApplyResult.RowsChanged(1));
        AttachmentAssertions.assertMatches(engine.engine(), id, model);
    }

    private void put(String key, int length) {
        engine.change(id, model, new AttachmentChange.PutBlob(key, length, length));
    }

    private RowChecksum checksum() {
        return Objects.requireNonNull(
                ModelChecksum.reportedBy(engine.engine())
                        .collections()
                        .get(BlobCompanion.idFor(id)));
    }

    private Path companion() {
        return directory.resolve("collections").resolve(BlobCompanion.idFor(id).toString());
    }

    private long companionBytes() {
        try (Stream<Path> files = Files.list(companion())) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
