package io.lynse.engine.crash;

import com.google.protobuf.MessageLite;

import io.lynse.engine.AttachmentChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.Compact;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.MarkRows;
import io.lynse.wire.v1.UpdateCollection;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/** One workload operation, which becomes one log entry. */
sealed interface Op {

    String DATABASE = "db";

    EntryType type();

    MessageLite message(long lsn);

    record CreateDb() implements Op {
        @Override
        public EntryType type() {
            return EntryType.CREATE_DATABASE;
        }

        @Override
        public MessageLite message(long lsn) {
            return CreateDatabase.newBuilder().setDatabase(DATABASE).build();
        }
    }

    /**
     * @param dimension the dimension, or 0 to let the first insert set it
     */
    record Create(CollectionId id, int dimension, ElementType elements) implements Op {

        String name() {
            return "c" + id;
        }

        @Override
        public EntryType type() {
            return EntryType.CREATE_COLLECTION;
        }

        @Override
        public MessageLite message(long lsn) {
            return CreateCollection.newBuilder()
                    .setCollectionId(id.value())
                    .setDatabase(DATABASE)
                    .setCollection(name())
                    .setDimension(dimension)
                    .setElementType(Wire.elementType(elements))
                    .build();
        }
    }

    record Drop(CollectionId id) implements Op {
        @Override
        public EntryType type() {
            return EntryType.DROP_COLLECTION;
        }

        @Override
        public MessageLite message(long lsn) {
            return DropCollection.newBuilder().setCollectionId(id.value()).build();
        }
    }

    record Describe(CollectionId id, String description) implements Op {
        @Override
        public EntryType type() {
            return EntryType.UPDATE_COLLECTION;
        }

        @Override
        public MessageLite message(long lsn) {
            return UpdateCollection.newBuilder()
                    .setCollectionId(id.value())
                    .setDescription(description)
                    .build();
        }
    }

    /**
     * @param ids the row ids, or null to generate them
     * @param fields one element per row, or empty if no row has fields
     */
    record Write(
            CollectionId id,
            WriteKind kind,
            @Nullable List<RowId> ids,
            float[][] vectors,
            List<@Nullable Fields> fields,
            long clock)
            implements Op {

        private static final int FRAME_BYTES = 1 << 20;

        /** Returns whether the entry spans several log frames. */
        boolean isLarge() {
            return (long) vectors.length * vectors[0].length * Float.BYTES > FRAME_BYTES;
        }

        @Override
        public EntryType type() {
            return EntryType.WRITE_ROWS;
        }

        @Override
        public MessageLite message(long lsn) {
            var batch =
                    new RowBatch(
                            kind,
                            Vectors.of(vectors),
                            ids == null ? null : Ids.of(ids),
                            fields.isEmpty() ? FieldBlock.NONE : FieldBlock.of(fields));
            return Wire.writeRows(id, batch, clock, writeId(clock, lsn));
        }
    }

    record SetTombstones(CollectionId id, List<RowId> ids, boolean deleted) implements Op {
        @Override
        public EntryType type() {
            return EntryType.MARK_ROWS;
        }

        @Override
        public MessageLite message(long lsn) {
            return MarkRows.newBuilder()
                    .setCollectionId(id.value())
                    .setIds(Wire.ids(Ids.of(ids)))
                    .setDeleted(deleted)
                    .build();
        }
    }

    record Attachment(CollectionId id, AttachmentChange change) implements Op {
        @Override
        public EntryType type() {
            return change.type();
        }

        @Override
        public MessageLite message(long lsn) {
            return change.message(id, new RequestId(writeId(0, lsn), 0));
        }
    }

    record Purge(CollectionId id) implements Op {
        @Override
        public EntryType type() {
            return EntryType.COMPACT;
        }

        @Override
        public MessageLite message(long lsn) {
            return Compact.newBuilder().setCollectionId(id.value()).build();
        }
    }

    /** Builds an HNSW index for L2. */
    record Index(CollectionId id) implements Op {
        @Override
        public EntryType type() {
            return EntryType.UPDATE_COLLECTION;
        }

        @Override
        public MessageLite message(long lsn) {
            return UpdateCollection.newBuilder()
                    .setCollectionId(id.value())
                    .setIndex(IndexSetting.newBuilder().setMode("HNSW-L2"))
                    .build();
        }
    }

    private static byte[] writeId(long clock, long lsn) {
        return ByteBuffer.allocate(16).putLong(clock).putLong(lsn).array();
    }
}
