package io.lynse.query.api;

import io.lynse.model.request.Deadline;

/**
 * Writes the entries that delete events. Failures are thrown as {@code LynseException}.
 * Thread-safe.
 */
public interface DeletionTarget {
    /** Writes the entry for one search of one shard. */
    interface EntryWriter {
        /**
         * Returns the number of deleted events. It is 0 if the shard has changed so that the search
         * must be repeated.
         */
        long write(DeletionEntry entry, Deadline deadline);
    }

    /** Throws if a node cannot apply the entries. */
    void requireDeletionSupport(Deadline deadline);

    /** Returns the writer for a search that starts after this call. */
    EntryWriter beforeSearch(QueryShard shard);
}
