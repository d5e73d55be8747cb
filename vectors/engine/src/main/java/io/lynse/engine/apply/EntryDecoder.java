package io.lynse.engine.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.change.RowChangeRules;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.Names;
import io.lynse.model.field.FieldFormatException;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowBatch;
import io.lynse.model.version.FormatLevel;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.wire.AliasWire;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.ErasureWire;
import io.lynse.wire.IndexWire;
import io.lynse.wire.RowChangeWire;
import io.lynse.wire.SavedObjectWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.ChangeAliases;
import io.lynse.wire.v1.ChangeProperties;
import io.lynse.wire.v1.ClaimKey;
import io.lynse.wire.v1.Compact;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DefineCollection;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.DropDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.EraseRows;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.MarkRows;
import io.lynse.wire.v1.SumRows;
import io.lynse.wire.v1.UpdateCollection;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Decodes log payloads into {@link DecodedEntry} values. Large values remain views of the input
 * buffer. Stateless.
 */
public final class EntryDecoder {

    /** The current format version of all entry types. */
    public static final int VERSION = 1;

    private EntryDecoder() {}

    /**
     * Decodes a payload for submission. A malformed payload gives a {@link
     * VectorOperation.Malformed}.
     */
    public static ParsedEntry parse(int type, int version, ByteBuffer payload) {
        return new ParsedEntry(type, version, payload, decode(type, version, payload));
    }

    /**
     * Returns whether the type or version is unknown, which means that a newer version of Lynse
     * wrote the entry.
     */
    public static boolean isUnknown(int type, int version) {
        EntryType known = EntryType.forNumber(type);
        return known == null
                || known == EntryType.ENTRY_TYPE_UNSPECIFIED
                || known == EntryType.APPEND_EVENTS
                || known == EntryType.DELETE_EVENTS
                || known == EntryType.REPLACE_REMOTE_BLOCK
                || known == EntryType.APPEND_EVENTS_WITH_IDS
                || known == EntryType.APPEND_DISTINCT_EVENTS
                || known == EntryType.APPEND_EVENTS_WITH_LIMIT
                || known == EntryType.APPEND_EVENTS_WITH_LABEL_SETS
                || known == EntryType.APPEND_EVENTS_WITH_ID_WINDOW
                || known == EntryType.EXPIRE_BLOCKS
                || known == EntryType.DROP_STREAM
                || known == EntryType.APPLY_RETENTION
                || known == EntryType.RECORD_REMOTE_BLOCK
                || known == EntryType.SEAL_BLOCKS
                || version != VERSION;
    }

    public static DecodedEntry decode(int type, int version, ByteBuffer payload) {
        EntryType known = EntryType.forNumber(type);
        if (known == null || known == EntryType.ENTRY_TYPE_UNSPECIFIED) {
            return malformed("unknown entry type " + type);
        }
        if (version != VERSION) {
            return malformed("unknown version " + version + " of entry type " + known);
        }
        try {
            return decode(known, payload);
        } catch (LynseException rejected) {
            return DecodedEntry.anonymous(new VectorOperation.Malformed(rejected.error()));
        } catch (IOException | IllegalArgumentException | FieldFormatException parseFailure) {
            return malformed("malformed " + known + ": " + IoErrors.describe(parseFailure));
        }
    }

    private static DecodedEntry decode(EntryType type, ByteBuffer payload) throws IOException {
        return switch (type) {
            case CREATE_DATABASE -> {
                var create = parse(CreateDatabase.parser(), payload);
                yield withWriteId(
                        new VectorOperation.CreateDatabase(Names.database(create.getDatabase())),
                        create.getWriteId());
            }
            case DROP_DATABASE -> {
                var drop = parse(DropDatabase.parser(), payload);
                yield withWriteId(
                        new VectorOperation.DropDatabase(
                                drop.getDatabase(),
                                drop.getCollectionsBelow() == 0
                                        ? Long.MAX_VALUE
                                        : drop.getCollectionsBelow()),
                        drop.getWriteId());
            }
            case CREATE_COLLECTION, CREATE_COLLECTION_V2, CREATE_HIDDEN_COLLECTION -> {
                var create = parse(CreateCollection.parser(), payload);
                yield withWriteId(createCollection(create), create.getWriteId());
            }
            case DROP_COLLECTION -> {
                var drop = parse(DropCollection.parser(), payload);
                yield withWriteId(
                        new VectorOperation.DropCollection(visibleId(drop.getCollectionId())),
                        drop.getWriteId());
            }
            case DEFINE_COLLECTION, DEFINE_COLLECTION_V2, DEFINE_HIDDEN_COLLECTION -> {
                var define = parse(DefineCollection.parser(), payload);
                CollectionDefinition definition = DefinitionWire.definition(define);
                yield DecodedEntry.anonymous(
                        new VectorOperation.DefineCollection(
                                createCollection(define.getCollection()),
                                definition.vectorFields(),
                                CollectionProperties.of(definition.properties())));
            }
            case CHANGE_PROPERTIES -> {
                var change = parse(ChangeProperties.parser(), payload);
                yield DecodedEntry.anonymous(
                        new VectorOperation.ChangeProperties(
                                visibleId(change.getCollectionId()),
                                DefinitionWire.change(change)));
            }
            case CHANGE_ALIASES, CHANGE_ALIASES_V2 ->
                    DecodedEntry.anonymous(
                            new VectorOperation.ChangeAliases(
                                    AliasWire.change(parse(ChangeAliases.parser(), payload))));
            case UPDATE_COLLECTION -> {
                var update = parse(UpdateCollection.parser(), payload);
                yield withWriteId(updateCollection(update), update.getWriteId());
            }
            case WRITE_ROWS -> {
                Wire.RowsEntry rows = Wire.rowsEntry(payload);
                yield new DecodedEntry(
                        writeRows(rows),
                        WriteId.of(rows.head().getWriteId()),
                        rows.head().getRequestDigest());
            }
            case MARK_ROWS -> {
                var rows = parse(MarkRows.parser(), payload);
                yield new DecodedEntry(
                        new VectorOperation.MarkRows(
                                visibleId(rows.getCollectionId()),
                                Wire.ids(rows.getIds()),
                                rows.getDeleted()),
                        WriteId.of(rows.getWriteId()),
                        rows.getRequestDigest());
            }
            case COMPACT -> {
                var compact = parse(Compact.parser(), payload);
                yield withWriteId(
                        new VectorOperation.Compact(visibleId(compact.getCollectionId())),
                        compact.getWriteId());
            }
            case CLAIM_KEY -> {
                var claim = parse(ClaimKey.parser(), payload);
                yield new DecodedEntry(
                        new VectorOperation.ClaimKey(
                                claim.hasIds() ? Wire.range(claim.getIds()) : null),
                        WriteId.of(claim.getWriteId()),
                        claim.getRequestDigest());
            }
            case SUM_ROWS -> {
                parse(SumRows.parser(), payload);
                yield DecodedEntry.anonymous(new VectorOperation.ComputeChecksum());
            }
            case ATTACH_VECTORS -> AttachmentEntries.attachVectors(payload);
            case DELETE_MATCHING, DELETE_MATCHING_TYPED, DELETE_MATCHING_V2 ->
                    AttachmentEntries.deleteMatching(type, payload);
            case DEFINE_VECTOR_FIELD, DEFINE_VECTOR_FIELD_V2 ->
                    AttachmentEntries.defineVectorField(payload);
            case REMOVE_VECTORS -> AttachmentEntries.removeVectors(payload);
            case ERASE_ROWS ->
                    DecodedEntry.anonymous(
                            new VectorOperation.EraseRows(
                                    ErasureWire.erasure(parse(EraseRows.parser(), payload))));
            case PURGE_VECTORS -> AttachmentEntries.purgeVectors(payload);
            case WRITE_BLOB -> AttachmentEntries.writeBlob(payload);
            case DELETE_BLOB -> AttachmentEntries.deleteBlob(payload);
            case SWITCH_COLLECTION -> GenerationEntries.switchCollection(payload);
            case ABANDON_LOAD -> GenerationEntries.abandonLoad(payload);
            case SET_ACCESS -> GenerationEntries.setAccess(payload);
            case COPY_ROWS -> GenerationEntries.copyRows(payload);
            case COPY_BLOBS -> GenerationEntries.copyBlobs(payload);
            case CHANGE_SAVED_OBJECT -> {
                SavedObjectWire.Entry entry = SavedObjectWire.parse(payload);
                yield withWriteId(
                        new VectorOperation.ChangeSavedObject(entry.change()), entry.writeId());
            }
            case PUT_ROWS, PUT_ROWS_V2 -> changeRows(type, RowChangeWire.parsePut(payload));
            case PATCH_ROWS, PATCH_ROWS_V2 -> changeRows(type, RowChangeWire.parsePatch(payload));
            case CHANGE_ROWS -> changeRows(type, RowChangeWire.parseSequence(payload));
            case APPEND_EVENTS,
                    DELETE_EVENTS,
                    REPLACE_REMOTE_BLOCK,
                    APPEND_EVENTS_WITH_IDS,
                    APPEND_DISTINCT_EVENTS,
                    APPEND_EVENTS_WITH_LIMIT,
                    APPEND_EVENTS_WITH_LABEL_SETS,
                    APPEND_EVENTS_WITH_ID_WINDOW,
                    EXPIRE_BLOCKS,
                    DROP_STREAM,
                    APPLY_RETENTION,
                    RECORD_REMOTE_BLOCK,
                    SEAL_BLOCKS ->
                    throw new IllegalArgumentException("not an entry of a vector collection");
            case ENTRY_TYPE_UNSPECIFIED, UNRECOGNIZED ->
                    throw new IllegalArgumentException("entry type is not set");
        };
    }

    static DecodedEntry withWriteId(VectorOperation entry, ByteString writeId) {
        return new DecodedEntry(entry, WriteId.of(writeId), 0);
    }

    /** Rejects the ids of hidden collections, which no entry may address directly. */
    static CollectionId visibleId(long value) {
        var id = new CollectionId(value);
        if (!BlobCompanion.isOwnerId(id))
            throw new LynseException(new LynseError.NotFound("collection", id.toString()));
        return id;
    }

    static VectorOperation.CreateCollection createCollection(CreateCollection create) {
        IndexMode mode = create.hasIndexMode() ? mode(create.getIndexMode()) : null;
        return new VectorOperation.CreateCollection(
                create.getCollectionId() == 0 ? null : new CollectionId(create.getCollectionId()),
                CollectionName.ofStored(create.getDatabase(), create.getCollection()),
                new CollectionSpec(
                        create.getDimension(),
                        Wire.elementType(create.getElementType()),
                        create.hasDescription() ? create.getDescription() : null),
                mode,
                parameters(mode, create.getIndexParameters()));
    }

    private static VectorOperation updateCollection(UpdateCollection update) {
        return new VectorOperation.UpdateCollection(
                new CollectionId(update.getCollectionId()),
                update.hasDescription() ? update.getDescription() : null,
                update.hasIndex() ? index(update.getIndex()) : null);
    }

    private static VectorOperation.IndexChange index(IndexSetting setting) {
        IndexMode mode = setting.hasMode() ? mode(setting.getMode()) : null;
        return new VectorOperation.IndexChange(
                mode, parameters(mode, setting.getParameters()), setting.getEvenIfEmpty());
    }

    private static IndexParameters parameters(
            @Nullable IndexMode mode, io.lynse.wire.v1.IndexParameters message) {
        return mode == null ? IndexParameters.NONE : IndexWire.parameters(mode, message);
    }

    private static VectorOperation writeRows(Wire.RowsEntry rows) {
        RowBatch batch = Wire.rowBatch(rows);
        int invalidRow = batch.vectors().firstNonFiniteRow();
        if (invalidRow >= 0) {
            throw invalid(
                    "vectors", "vector " + invalidRow + " has a component that is not finite");
        }
        return new VectorOperation.WriteRows(
                new CollectionId(rows.head().getCollectionId()),
                batch,
                rows.head().getStamps().getClock());
    }

    private static DecodedEntry changeRows(EntryType type, RowChangeWire.Entry entry) {
        // An older coordinator does not check that every member can apply a newer filter.
        if ((type == EntryType.PUT_ROWS || type == EntryType.PATCH_ROWS)
                && entry.change().where() instanceof Condition where
                && where.formatLevel().isAtLeast(FormatLevel.SCORERS)) {
            throw invalid(
                    "where",
                    "Invalid argument: a write with this filter needs a newer coordinator; upgrade"
                            + " the coordinator");
        }
        // The collection's element type is known only when the entry is applied.
        RowChangeRules.check(entry.change(), ElementType.FLOAT32);
        return new DecodedEntry(
                new VectorOperation.ChangeRows(
                        visibleId(entry.collectionId()), entry.change(), entry.stampClock()),
                WriteId.of(entry.writeId()),
                entry.requestDigest());
    }

    private static IndexMode mode(String text) {
        return IndexMode.parse(text)
                .orElseThrow(() -> invalid("index_mode", "unknown index type '" + text + "'"));
    }

    private static <T> T parse(Parser<T> parser, ByteBuffer payload)
            throws InvalidProtocolBufferException {
        return parser.parseFrom(payload.duplicate());
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
    }

    private static DecodedEntry malformed(String reason) {
        return DecodedEntry.anonymous(
                new VectorOperation.Malformed(LynseError.invalid("data", reason)));
    }
}
