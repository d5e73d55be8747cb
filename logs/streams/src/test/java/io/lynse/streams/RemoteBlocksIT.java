package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.IdWindowSize;
import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.NamedBatch;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.block.StreamTable;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.wire.RetentionWire;
import io.lynse.wire.v1.RecordRemoteBlock;
import io.lynse.wire.v1.SealBlocks;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The entry that makes a block remote, and its effect on commits and checkpoint transfers. */
class RemoteBlocksIT {
    @TempDir Path temporary;
    private ObservedStore store;
    private TestStreams node;

    @BeforeEach
    void start() {
        store = new ObservedStore(temporary.resolve("store"));
        node = open("node");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private TestStreams open(String name) {
        return new TestStreams(
                temporary.resolve(name),
                TestStreams.LARGE,
                new SegmentCache(store, temporary.resolve(name + "-cache"), 1 << 20));
    }

    private RecordRemoteBlock uploadSealed(long arrivalMillis, String... lines) {
        node.append(arrivalMillis, 1, "main", lines);
        TestStreams.waitUntil(() -> !node.dataset().readyUploads().isEmpty());
        return node.upload(store).getFirst();
    }

    private void checkpoint() {
        node.replica().leaseCheckpoint(node.replica().nodeId()).close();
    }

    private int manifestVersion() throws IOException {
        return ByteBuffer.wrap(Files.readAllBytes(node.files("manifest_").getFirst())).getInt(8);
    }

    @Test
    void localFilesAreKeptUntilACommitIncludesTheEntry() throws IOException {
        RecordRemoteBlock entry = uploadSealed(1, "one", "two");
        checkpoint();
        StateChecksum local = node.checksum();
        assertThat(manifestVersion()).isEqualTo(1);
        assertThat(node.dataset().pendingBlocks()).isEqualTo(1);

        node.submit(entry);
        assertThat(node.files(".seg")).hasSize(1);
        checkpoint();

        assertThat(node.files(".seg")).isEmpty();
        assertThat(manifestVersion()).isEqualTo(2);
        assertThat(node.dataset().pendingBlocks()).isZero();
        assertThat(node.dataset().readyUploads()).isEmpty();
        assertThat(node.checksum()).isEqualTo(local);
        assertThat(node.dataset().scrub(_ -> true)).isTrue();
        assertThat(store.gets).as("reads by commits, checksums and the scrubber").isEmpty();
        node.stop();
        assertThat(node.events("main")).containsExactly("1 one", "2 two");
    }

    @Test
    void theNextUploadComesFromOneListingAndSkipsBlocksThatAreGone() {
        node.append("open", "oldest");
        for (String stream : List.of("c", "b", "a")) node.append(1, 1, stream, "sealed");
        checkpoint();
        assertThat(streamOfNextUpload()).isEqualTo("c");
        assertThat(streamOfNextUpload()).as("a retry").isEqualTo("c");

        node.submit(node.upload(store).getFirst());
        node.submit(RetentionWire.dropStream("b"));
        node.submit(SealBlocks.newBuilder().setOpenSinceMillis(1).build());
        checkpoint();
        assertThat(streamOfNextUpload()).isEqualTo("a");

        node.submit(node.upload(store).getLast());
        assertThat(streamOfNextUpload()).isEqualTo("open");
        node.submit(node.upload(store).getFirst());
        assertThat(node.dataset().nextUpload()).isNull();
    }

    @Test
    void expiryForgetsARemoteBlockAndALateEntryDoesNotRestoreIt() throws IOException {
        RecordRemoteBlock entry = uploadSealed(1, "one");
        node.submit(entry);
        assertThat(node.events("main")).hasSize(1);

        node.expire(2);
        node.submit(entry);
        checkpoint();

        assertThat(node.summaries()).isEmpty();
        assertThat(manifestVersion()).isEqualTo(1);
        assertThat(node.resources.cacheStats().bytes()).isZero();
        assertThat(store.list("")).hasSize(1);
    }

    @Test
    void segmentsWithOtherEventsAreRejected() {
        RecordRemoteBlock entry = uploadSealed(1, "one");
        try (TestStreams different = open("different");
                TestStreams unsealed = open("unsealed")) {
            different.append(1, 1, "main", "uno");
            unsealed.append("main", "one");

            assertThat(different.submit(entry)).isInstanceOf(ApplyResult.Rejected.class);
            assertThat(unsealed.submit(entry)).isInstanceOf(ApplyResult.Rejected.class);
            assertThat(different.events("main")).containsExactly("1 uno");
            assertThat(unsealed.dataset().hasRemoteBlocks()).isFalse();
        }
    }

    @Test
    void aCorruptSegmentIsNotUploaded() throws IOException {
        node.append(1, 1, "main", "one");
        checkpoint();
        Path file = node.files(".seg").getFirst();
        byte[] bytes = Files.readAllBytes(file);
        bytes[20] ^= 1;
        Files.write(file, bytes);

        assertThat(node.upload(store)).isEmpty();
        assertThat(store.list("")).isEmpty();
        assertThat(node.dataset().corruptStreams()).containsKey("main");
    }

    @Test
    void anIdleBlockIsSealedByAnEntry() {
        node.append(10, Long.MAX_VALUE, "old", "one");
        node.append(11, Long.MAX_VALUE, "young", "two");
        assertThat(node.dataset().hasBlockOpenSince(9)).isFalse();
        assertThat(node.dataset().hasBlockOpenSince(10)).isTrue();
        checkpoint();

        node.submit(SealBlocks.newBuilder().setOpenSinceMillis(10).build());
        node.stop();

        assertThat(node.dataset().hasBlockOpenSince(10)).isFalse();
        assertThat(node.dataset().readyUploads())
                .extracting(BlockUpload::stream)
                .containsExactly("old");
    }

    @Test
    void aCheckpointListsRemoteBlocksAsOfItsLsnWithoutCopyingThem() {
        RecordRemoteBlock first = uploadSealed(1, "one");
        node.submit(first);
        node.submit(
                first.toBuilder()
                        .setSegments(0, first.getSegments(0).toBuilder().setKey("b"))
                        .build());
        RecordRemoteBlock second = uploadSealed(2, "two");
        try (CheckpointLease lease = node.replica().leaseCheckpoint(node.replica().nodeId());
                TestStreams receiver = open("receiver")) {
            node.submit(second);
            node.append("main", "three");

            StreamInventory inventory = StreamInventory.of(lease);
            assertThat(inventory.lastSequence()).isEqualTo(2);
            assertThat(inventory.blocks())
                    .extracting(block -> block.objects().stream().map(SegmentObject::key).toList())
                    .containsExactly(List.of(first.getSegments(0).getKey()), List.of());
            assertThat(lease.manifest().files())
                    .extracting(CheckpointFile::path)
                    .filteredOn(path -> path.endsWith(".seg"))
                    .hasSize(1);
            receiver.install(lease);
            assertThat(receiver.events("main")).containsExactly("1 one", "2 two");
        }
    }

    @Test
    void withoutTheStoreOnlyRemoteBlocksAreUnavailable() {
        RecordRemoteBlock entry = uploadSealed(1, "one");
        node.submit(entry);
        node.stop();
        try (var unconfigured = new TestStreams(temporary.resolve("node"), TestStreams.LARGE)) {
            unconfigured.append("local", "two");

            assertThat(unconfigured.events("local")).containsExactly("2 two");
            assertThatThrownBy(() -> unconfigured.events("main"))
                    .isInstanceOf(LynseException.class)
                    .hasMessageContaining(entry.getSegments(0).getKey());
        }
    }

    @Test
    void theEntryReplacesAMemtableAndALateFlushOrMergeChangesNothing() {
        var directory = new StreamDirectory(temporary.resolve("table"));
        var description = new SegmentDescription(100, 0, 1, 1, 3, 3, 3, 1, 1, 0);
        var late = new StoredSegment(directory, new StreamManifest.ListedSegment(1, description));
        var batch =
                EventBatch.parse(
                        TestStreams.batch("main", List.of("one")).getEvents().toByteArray());
        try (var table = new StreamTable(directory, SegmentCache.withoutStore(), null)) {
            EventBlock block =
                    table.append(
                                    new Lsn(1),
                                    1,
                                    1,
                                    List.of(new NamedBatch("main", batch, ByteBuffer.allocate(0))),
                                    IdKind.GIVEN,
                                    IdWindowSize.ORIGINAL)
                            .blocks()
                            .getFirst();

            table.makeRemote(
                    new Lsn(2), block, List.of(new SegmentObject("key", description)), null);
            table.publishFlush(block, late);
            table.publishMerge(block, List.of(late), late);

            assertThat(table.bufferedBytes()).isZero();
            assertThat(table.blocks().getFirst().listed().segments()).isEmpty();
            assertThat(table.blocks().getFirst().objects()).hasSize(1);
        }
    }

    private String streamOfNextUpload() {
        return Objects.requireNonNull(node.dataset().nextUpload()).stream();
    }
}
