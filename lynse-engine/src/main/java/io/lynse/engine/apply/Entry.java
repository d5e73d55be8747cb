package io.lynse.engine.apply;

import io.lynse.error.LynseError;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionName;
import io.lynse.model.CollectionSpec;
import io.lynse.model.Ids;
import io.lynse.model.IndexMode;
import io.lynse.model.IndexParameters;
import io.lynse.model.RowBatch;
import io.lynse.storage.entry.Operation;
import org.jspecify.annotations.Nullable;

/** A log entry, decoded and checked as far as that goes without looking at any state. */
public sealed interface Entry extends Operation {

    record CreateDatabase(String database) implements Entry {}

    /** @param below ids of the collections that were there when the drop was decided; those created since stay, and the database with them */
    record DropDatabase(String database, long below) implements Entry {}

    /** @param id null: the catalog gives the next free one */
    record CreateCollection(@Nullable CollectionId id, CollectionName name, CollectionSpec spec, @Nullable IndexMode mode, IndexParameters parameters) implements Entry {}

    record DropCollection(CollectionId id) implements Entry {}

    /** @param description null: stays; @param index null: stays */
    record UpdateCollection(CollectionId id, @Nullable String description, @Nullable IndexChange index) implements Entry {}

    /** @param mode null: no index */
    record IndexChange(@Nullable IndexMode mode, IndexParameters parameters, boolean evenIfEmpty) {}

    /** @param clock of the order stamps of rows that are new */
    record WriteRows(CollectionId id, RowBatch batch, long clock) implements Entry {}

    record MarkRows(CollectionId id, Ids ids, boolean deleted) implements Entry {}

    record Compact(CollectionId id) implements Entry {}

    /**
     * Changes nothing, and is remembered by its write id.
     * @param ids that the request's rows get; null: it names them itself
     */
    record ClaimKey(Ids.@Nullable Range ids) implements Entry {}

    /** Changes nothing: whoever applies it sums up its rows as they are there. */
    record SumRows() implements Entry {}

    /** Bytes that are no such entry. Never appended here; in a log of another origin it changes nothing, on every member. */
    record Malformed(LynseError error) implements Entry {}

    /** Returns the entry that {@link EntryDecoder} decoded. */
    static Entry of(Operation operation) {
        return (Entry) operation;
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
            case Compact compact -> compact.id();
            default -> null;
        };
    }

    @Override
    default boolean needsDiskSpace() {
        return switch (this) {
            case WriteRows _, CreateDatabase _, CreateCollection _ -> true;
            case UpdateCollection update -> update.index() != null && update.index().mode() != null;
            // They free space, now or later.
            case MarkRows _, Compact _, DropCollection _, DropDatabase _ -> false;
            // It goes before a write, which is asked for itself.
            case ClaimKey _ -> false;
            case SumRows _, Malformed _ -> false;
        };
    }

    @Override
    default boolean dropsCollections() {
        return this instanceof DropCollection || this instanceof DropDatabase;
    }

    @Override
    default boolean requestsChecksum() {
        return this instanceof SumRows;
    }

    @Override
    default long orderStamp() {
        return this instanceof WriteRows rows ? rows.clock() : 0;
    }

    @Override
    default @Nullable Ids suppliedIds() {
        return this instanceof WriteRows rows ? rows.batch().ids() : null;
    }
}
