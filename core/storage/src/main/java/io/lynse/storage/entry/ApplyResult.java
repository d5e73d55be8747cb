package io.lynse.storage.entry;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.row.Ids;

import org.jspecify.annotations.Nullable;

/**
 * The result of applying one log entry. It is the same on every member that applies the same log.
 */
public record ApplyResult(Lsn lsn, Result result) {

    public sealed interface Result {}

    /**
     * @param ids the supplied or generated ids, in row order
     */
    public record RowsWritten(Ids ids) implements Result {}

    public record RowsMarked() implements Result {}

    /**
     * Rows or blobs were changed.
     *
     * @param count the number of rows that received a vector or a tombstone, or the number of blobs
     *     that were written or deleted
     */
    public record RowsChanged(long count) implements Result {}

    /**
     * @param removed the number of rows that were permanently removed
     */
    public record RowsCompacted(long removed) implements Result {}

    /**
     * @param ids the ids that the key's first claim assigned to it, or null if none
     */
    public record KeyClaimed(Ids.@Nullable Range ids) implements Result {}

    /**
     * A database or its set of collections is now in the requested state, whether or not the entry
     * changed it.
     */
    public record DatabaseChanged() implements Result {}

    /** The state of a collection after it was created or updated. */
    public record CollectionChanged(CollectionInfo info) implements Result {}

    /**
     * Events were added to log streams.
     *
     * @param events the number of events that were stored
     * @param skipped the other events of the entry. A cached result does not list them.
     */
    public record EventsAppended(long events, SkippedEvents skipped) implements Result {
        public EventsAppended(long events) {
            this(events, SkippedEvents.NONE);
        }
    }

    /** The entry was rejected based on the applied state. Nothing was changed. */
    public record Rejected(LynseError error) implements Result {}
}
