package io.lynse.maintenance.compaction;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.request.Deadline;

import java.util.List;
import java.util.Map;

/**
 * Finds the collections that need maintenance. Each method calls a shard group at most once, and
 * opens no collection.
 */
public interface CollectionSurvey {

    /**
     * The last change of a collection in one shard group. A new epoch can reuse the LSNs of lost
     * entries.
     */
    record LastChange(Epoch epoch, Lsn lsn) {}

    /** Selects the collections that have deleted rows in an available group. */
    List<CollectionInfo> withDeletedRows(List<CollectionInfo> collections, Deadline deadline);

    /**
     * Returns the last change in each group, by generation. While the list stays equal, the rows
     * are unchanged. A collection is absent if one of its groups is unavailable, or runs a release
     * up to 0.6.0.
     */
    Map<CollectionId, List<LastChange>> lastChanges(
            List<CollectionInfo> collections, Deadline deadline);
}
