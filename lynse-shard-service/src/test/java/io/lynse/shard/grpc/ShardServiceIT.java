package io.lynse.shard.grpc;

import static io.lynse.shard.grpc.RunningShard.fence;
import static io.lynse.shard.grpc.RunningShard.header;
import static io.lynse.shard.grpc.RunningShard.readFence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.Status;
import io.lynse.config.settings.ApiKeys;
import io.lynse.config.settings.GrpcSettings;
import io.lynse.error.LynseError;
import io.lynse.memory.RequestMemory;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.entry.EntryValidator;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.BatchSearchReply;
import io.lynse.wire.v1.BatchSearchRequest;
import io.lynse.wire.v1.CheckpointRequest;
import io.lynse.wire.v1.CollectionState;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.DescribeCollectionRequest;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.IndexParameters;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.ListCollectionsRequest;
import io.lynse.wire.v1.MarkRows;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.RowsReply;
import io.lynse.wire.v1.SearchOptions;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.UpdateCollection;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteReply;

import org.junit.jupiter.api.Test;
import org.springframework.util.unit.DataSize;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Tests reads and writes through the gRPC data path. */
class ShardServiceIT extends PromotedShard {

    @Test
    void writtenRowsAreReadableAndSurviveRestart() throws Exception {
        WriteReply written =
                add(
                        1,
                        List.of(RowId.of(3), RowId.of("b")),
                        new float[][] {{1, 0}, {0, 2}},
                        List.of(Fields.of(Map.of("n", 1)), Fields.EMPTY));
        assertThat(written.hasRows()).isTrue();
        assertThat(written.getLsn()).isEqualTo(3);

        var hits = shard.stub().search(search(1, 0, 1));
        assertThat(Wire.hits(hits.getHits()).ids().toList())
                .containsExactly(RowId.of("b"), RowId.of(3));
        assertThat(hits.getHits().getScoresList()).containsExactly(2f, 0f);
        assertThat(Wire.hits(hits.getHits()).fields().get(1)).isEqualTo(Fields.of(Map.of("n", 1)));
        assertThat(hits.getHoldsTextIds()).isTrue();

        var mark =
                MarkRows.newBuilder()
                        .setCollectionId(COLLECTION)
                        .setDeleted(true)
                        .setIds(Wire.ids(Ids.of(3)))
                        .setWriteId(ByteString.copyFrom(writeId()))
                        .build();
        assertThat(shard.write(1, EntryType.MARK_ROWS, mark).hasMarked()).isTrue();
        assertRowsIntact(1);

        restart();
        shard.promote(2);
        assertRowsIntact(2);
        assertThat(
                        shard.stub()
                                .checkpoint(
                                        CheckpointRequest.newBuilder().setFence(fence(2)).build())
                                .getFoldedLsn())
                .isEqualTo(4);
        restart();
        shard.promote(3);
        assertRowsIntact(3);
    }

    private void assertRowsIntact(long epoch) throws InvalidProtocolBufferException {
        CollectionState state = describe(epoch);
        assertThat(state.getRows()).isEqualTo(2);
        assertThat(state.getTombstones()).isEqualTo(1);
        assertThat(state.getLargestIntId()).isEqualTo(3);
        assertThat(state.getFieldNamesList()).containsExactly("n");
        assertThat(
                        shard.stub()
                                .listCollections(
                                        ListCollectionsRequest.newBuilder()
                                                .setFence(fence(epoch))
                                                .build())
                                .getCollectionsList())
                .singleElement()
                .satisfies(listed -> assertThat(listed.getCollectionId()).isEqualTo(COLLECTION));
        assertThat(Wire.hits(shard.stub().search(search(epoch, 0, 1)).getHits()).ids().toList())
                .containsExactly(RowId.of("b"));

        assertThat(ids(read(epoch, request -> request.setHead(10))))
                .containsExactly(RowId.of(3), RowId.of("b"));
        assertThat(ids(read(epoch, request -> request.setTail(1)))).containsExactly(RowId.of("b"));
        assertThat(ids(read(epoch, request -> request.setDeleted(true))))
                .containsExactly(RowId.of(3));
        RowsReply named =
                read(
                        epoch,
                        request ->
                                request.setIds(
                                        Wire.ids(
                                                Ids.of(
                                                        List.of(
                                                                RowId.of("b"),
                                                                RowId.of(99),
                                                                RowId.of(3))))));
        assertThat(ids(named)).containsExactly(RowId.of("b"), RowId.of(3));
        assertThat(Wire.rows(named).vectors().row(0)).containsExactly(0, 2);
        assertThat(Wire.rows(named).stamps()[1]).isLessThan(Wire.rows(named).stamps()[0]);
    }

    @Test
    void listIncludesIndexParameters() {
        var setting =
                IndexSetting.newBuilder()
                        .setMode("HNSW-L2")
                        .setEvenIfEmpty(true)
                        .setParameters(IndexParameters.newBuilder().setM(32));
        shard.write(
                1,
                EntryType.UPDATE_COLLECTION,
                UpdateCollection.newBuilder()
                        .setCollectionId(COLLECTION)
                        .setIndex(setting)
                        .build());
        assertThat(
                        shard.stub()
                                .listCollections(
                                        ListCollectionsRequest.newBuilder()
                                                .setFence(fence(1))
                                                .build())
                                .getCollectionsList())
                .singleElement()
                .satisfies(listed ->
                        assertThat(listed.getIndexParameters()).isEqualTo(setting.getParameters()));
    }

    @Test
    void rejectionAtApplyIsReturnedInReplyAndChangesNothing() {
        add(1, List.of(RowId.of(3)), new float[][] {{1, 0}});
        WriteReply again =
                add(1, List.of(RowId.of(4), RowId.of(3)), new float[][] {{1, 0}, {1, 0}});
        assertThat(ErrorWire.error(again.getRefused()).message())
                .contains("external id 3 already exists");
        WriteReply wide = add(1, List.of(RowId.of(5)), new float[][] {{1, 0, 0}});
        assertThat(ErrorWire.error(wide.getRefused()).message())
                .contains("Dimension mismatch: expected 2, got 3");
        assertThat(describe(1).getRows()).isEqualTo(1);
    }

    /**
     * The coordinator may have been partitioned in the meantime. Applying the retry would undo
     * newer writes to the same rows.
     */
    @Test
    void retryOutsideDeduplicationWindowIsNotApplied() {
        ByteString change =
                UpdateCollection.newBuilder()
                        .setCollectionId(COLLECTION)
                        .setDescription("new")
                        .build()
                        .toByteString();
        var header =
                RunningShard.header(1, EntryType.UPDATE_COLLECTION.getNumber(), 1, change.size())
                        .toBuilder();
        var again =
                header.setFence(fence(1).toBuilder().setRepeatSince(shard.engine.lastLsn().value()))
                        .build();
        assertThat(shard.write(again, List.of(change)).hasRefused()).isFalse();

        ParsedEntry other =
                EntryValidator.parse(
                        EncodedEntry.of(
                                EntryType.UPDATE_COLLECTION,
                                UpdateCollection.newBuilder()
                                        .setCollectionId(COLLECTION)
                                        .setDescription("")
                                        .build()));
        var known =
                new io.lynse.shard.membership.Fence(
                        new ShardGroupId(RunningShard.GROUP), new Epoch(1));
        for (int round = 0; round < 12; round++) {
            CompletableFuture<?>[] writes =
                    IntStream.range(0, 5_000)
                            .mapToObj(_ ->
                                    shard.member.write(
                                            known,
                                            other,
                                            RequestMemory.unbounded(),
                                            Deadline.after(Duration.ofMinutes(1))))
                            .toArray(CompletableFuture[]::new);
            CompletableFuture.allOf(writes).join();
        }
        assertThat(ErrorWire.error(shard.write(again, List.of(change)).getRefused()))
                .isInstanceOf(LynseError.OutcomeUnknown.class);
        assertThat(describe(1).getDescription()).isEmpty();
    }

    @Test
    void largeBatchIsChunkedInBothDirections() throws Exception {
        int rows = 40_000;
        int dimension = 128;
        shard.write(
                1,
                EntryType.CREATE_COLLECTION,
                CreateCollection.newBuilder()
                        .setCollectionId(8)
                        .setDatabase("docs")
                        .setCollection("wide")
                        .build());
        ByteBuffer data =
                ByteBuffer.allocate(rows * dimension * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        var random = new Random(20);
        while (data.hasRemaining()) data.putFloat(random.nextFloat());
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        new Vectors(rows, dimension, ElementType.FLOAT32, data.flip()),
                        Ids.range(0, rows),
                        FieldBlock.NONE,
                        places(rows));
        var entry = Wire.writeRows(new CollectionId(8), batch, 9, writeId());
        assertThat(entry.getSerializedSize()).isGreaterThan(20_000_000);
        assertThat(shard.write(1, EntryType.WRITE_ROWS, entry).hasRows()).isTrue();
        assertThat(shard.budget.usedBytes()).as("the budget is free again").isZero();

        RowsReply back = read(1, request -> request.setCollectionId(8).setHead(rows));
        assertThat(Wire.rows(back).vectors().data()).isEqualTo(data.rewind());

        int queries = 10_000;
        var request =
                BatchSearchRequest.newBuilder()
                        .setFence(readFence(1))
                        .setQueries(queries)
                        .setDimension(dimension)
                        .setVectors(
                                ByteString.copyFrom(
                                        data.slice(0, queries * dimension * Float.BYTES)))
                        .setOptions(SearchOptions.newBuilder().setCollectionId(8).setK(0))
                        .build();
        BatchSearchReply reply = batchSearch(request.toByteString());
        assertThat(reply.getResultsCount()).isEqualTo(queries);
        await().until(() -> shard.budget.usedBytes() == 0); // released just after the response
    }

    @Test
    void batchSearchPreservesQueryOrder() throws Exception {
        add(1, List.of(RowId.of(1), RowId.of(2)), new float[][] {{1, 0}, {0, 1}});
        BatchSearchReply reply = batch(1, new float[][] {{0, 5}, {5, 0}});
        assertThat(reply.getResultsList().stream().map(hits -> Wire.hits(hits).ids().get(0)))
                .containsExactly(RowId.of(2), RowId.of(1));
        assertThat(reply.getHoldsTextIds()).isFalse();
    }

    @Test
    void neverAppendsMalformedEntry() {
        long before = shard.engine.lastLsn().value();
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(new float[] {1, Float.NaN}),
                        Ids.of(1),
                        FieldBlock.NONE,
                        places(1));
        var rows = Wire.writeRows(new CollectionId(COLLECTION), batch, 9, writeId());
        assertInvalid("vectors", () -> shard.write(1, EntryType.WRITE_ROWS, rows));
        assertInvalid(
                "data",
                () ->
                        shard.write(
                                header(1, EntryType.WRITE_ROWS_VALUE, 1, 3),
                                List.of(ByteString.copyFrom(new byte[] {-1, -1, -1}))));
        assertInvalid("entry_type", () -> shard.write(header(1, 77, 1, 0), List.of()));
        assertInvalid(
                "entry_version",
                () -> shard.write(header(1, EntryType.WRITE_ROWS_VALUE, 2, 0), List.of()));
        assertInvalid(
                "data",
                () ->
                        shard.write(
                                header(1, EntryType.COMPACT_VALUE, 1, 5),
                                List.of(ByteString.copyFrom(new byte[4]))));
        assertInvalid(
                "data",
                () ->
                        shard.write(
                                header(1, EntryType.COMPACT_VALUE, 1, 3),
                                List.of(ByteString.copyFrom(new byte[4]))));
        assertInvalid("header", () -> shard.write(null, List.of(ByteString.copyFrom(new byte[4]))));
        assertInvalid("header", () -> shard.write(null, List.of()));
        assertInvalid(
                "fence",
                () -> shard.write(header(1, 1, 1, 0).toBuilder().clearFence().build(), List.of()));
        assertInvalid(
                "part",
                () ->
                        shard.write(out -> {
                            out.onNext(WriteChunk.getDefaultInstance());
                            out.onCompleted();
                        }));
        assertInvalid(
                "header",
                () ->
                        shard.write(out -> {
                            for (int i = 0; i < 2; i++) {
                                out.onNext(
                                        WriteChunk.newBuilder()
                                                .setHeader(header(1, EntryType.COMPACT_VALUE, 1, 0))
                                                .build());
                            }
                            out.onCompleted();
                        }));
        assertThat(shard.engine.lastLsn().value()).isEqualTo(before);
        await().until(() -> shard.budget.usedBytes() == 0); // released just after the response
    }

    @Test
    void invalidReadsAreClientErrors() {
        assertInvalid(
                "vector",
                () ->
                        shard.stub()
                                .search(
                                        search(1, 1, 0).toBuilder()
                                                .setVector(ByteString.copyFrom(new byte[7]))
                                                .build()));
        assertInvalid(
                "collection_id",
                () ->
                        shard.stub()
                                .search(
                                        search(1, 1, 0).toBuilder()
                                                .setOptions(SearchOptions.getDefaultInstance())
                                                .build()));
        assertInvalid("which", () -> read(1, request -> {}));
        assertInvalid("data", () -> batchSearch(ByteString.copyFrom(new byte[] {-1, -1, -1})));
        assertRejectedWith(
                LynseError.NotFound.class,
                () ->
                        shard.stub()
                                .describeCollection(
                                        DescribeCollectionRequest.newBuilder()
                                                .setFence(readFence(1))
                                                .setCollectionId(99)
                                                .build()));
        assertRejectedWith(
                LynseError.InvalidArgument.class,
                () ->
                        shard.stub()
                                .search(
                                        search(1, 1, 0).toBuilder()
                                                .setVector(Wire.vector(new float[3]))
                                                .build()));
    }

    @Test
    void rejectsOversizedWriteByItsHeader() throws IOException {
        shard.close();
        shard =
                new RunningShard(
                        directory,
                        ApiKeys.NONE,
                        null,
                        new GrpcSettings(true, 0, DataSize.ofKilobytes(64)),
                        DataSize.ofKilobytes(100));
        shard.promoteAfterRestart(2);
        assertRejected(
                () -> shard.write(header(2, EntryType.WRITE_ROWS_VALUE, 1, 70_000), List.of()),
                new LynseError.PayloadTooLarge(70_000, 65_536));
        assertRejectedWith(
                LynseError.PayloadTooLarge.class,
                () -> batchSearch(ByteString.copyFrom(new byte[70_000])));
        await().until(() -> shard.budget.usedBytes() == 0); // released just after the response
    }

    @Test
    void fullMemoryBudgetRejectsWritesUntilReleased() throws IOException {
        shard.close();
        shard =
                new RunningShard(
                        directory,
                        ApiKeys.NONE,
                        null,
                        new GrpcSettings(true, 0, DataSize.ofKilobytes(64)),
                        DataSize.ofKilobytes(100));
        shard.promoteAfterRestart(2);
        var slow = new RunningShard.Collector<WriteReply>();
        var held = shard.async().write(slow);
        held.onNext(
                WriteChunk.newBuilder()
                        .setHeader(header(2, EntryType.COMPACT_VALUE, 1, 60_000))
                        .build());
        await().until(() -> shard.budget.usedBytes() == 60_000);
        assertRejectedWith(
                LynseError.Overloaded.class,
                () -> shard.write(header(2, EntryType.COMPACT_VALUE, 1, 60_000), List.of()));
        held.onError(Status.CANCELLED.asException());
        await().until(() -> shard.budget.usedBytes() == 0);
        assertThat(add(2, List.of(RowId.of(1)), new float[][] {{1, 0}}).hasRows()).isTrue();
    }

    @Test
    void rejectsCallWithoutDeadline() {
        var withoutDeadline = ShardGrpc.newBlockingStub(shard.channel);
        assertInvalid("deadline", () -> withoutDeadline.search(search(1, 1, 0)));
        assertInvalid("deadline", () -> withoutDeadline.probe(ProbeRequest.getDefaultInstance()));
    }
}
