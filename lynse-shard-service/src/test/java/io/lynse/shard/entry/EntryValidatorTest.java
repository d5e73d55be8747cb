package io.lynse.shard.entry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.LogEvent;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.ClaimKey;
import io.lynse.wire.v1.Compact;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DeleteMatching;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.DropDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ExpireBlocks;
import io.lynse.wire.v1.IdRange;
import io.lynse.wire.v1.IndexParameters;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.MarkRows;
import io.lynse.wire.v1.OrderStamps;
import io.lynse.wire.v1.RowId;
import io.lynse.wire.v1.StreamBatch;
import io.lynse.wire.v1.UpdateCollection;
import io.lynse.wire.v1.WriteBlob;
import io.lynse.wire.v1.WriteRows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.nio.ByteBuffer;
import java.util.List;

class EntryValidatorTest {

    static final ByteString WRITE_ID = ByteString.copyFromUtf8("one sixteen byte");

    static final List<Arguments> VALID =
            List.of(
                    arguments(
                            "a delete by filter",
                            entry(EntryType.DELETE_MATCHING, deleteWhere("n > 1").build())),
                    arguments("a blob", entry(EntryType.WRITE_BLOB, blob().build())),
                    arguments("log events", entry(EntryType.APPEND_EVENTS, events("main").build())),
                    arguments(
                            "an expiry",
                            entry(EntryType.EXPIRE_BLOCKS, ExpireBlocks.getDefaultInstance())),
                    arguments("rows", EncodedEntry.of(EntryType.WRITE_ROWS, rows().build())),
                    arguments(
                            "rows that get their ids at apply",
                            EncodedEntry.of(EntryType.WRITE_ROWS, rows().clearIds().build())),
                    arguments(
                            "tombstones",
                            EncodedEntry.of(
                                    EntryType.MARK_ROWS,
                                    MarkRows.newBuilder()
                                            .setCollectionId(1)
                                            .setWriteId(WRITE_ID)
                                            .build())),
                    arguments(
                            "a claim",
                            EncodedEntry.of(
                                    EntryType.CLAIM_KEY,
                                    ClaimKey.newBuilder().setWriteId(WRITE_ID).build())),
                    arguments(
                            "a database",
                            EncodedEntry.of(
                                    EntryType.CREATE_DATABASE,
                                    CreateDatabase.newBuilder().setDatabase("docs").build())),
                    arguments(
                            "a collection",
                            EncodedEntry.of(EntryType.CREATE_COLLECTION, collection().build())),
                    arguments(
                            "an index",
                            EncodedEntry.of(EntryType.UPDATE_COLLECTION, index("HNSW-L2"))),
                    arguments(
                            "a compaction",
                            EncodedEntry.of(
                                    EntryType.COMPACT,
                                    Compact.newBuilder().setCollectionId(1).build())));

    @ParameterizedTest(name = "{0}")
    @FieldSource("VALID")
    void acceptsValidEntry(String what, EncodedEntry entry) {
        assertThatCode(() -> EntryValidator.requireReplicable(EntryValidator.parse(entry)))
                .doesNotThrowAnyException();
        assertThat(entry.payload().position()).as("the payload is not consumed").isZero();
    }

    static final List<Arguments> INVALID =
            List.of(
                    arguments(
                            "a delete by filter without a write id",
                            entry(
                                    EntryType.DELETE_MATCHING,
                                    deleteWhere("n > 1").clearWriteId().build()),
                            "write_id",
                            "16 bytes"),
                    arguments(
                            "a blob without a write id",
                            entry(EntryType.WRITE_BLOB, blob().clearWriteId().build()),
                            "write_id",
                            "16 bytes"),
                    arguments(
                            "a blob without a key",
                            entry(EntryType.WRITE_BLOB, blob().clearKey().build()),
                            "key",
                            "empty"),
                    arguments(
                            "log events without a write id",
                            entry(EntryType.APPEND_EVENTS, events("main").clearWriteId().build()),
                            "write_id",
                            "16 bytes"),
                    arguments(
                            "a stream name that is a path",
                            entry(EntryType.APPEND_EVENTS, events("../main").build()),
                            "stream",
                            "stream name"),
                    arguments(
                            "vector data that is one byte short",
                            write(rows().setVectors(ByteString.copyFrom(new byte[15]))),
                            "data",
                            "Expected 16 bytes, got 15"),
                    arguments(
                            "NaN",
                            write(rows().setVectors(Wire.vector(new float[] {1, 2, 3, Float.NaN}))),
                            "vectors",
                            "vector 1"),
                    arguments(
                            "infinity",
                            write(
                                    rows().setVectors(
                                                    Wire.vector(
                                                            new float[] {
                                                                Float.NEGATIVE_INFINITY, 2, 3, 4
                                                            }))),
                            "vectors",
                            "vector 0"),
                    arguments(
                            "no rows",
                            write(
                                    rows().setCount(0)
                                            .setVectors(ByteString.EMPTY)
                                            .setIds(ids(5, 0))),
                            "vectors",
                            "cannot be empty"),
                    arguments(
                            "no components",
                            write(rows().setDimension(0).setVectors(ByteString.EMPTY)),
                            "data",
                            "dimension"),
                    arguments("too few ids", write(rows().setIds(ids(5, 1))), "data", "ids length"),
                    arguments(
                            "a negative id",
                            write(
                                    rows().setIds(
                                                    io.lynse.wire.v1.Ids.newBuilder()
                                                            .addInts(1)
                                                            .addInts(-1))),
                            "data",
                            "negative"),
                    arguments(
                            "an empty id",
                            write(
                                    rows().setIds(
                                                    io.lynse.wire.v1.Ids.newBuilder()
                                                            .addMixed(RowId.getDefaultInstance())
                                                            .addMixed(RowId.getDefaultInstance()))),
                            "data",
                            "empty"),
                    arguments(
                            "truncated fields",
                            write(rows().setFields(ByteString.copyFrom(new byte[] {0}))),
                            "data",
                            "1 bytes cannot hold 2 records"),
                    arguments(
                            "trailing field bytes",
                            write(rows().setFields(ByteString.copyFrom(new byte[] {0, 0, 0}))),
                            "data",
                            "left over"),
                    arguments(
                            "an invalid presence byte",
                            write(rows().setFields(ByteString.copyFrom(new byte[] {2, 0}))),
                            "data",
                            "presence"),
                    arguments("no clock", write(rows().clearStamps()), "stamps", "clock"),
                    arguments("no write id", write(rows().clearWriteId()), "write_id", "16 bytes"),
                    arguments(
                            "an all-zero write id",
                            write(rows().setWriteId(ByteString.copyFrom(new byte[16]))),
                            "write_id",
                            "zeros"),
                    arguments(
                            "tombstones without a write id",
                            entry(
                                    EntryType.MARK_ROWS,
                                    MarkRows.newBuilder().setCollectionId(1).build()),
                            "write_id",
                            "16 bytes"),
                    arguments(
                            "a claim without a write id",
                            entry(EntryType.CLAIM_KEY, ClaimKey.getDefaultInstance()),
                            "write_id",
                            "16 bytes"),
                    arguments(
                            "a drop with an invalid database name",
                            entry(
                                    EntryType.DROP_DATABASE,
                                    DropDatabase.newBuilder().setDatabase("../x").build()),
                            "database_name",
                            "relative path"),
                    arguments(
                            "an upsert without ids",
                            write(rows().setKind(io.lynse.wire.v1.WriteKind.UPSERT).clearIds()),
                            "ids",
                            "requires ids"),
                    arguments(
                            "an unknown write kind", write(rows().setKindValue(9)), "data", "kind"),
                    arguments(
                            "no collection",
                            write(rows().setCollectionId(0)),
                            "data",
                            "collection id"),
                    arguments(
                            "a malformed message",
                            new EncodedEntry(
                                    EntryType.WRITE_ROWS_VALUE,
                                    1,
                                    ByteBuffer.wrap(new byte[] {(byte) 0xFF, 1, 2})),
                            "data",
                            "malformed"),
                    arguments(
                            "a name with path traversal",
                            entry(
                                    EntryType.CREATE_DATABASE,
                                    CreateDatabase.newBuilder().setDatabase("../x").build()),
                            "database_name",
                            "relative path"),
                    arguments(
                            "a collection without an id",
                            entry(
                                    EntryType.CREATE_COLLECTION,
                                    collection().setCollectionId(0).build()),
                            "collection_id",
                            "collection id"),
                    arguments(
                            "an out-of-range index parameter",
                            entry(
                                    EntryType.UPDATE_COLLECTION,
                                    UpdateCollection.newBuilder()
                                            .setCollectionId(1)
                                            .setIndex(
                                                    IndexSetting.newBuilder()
                                                            .setMode("HNSW-L2")
                                                            .setParameters(
                                                                    IndexParameters.newBuilder()
                                                                            .setM(0)))
                                            .build()),
                            "params.m",
                            "m must be"),
                    arguments(
                            "an unknown index mode",
                            entry(EntryType.UPDATE_COLLECTION, index("TREE-L2")),
                            "index_mode",
                            "TREE-L2"),
                    arguments(
                            "a drop without a collection id",
                            entry(EntryType.DROP_COLLECTION, DropCollection.getDefaultInstance()),
                            "data",
                            "collection id"),
                    arguments(
                            "an unknown type",
                            new EncodedEntry(99, 1, ByteBuffer.allocate(0)),
                            "entry_type",
                            "99"),
                    arguments(
                            "no type",
                            new EncodedEntry(0, 1, ByteBuffer.allocate(0)),
                            "entry_type",
                            "type"),
                    arguments(
                            "an unknown version",
                            new EncodedEntry(EntryType.WRITE_ROWS_VALUE, 2, ByteBuffer.allocate(0)),
                            "entry_version",
                            "version 2"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("INVALID")
    void rejectsInvalidEntry(String what, EncodedEntry entry, String field, String reason) {
        assertThatThrownBy(() -> EntryValidator.requireReplicable(EntryValidator.parse(entry)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown -> {
                            var error = (LynseError.InvalidArgument) thrown.error();
                            assertThat(error.field()).isEqualTo(field);
                            assertThat(error.reason()).contains(reason);
                        });
    }

    @Test
    void acceptsACollectionWithoutAnIdOnAStandaloneNode() {
        EncodedEntry entry =
                entry(EntryType.CREATE_COLLECTION, collection().setCollectionId(0).build());

        assertThat(EntryValidator.parse(entry).type()).isEqualTo(EntryType.CREATE_COLLECTION_VALUE);
    }

    @Test
    void largeEntriesStayOffTheHeap() {
        var vectors =
                new Vectors(
                        1,
                        1_100_000,
                        io.lynse.model.row.ElementType.FLOAT32,
                        ByteBuffer.allocate(4_400_000));
        var batch = new RowBatch(WriteKind.ADD, vectors, Ids.of(1), FieldBlock.NONE, new int[] {0});
        try (var memory = new RequestMemory(MemoryBudget.unlimited(), MemoryBudget.unlimited())) {
            EncodedEntry entry =
                    EncodedEntry.of(
                            EntryType.WRITE_ROWS,
                            Wire.rowsEntry(
                                    new CollectionId(1),
                                    batch,
                                    1L,
                                    new RequestId(WRITE_ID.toByteArray(), 0)),
                            memory);
            assertThat(entry.payload().isDirect()).isTrue();
            EntryValidator.parse(entry);
        }
    }

    private static AppendEvents.Builder events(String stream) {
        byte[] batch = new EventBatchWriter().add(new LogEvent().reset("a line")).toBytes();
        return AppendEvents.newBuilder()
                .setWriteId(WRITE_ID)
                .setBlockBytesMax(1)
                .addStreams(
                        StreamBatch.newBuilder()
                                .setStream(stream)
                                .setEvents(ByteString.copyFrom(batch)));
    }

    private static DeleteMatching.Builder deleteWhere(String filter) {
        return DeleteMatching.newBuilder()
                .setCollectionId(1)
                .setIds(ids(5, 2))
                .setWhere(filter)
                .setWriteId(WRITE_ID);
    }

    private static WriteBlob.Builder blob() {
        return WriteBlob.newBuilder().setCollectionId(1).setKey("a").setWriteId(WRITE_ID);
    }

    private static WriteRows.Builder rows() {
        return WriteRows.newBuilder()
                .setCollectionId(1)
                .setCount(2)
                .setDimension(2)
                .setVectors(Wire.vector(new float[] {1, 2, 3, 4}))
                .setIds(ids(5, 2))
                .setStamps(OrderStamps.newBuilder().setClock(1))
                .setWriteId(WRITE_ID);
    }

    private static io.lynse.wire.v1.Ids ids(long start, int count) {
        return io.lynse.wire.v1.Ids.newBuilder()
                .setRange(IdRange.newBuilder().setStart(start).setCount(count))
                .build();
    }

    private static CreateCollection.Builder collection() {
        return CreateCollection.newBuilder()
                .setCollectionId(1)
                .setDatabase("docs")
                .setCollection("articles")
                .setIndexMode("FLAT-COS");
    }

    private static UpdateCollection index(String mode) {
        return UpdateCollection.newBuilder()
                .setCollectionId(1)
                .setIndex(IndexSetting.newBuilder().setMode(mode))
                .build();
    }

    private static EncodedEntry write(WriteRows.Builder rows) {
        return entry(EntryType.WRITE_ROWS, rows.build());
    }

    private static EncodedEntry entry(EntryType type, MessageLite message) {
        return EncodedEntry.of(type, message);
    }
}
