package io.lynse.engine.apply;

import io.lynse.engine.blob.CopiedBlobs;
import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.engine.row.CopiedRows;
import io.lynse.error.LynseError;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.copy.UsedIds;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowErasure;
import io.lynse.model.version.FormatLevel;
import io.lynse.storage.entry.Operation;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/** A decoded log entry that has passed all validation that needs no state. */
public sealed interface VectorOperation extends Operation {

    record CreateDatabase(String database) implements VectorOperation {}

    /**
     * @param idLimit the exclusive upper bound of the collection ids that existed when the drop was
     *     decided. Newer collections are kept, and so is their database.
     */
    record DropDatabase(String database, long idLimit) implements VectorOperation {}

    /**
     * @param id the collection id, or null to let the catalog assign the next one
     */
    record CreateCollection(
            @Nullable CollectionId id,
            CollectionName name,
            CollectionSpec spec,
            @Nullable IndexMode mode,
            IndexParameters parameters)
            implements VectorOperation {}

    /** Creates a collection together with its named vector fields and its properties. */
    record DefineCollection(
            CreateCollection create,
            List<VectorField> vectorFields,
            CollectionProperties properties)
            implements AttachmentLevel {}

    record ChangeProperties(CollectionId id, PropertyChange change) implements VectorOperation {}

    /** Changes properties, among which are those of {@link RemovedVectors}. Changes no row. */
    record RemoveVectors(CollectionId id, PropertyChange change) implements VectorOperation {}

    /** Rewrites rows without some vectors. */
    record PurgeVectors(CollectionId id, Ids ids, RemovedVectors removed)
            implements VectorOperation {}

    /** Starts an erasure. It changes no row that a request can read. */
    record EraseRows(RowErasure erasure) implements VectorOperation {}

    record DropCollection(CollectionId id) implements VectorOperation {}

    record SwitchCollection(CollectionSwitch change) implements VectorOperation {}

    /** Drops a collection if it is still hidden. */
    record AbandonLoad(CollectionId id) implements VectorOperation {}

    record ChangeAliases(AliasChange change) implements VectorOperation {}

    /**
     * @param description the new description, or null to keep the current one
     * @param index the new index, or null to keep the current one
     */
    record UpdateCollection(
            CollectionId id, @Nullable String description, @Nullable IndexChange index)
            implements VectorOperation {}

    /**
     * @param mode the index mode, or null for no index
     */
    record IndexChange(@Nullable IndexMode mode, IndexParameters parameters, boolean evenIfEmpty) {}

    /**
     * @param clock the clock value for the order stamps of new rows
     */
    record WriteRows(CollectionId id, RowBatch batch, long clock) implements VectorOperation {}

    record MarkRows(CollectionId id, Ids ids, boolean deleted) implements VectorOperation {}

    record Compact(CollectionId id) implements VectorOperation {}

    /**
     * Replaces or patches rows.
     *
     * @param clock the clock value for the order stamps of new rows, or 0 for a patch
     */
    record ChangeRows(CollectionId id, RowChange change, long clock) implements VectorOperation {}

    /** An operation that a release without attachments cannot apply. */
    sealed interface AttachmentLevel extends VectorOperation {}

    /**
     * Attaches sparse or named vectors to rows.
     *
     * @param stored the element type of the named field
     */
    record AttachVectors(CollectionId id, AttachmentBatch batch, ElementType stored)
            implements AttachmentLevel {}

    record DeleteMatching(CollectionId id, Ids ids, Condition where) implements AttachmentLevel {}

    /**
     * Creates a named vector field.
     *
     * @param replaceIndex whether an existing field that differs only in its index gets this index
     */
    record DefineVectorField(CollectionId id, VectorField field, boolean replaceIndex)
            implements AttachmentLevel {}

    record WriteBlob(CollectionId id, String key, ByteBuffer content) implements AttachmentLevel {}

    record DeleteBlob(CollectionId id, String key) implements AttachmentLevel {}

    record ChangeSavedObject(SavedObjectChange change) implements VectorOperation {}

    /**
     * Sets the access of a generation.
     *
     * @param create creates the generation if it does not exist, even if its name is in use
     */
    record SetAccess(CollectionId id, CollectionAccess access, @Nullable CreateCollection create)
            implements VectorOperation {}

    /**
     * Replaces or removes rows of a generation that receives a copy.
     *
     * @param version see {@link CollectionAccess#acceptsCopies}
     */
    record CopyRows(CollectionId id, long version, CopiedRows rows, UsedIds used)
            implements VectorOperation {}

    /** Like {@link CopyRows}, for blobs. */
    record CopyBlobs(CollectionId id, long version, CopiedBlobs blobs) implements VectorOperation {}

    /**
     * Changes no data, but records its write id in the deduplication table.
     *
     * @param ids the ids assigned to the request's rows, or null if the request supplies them
     */
    record ClaimKey(Ids.@Nullable Range ids) implements VectorOperation {}

    /**
     * Changes no data. Each member computes the checksum of its rows when it applies this entry.
     */
    record ComputeChecksum() implements VectorOperation {}

    /**
     * A payload that cannot be decoded. This node never appends one. If it arrives through
     * replication, it changes nothing on any member.
     */
    record Malformed(LynseError error) implements VectorOperation {}

    /** Returns the entry that {@link EntryDecoder} decoded. */
    static VectorOperation of(Operation operation) {
        return (VectorOperation) operation;
    }

    /**
     * Returns the {@link FormatLevel} that the operation's contents need, or {@link
     * FormatLevel#VECTORS} if the entry type alone determines the level.
     */
    default FormatLevel formatLevel() {
        return switch (this) {
            case ChangeRows rows -> rows.change().formatLevel();
            case DeleteMatching delete -> delete.where().formatLevel();
            case CreateCollection create -> create.name().formatLevel();
            case ChangeAliases aliases -> aliases.change().formatLevel();
            case DefineCollection define ->
                    define.create()
                            .formatLevel()
                            .max(VectorField.formatLevel(define.vectorFields()));
            case DefineVectorField define -> define.field().formatLevel();
            case SetAccess _, CopyRows _, CopyBlobs _ -> FormatLevel.RESHARDING;
            case SwitchCollection _, AbandonLoad _ -> FormatLevel.ATOMIC_LOADS;
            case RemoveVectors _, PurgeVectors _ -> FormatLevel.VECTOR_STORAGE;
            case EraseRows _ -> FormatLevel.DATA_SAFETY;
            default -> FormatLevel.VECTORS;
        };
    }

    @Override
    default @Nullable LynseError invalidReason() {
        return this instanceof Malformed(var error) ? error : null;
    }

    @Override
    default @Nullable CollectionId targetCollection() {
        return switch (this) {
            case WriteRows rows -> rows.id();
            case MarkRows rows -> rows.id();
            case ChangeRows rows -> rows.id();
            case PurgeVectors purge -> purge.id();
            case Compact compact -> compact.id();
            case AttachVectors attach -> attach.id();
            case DeleteMatching delete -> delete.id();
            case WriteBlob blob -> BlobCompanion.idFor(blob.id());
            case DeleteBlob blob -> BlobCompanion.idFor(blob.id());
            case ChangeSavedObject _ -> SavedObjectChange.COLLECTION;
            case CopyRows copy -> copy.id();
            case CopyBlobs copy -> BlobCompanion.idFor(copy.id());
            default -> null;
        };
    }

    @Override
    default boolean needsDiskSpace() {
        return switch (this) {
            case WriteRows _, ChangeRows _, CreateDatabase _, CreateCollection _ -> true;
            case AttachVectors _, DefineVectorField _, WriteBlob _ -> true;
            case UpdateCollection update -> update.index() != null && update.index().mode() != null;
            case ChangeAliases _, DefineCollection _, ChangeProperties _ -> true;
            case ChangeSavedObject saved -> saved.change().value().hasRemaining();
            case CopyRows _, CopyBlobs _, PurgeVectors _ -> true;
            // A sealed collection must be able to open again while the disk is full.
            case SetAccess set ->
                    set.create() != null && set.access().mode() == CollectionAccess.Mode.RECEIVING;
            // These entries free space, immediately or later.
            case RemoveVectors _, EraseRows _ -> false;
            case MarkRows _, Compact _, DropCollection _, DropDatabase _ -> false;
            case DeleteMatching _, DeleteBlob _, SwitchCollection _, AbandonLoad _ -> false;
            // A claim precedes a write, which is checked separately.
            case ClaimKey _ -> false;
            case ComputeChecksum _, Malformed _ -> false;
        };
    }

    @Override
    default boolean dropsCollections() {
        return this instanceof DropCollection
                || this instanceof DropDatabase
                || this instanceof SwitchCollection
                || this instanceof AbandonLoad;
    }

    @Override
    default boolean requestsChecksum() {
        return this instanceof ComputeChecksum;
    }

    @Override
    default long orderStamp() {
        return switch (this) {
            case WriteRows rows -> rows.clock();
            case ChangeRows rows -> rows.clock();
            case CopyRows copy -> copy.rows().largestClock();
            default -> 0;
        };
    }

    @Override
    default @Nullable Ids suppliedIds() {
        return this instanceof WriteRows rows ? rows.batch().ids() : null;
    }
}
