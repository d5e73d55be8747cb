package io.lynse.maintenance.erasure;

import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowErasure;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;

/** The standalone node or the cluster whose rows {@link ErasureService} erases. Methods block. */
public interface ErasureTarget {
    /**
     * One member of a shard group.
     *
     * @param error why the progress is unknown, or the empty string
     */
    record MemberProgress(
            ShardGroupId group,
            String node,
            boolean primary,
            RowErasure.Progress progress,
            String error) {}

    /** Returns the cluster id under which the objects are stored. */
    String cluster();

    /**
     * Returns the id of a collection, or empty if it does not exist.
     *
     * @throws io.lynse.error.LynseException Conflict if an erasure cannot start
     */
    Optional<CollectionId> prepare(CollectionName name);

    /**
     * Appends the erasure to every shard group, because any of them may have had the collection.
     */
    void start(long id, CollectionName name, @Nullable CollectionId collection, Deadline deadline);

    List<MemberProgress> members(Deadline deadline);
}
