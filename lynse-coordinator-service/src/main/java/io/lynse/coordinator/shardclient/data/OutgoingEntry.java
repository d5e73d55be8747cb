package io.lynse.coordinator.shardclient.data;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.lynse.metadata.CollectionImage;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.copy.KeyContents;
import io.lynse.model.copy.UsedIds;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.request.RequestId;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowErasure;
import io.lynse.query.api.DeletionEntry;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.EntryWire;
import io.lynse.wire.ErasureWire;
import io.lynse.wire.IndexWire;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.RetentionWire;
import io.lynse.wire.RowChangeWire;
import io.lynse.wire.SavedObjectWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.Compact;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DefineCollection;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.DropDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ExpireBlocks;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.SetAccess;
import io.lynse.wire.v1.UpdateCollection;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;

/**
 * An encoded entry for a group's log. Every retry sends the same bytes, including the write id.
 * Vectors and fields are referenced, not copied.
 */
public final class OutgoingEntry {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final TypeReference<Map<String, Object>> OBJECT = new TypeReference<>() {};

    private final EntryType type;
    private final BulkMessage message;

    private OutgoingEntry(EntryType type, BulkMessage message) {
        this.type = type;
        this.message = message;
    }

    private OutgoingEntry(EntryType type, MessageLite message) {
        this(type, new BulkMessage(message));
    }

    public EntryType type() {
        return type;
    }

    public BulkMessage message() {
        return message;
    }

    /** Returns the encoded size. */
    public long bytes() {
        return message.size();
    }

    /** Returns the entry type, for logging. */
    public String name() {
        return type.name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the entry creates a database or a collection. */
    public boolean isCreate() {
        return type == EntryType.CREATE_DATABASE
                || type == EntryType.CREATE_COLLECTION
                || type == EntryType.CREATE_COLLECTION_V2
                || type == EntryType.DEFINE_COLLECTION
                || type == EntryType.DEFINE_COLLECTION_V2;
    }

    /** Returns whether the entry drops a database or a collection. */
    public boolean isDrop() {
        return type == EntryType.DROP_DATABASE || type == EntryType.DROP_COLLECTION;
    }

    /**
     * Creates an entry that writes rows.
     *
     * @param rows positions in the batch, ascending
     * @param stampClock the clock value of the whole request, which is the same in every group
     */
    public static OutgoingEntry writeRows(
            CollectionId collection,
            RowBatch batch,
            int[] rows,
            long stampClock,
            RequestId request) {
        return new OutgoingEntry(
                EntryType.WRITE_ROWS, Wire.rowsEntry(collection, batch, rows, stampClock, request));
    }

    /**
     * Creates an entry that replaces or updates rows.
     *
     * @param stampClock as for {@link #writeRows}
     */
    public static OutgoingEntry changeRows(
            CollectionId collection, RowChange change, long stampClock, RequestId request) {
        return new OutgoingEntry(
                RowChangeWire.type(change),
                RowChangeWire.entry(collection, change, stampClock, request));
    }

    public static OutgoingEntry markRows(
            CollectionId collection, Ids ids, boolean deleted, RequestId request) {
        return new OutgoingEntry(
                EntryType.MARK_ROWS, Wire.markRows(collection, ids, deleted, request));
    }

    /** Creates an entry that attaches sparse vectors. */
    public static OutgoingEntry attachSparse(
            CollectionId collection, AttachmentBatch.Sparse batch, RequestId request) {
        return new OutgoingEntry(
                EntryType.ATTACH_VECTORS, EntryWire.attachSparse(collection, batch, request));
    }

    /**
     * Creates an entry that attaches named vectors. The caller must have checked the batch against
     * the field's definition.
     *
     * @param stored the element type of the field
     */
    public static OutgoingEntry attachNamed(
            CollectionId collection,
            AttachmentBatch.Named batch,
            ElementType stored,
            RequestId request) {
        return new OutgoingEntry(
                EntryType.ATTACH_VECTORS,
                EntryWire.attachNamed(collection, batch, stored, request));
    }

    /** Creates an entry that deletes those of the given rows that match the filter. */
    public static OutgoingEntry deleteMatching(
            CollectionId collection, Ids ids, Condition where, RequestId request) {
        return new OutgoingEntry(
                EntryWire.deleteMatchingType(where),
                EntryWire.deleteMatching(collection, ids, where, request));
    }

    /**
     * Creates an entry that defines a named vector field.
     *
     * @param replaceIndex whether an existing field that differs only in its index gets this index
     */
    public static OutgoingEntry defineVectorField(
            CollectionId collection, VectorField field, boolean replaceIndex, RequestId request) {
        return new OutgoingEntry(
                EntryWire.defineVectorFieldType(field),
                EntryWire.defineVectorField(collection, field, replaceIndex, request));
    }

    public static OutgoingEntry writeBlob(
            CollectionId collection, String key, ByteBuffer content, RequestId request) {
        return new OutgoingEntry(
                EntryType.WRITE_BLOB, EntryWire.writeBlob(collection, key, content, request));
    }

    public static OutgoingEntry changeSavedObject(SavedObjectChange change) {
        return new OutgoingEntry(EntryType.CHANGE_SAVED_OBJECT, SavedObjectWire.message(change));
    }

    public static OutgoingEntry deleteBlob(CollectionId collection, String key, RequestId request) {
        return new OutgoingEntry(
                EntryType.DELETE_BLOB, EntryWire.deleteBlob(collection, key, request));
    }

    /**
     * Creates an entry that claims an idempotency key.
     *
     * @param ids the generated ids of the request's rows, or null if the request supplies its own
     */
    public static OutgoingEntry claimKey(RequestId claim, Ids.@Nullable Range ids) {
        return new OutgoingEntry(EntryType.CLAIM_KEY, Wire.claimKey(claim, ids));
    }

    /**
     * Creates a compaction entry.
     *
     * @param writeId 16 bytes; a retry returns the row count of the first attempt
     */
    public static OutgoingEntry compact(CollectionId collection, byte[] writeId) {
        var compact =
                Compact.newBuilder()
                        .setCollectionId(collection.value())
                        .setWriteId(ByteString.copyFrom(writeId));
        return new OutgoingEntry(EntryType.COMPACT, compact.build());
    }

    /** Creates the entry that stores one part of an ingest request. */
    public static OutgoingEntry appendEvents(EntryType type, BulkMessage message) {
        return new OutgoingEntry(type, message);
    }

    /** Creates an entry that drops the blocks whose newest event arrived before the given time. */
    public static OutgoingEntry expireBlocks(long arrivedBeforeMillis) {
        return new OutgoingEntry(
                EntryType.EXPIRE_BLOCKS,
                ExpireBlocks.newBuilder().setArrivedBeforeMillis(arrivedBeforeMillis).build());
    }

    public static OutgoingEntry applyRetention(BlockExpiry expiry) {
        return new OutgoingEntry(EntryType.APPLY_RETENTION, RetentionWire.message(expiry));
    }

    public static OutgoingEntry dropStream(String stream) {
        return new OutgoingEntry(EntryType.DROP_STREAM, RetentionWire.dropStream(stream));
    }

    public static OutgoingEntry deleteEvents(DeletionEntry entry) {
        return new OutgoingEntry(EntryType.DELETE_EVENTS, entry.message());
    }

    public static OutgoingEntry createDatabase(String database) {
        return new OutgoingEntry(
                EntryType.CREATE_DATABASE,
                CreateDatabase.newBuilder().setDatabase(database).build());
    }

    /**
     * Creates an entry that drops a database.
     *
     * @param idLimit only collections with a lower id are dropped, so a delayed entry cannot affect
     *     newer ones
     */
    public static OutgoingEntry dropDatabase(String database, long idLimit) {
        return new OutgoingEntry(
                EntryType.DROP_DATABASE,
                DropDatabase.newBuilder()
                        .setDatabase(database)
                        .setCollectionsBelow(idLimit)
                        .build());
    }

    /** Creates an entry that creates the collection with its current settings. */
    public static OutgoingEntry create(CollectionImage collection) {
        if (collection.name().isHidden()) {
            // A group stores a hidden collection as another generation of the visible name.
            return new OutgoingEntry(
                    EntryType.SET_ACCESS,
                    accessMessage(collection.id(), CollectionAccess.INITIAL)
                            .setCreate(createMessage(collection))
                            .build());
        }
        return new OutgoingEntry(
                EntryWire.createCollectionType(collection.name()), createMessage(collection));
    }

    /**
     * Like {@link #create}, and includes the named vector fields. The collection must have an index
     * mode, and the group needs {@link VectorField#formatLevel(java.util.List)}.
     */
    public static OutgoingEntry createWithFields(CollectionImage collection) {
        // A load defines its fields with separate entries.
        if (collection.name().isHidden()) return create(collection);
        var out = DefineCollection.newBuilder().setCollection(createMessage(collection));
        collection
                .vectorFields()
                .forEach(field -> out.addVectorFields(EntryWire.vectorField(field)));
        return new OutgoingEntry(
                EntryWire.defineCollectionType(collection.name(), collection.vectorFields()),
                out.build());
    }

    private static CreateCollection createMessage(CollectionImage collection) {
        var out =
                CreateCollection.newBuilder()
                        .setCollectionId(collection.id().value())
                        .setDatabase(collection.name().database())
                        .setCollection(collection.name().collection())
                        .setDimension(collection.dimension())
                        .setElementType(Wire.elementType(collection.elementType()));
        String description = collection.description();
        if (description != null) out.setDescription(description);
        IndexMode mode = collection.indexMode();
        if (mode != null) {
            out.setIndexMode(mode.text())
                    .setIndexParameters(IndexWire.message(indexParameters(collection, mode)));
        }
        return out.build();
    }

    /** Creates an entry that starts an erasure. It is idempotent, and needs format level 13. */
    public static OutgoingEntry eraseRows(RowErasure erasure) {
        return new OutgoingEntry(EntryType.ERASE_ROWS, ErasureWire.message(erasure));
    }

    /** Creates an entry that removes vectors from a generation. It needs format level 12. */
    public static OutgoingEntry removeVectors(CollectionId generation, RemovedVectors removed) {
        return new OutgoingEntry(
                EntryType.REMOVE_VECTORS, DefinitionWire.message(generation, removed.removal()));
    }

    /** Creates an entry that sets the access of a generation. It needs format level 9. */
    public static OutgoingEntry setAccess(CollectionId generation, CollectionAccess access) {
        return new OutgoingEntry(EntryType.SET_ACCESS, accessMessage(generation, access).build());
    }

    /**
     * Like {@link #setAccess}, and creates a missing generation of the collection. It then has
     * neither an index nor vector fields.
     */
    public static OutgoingEntry createGeneration(
            CollectionId generation, CollectionImage collection, CollectionAccess access) {
        var create =
                createMessage(collection).toBuilder()
                        .clearCollectionId()
                        .clearIndexMode()
                        .clearIndexParameters();
        return new OutgoingEntry(
                EntryType.SET_ACCESS, accessMessage(generation, access).setCreate(create).build());
    }

    private static SetAccess.Builder accessMessage(
            CollectionId generation, CollectionAccess access) {
        return SetAccess.newBuilder()
                .setCollectionId(generation.value())
                .setAccess(ReshardWire.message(access));
    }

    /**
     * Creates an entry that stores exported rows or blobs in another generation.
     *
     * @param version see {@link CollectionAccess#acceptsCopies}
     */
    public static OutgoingEntry copy(
            CollectionId generation,
            long version,
            KeyKind kind,
            KeyContents contents,
            UsedIds used,
            RequestId request) {
        return new OutgoingEntry(
                ReshardWire.copyType(kind),
                ReshardWire.copyEntry(generation, version, contents, used, request));
    }

    public static OutgoingEntry drop(CollectionId collection) {
        return new OutgoingEntry(
                EntryType.DROP_COLLECTION,
                DropCollection.newBuilder().setCollectionId(collection.value()).build());
    }

    public static OutgoingEntry setDescription(CollectionId collection, String description) {
        return new OutgoingEntry(
                EntryType.UPDATE_COLLECTION,
                UpdateCollection.newBuilder()
                        .setCollectionId(collection.value())
                        .setDescription(description)
                        .build());
    }

    /**
     * Creates an entry that sets or removes the index as in the image. It applies even to an empty
     * group, because the coordinator has checked that the collection has rows.
     */
    public static OutgoingEntry setIndex(CollectionImage collection) {
        return setIndex(collection.id(), collection);
    }

    /** Like {@link #setIndex(CollectionImage)}, for any generation of the collection. */
    public static OutgoingEntry setIndex(CollectionId generation, CollectionImage collection) {
        var setting = IndexSetting.newBuilder().setEvenIfEmpty(true);
        IndexMode mode = collection.indexMode();
        if (mode != null) {
            setting.setMode(mode.text())
                    .setParameters(IndexWire.message(indexParameters(collection, mode)));
        }
        return new OutgoingEntry(
                EntryType.UPDATE_COLLECTION,
                UpdateCollection.newBuilder()
                        .setCollectionId(generation.value())
                        .setIndex(setting)
                        .build());
    }

    /**
     * Parses the collection's index parameters. The image stores them as JSON that has already been
     * validated.
     */
    public static IndexParameters indexParameters(CollectionImage collection, IndexMode mode) {
        String json = collection.indexParameters();
        return IndexParameters.of(mode, json.isEmpty() ? Map.of() : JSON.readValue(json, OBJECT));
    }
}
