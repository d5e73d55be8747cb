package io.lynse.shard.grpc;

import static io.lynse.shard.grpc.RunningShard.join;
import static io.lynse.shard.grpc.RunningShard.readFence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.BatchSearchReply;
import io.lynse.wire.v1.BatchSearchRequest;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.CollectionState;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DescribeCollectionRequest;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ReadRowsRequest;
import io.lynse.wire.v1.RowsReply;
import io.lynse.wire.v1.SearchOptions;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.WriteReply;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Base class for tests of a shard with a real channel, engine and disk, promoted in epoch 1.
 * Collection 7 holds 2-dimensional vectors with FLAT-IP.
 */
abstract class PromotedShard {

    static final long COLLECTION = 7;

    @TempDir Path directory;

    RunningShard shard;

    @BeforeEach
    void start() throws IOException {
        shard = RunningShard.open(directory);
        assertThat(shard.promote(1).getCanLead()).isTrue();
        shard.write(
                1,
                EntryType.CREATE_DATABASE,
                CreateDatabase.newBuilder().setDatabase("docs").build());
        shard.write(
                1,
                EntryType.CREATE_COLLECTION,
                CreateCollection.newBuilder()
                        .setCollectionId(COLLECTION)
                        .setDatabase("docs")
                        .setCollection("articles")
                        .setDimension(2)
                        .build());
    }

    @AfterEach
    void stop() {
        shard.close();
    }

    void restart() throws IOException {
        shard.close();
        shard = RunningShard.open(directory);
    }

    WriteReply add(long epoch, List<RowId> ids, float[][] vectors) {
        return add(epoch, ids, vectors, ids.stream().map(_ -> Fields.EMPTY).toList());
    }

    WriteReply add(long epoch, List<RowId> ids, float[][] vectors, List<Fields> fields) {
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(vectors),
                        Ids.of(ids),
                        FieldBlock.of(List.copyOf(fields)),
                        places(ids.size()));
        return shard.write(
                epoch,
                EntryType.WRITE_ROWS,
                Wire.writeRows(new CollectionId(COLLECTION), batch, 77, writeId()));
    }

    static int[] places(int rows) {
        return IntStream.range(0, rows).toArray();
    }

    static SearchRequest search(long epoch, float... vector) {
        return SearchRequest.newBuilder()
                .setFence(readFence(epoch))
                .setOptions(
                        SearchOptions.newBuilder()
                                .setCollectionId(COLLECTION)
                                .setK(10)
                                .setWithFields(true))
                .setVector(Wire.vector(vector))
                .build();
    }

    BatchSearchReply batch(long epoch, float[][] queries) {
        return batchSearch(
                BatchSearchRequest.newBuilder()
                        .setFence(readFence(epoch))
                        .setOptions(SearchOptions.newBuilder().setCollectionId(COLLECTION).setK(10))
                        .setQueries(queries.length)
                        .setDimension(2)
                        .setVectors(ByteString.copyFrom(Vectors.of(queries).data()))
                        .build()
                        .toByteString());
    }

    BatchSearchReply batchSearch(ByteString request) {
        var reply = new RunningShard.Collector<Chunk>();
        var out = shard.async().batchSearch(reply);
        for (ByteString part : RunningShard.chunks(request)) {
            out.onNext(Chunk.newBuilder().setData(part).build());
        }
        out.onCompleted();
        try {
            return BatchSearchReply.parseFrom(join(reply.all().iterator()));
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
    }

    RowsReply read(long epoch, Consumer<ReadRowsRequest.Builder> selection) {
        var request =
                ReadRowsRequest.newBuilder().setFence(readFence(epoch)).setCollectionId(COLLECTION);
        selection.accept(request);
        try {
            return RowsReply.parseFrom(join(shard.stub().readRows(request.build())));
        } catch (InvalidProtocolBufferException malformed) {
            throw new AssertionError(malformed);
        }
    }

    static List<RowId> ids(RowsReply rows) {
        return Wire.ids(rows.getIds()).toList();
    }

    CollectionState describe(long epoch) {
        return shard.stub()
                .describeCollection(
                        DescribeCollectionRequest.newBuilder()
                                .setFence(readFence(epoch))
                                .setCollectionId(COLLECTION)
                                .setWithFieldNames(true)
                                .build());
    }

    static void assertRejected(ThrowingCallable call, LynseError error) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        thrown -> assertThat(GrpcErrors.fromGrpc(thrown)).contains(error));
    }

    static void assertRejectedWith(Class<? extends LynseError> type, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        thrown ->
                                assertThat(GrpcErrors.fromGrpc(thrown).orElseThrow())
                                        .isInstanceOf(type));
    }

    static void assertInvalid(String field, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        thrown -> {
                            assertThat(thrown.getStatus().getCode())
                                    .isEqualTo(Status.Code.INVALID_ARGUMENT);
                            assertThat(GrpcErrors.fromGrpc(thrown))
                                    .get()
                                    .isInstanceOfSatisfying(
                                            LynseError.InvalidArgument.class,
                                            invalid ->
                                                    assertThat(invalid.field()).isEqualTo(field));
                        });
    }

    static byte[] writeId() {
        byte[] id = new byte[16];
        ThreadLocalRandom.current().nextBytes(id);
        return id;
    }
}
