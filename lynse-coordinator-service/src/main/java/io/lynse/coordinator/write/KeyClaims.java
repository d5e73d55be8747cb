package io.lynse.coordinator.write;

import io.lynse.coordinator.routing.BucketHash;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseException;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;

/** Claims idempotency keys in their home groups. See {@link KeyedRequest}. */
final class KeyClaims {

    private final GroupCalls groups;
    private final Duration attemptTimeout;

    /**
     * Creates the service.
     *
     * @param attemptTimeout timeout for one claim attempt on one primary
     */
    KeyClaims(GroupCalls groups, Duration attemptTimeout) {
        this.groups = groups;
        this.attemptTimeout = attemptTimeout;
    }

    /**
     * Claims the request's key. No row has been sent at this point.
     *
     * @param ids the ids to reserve for rows without one, or null if all rows have ids
     * @return the reserved ids, if any: either {@code ids}, or the ids of an earlier identical
     *     claim
     * @throws LynseException KeyReused if a different request used the key, or Unavailable
     */
    Optional<Ids.Range> claim(
            CollectionImage collection,
            KeyedRequest request,
            RequestId claim,
            Ids.@Nullable Range ids,
            Deadline deadline) {
        OutgoingEntry entry = OutgoingEntry.claimKey(claim, ids);
        return WritePreparation.step(() ->
                groups.write(
                        homeGroup(collection, request.key()),
                        attemptTimeout,
                        deadline,
                        (node, fence, attempt) -> node.claim(fence, entry, attempt)));
    }

    /** Returns the group that would store a row whose id is the key. */
    private static ShardGroupId homeGroup(CollectionImage collection, IdempotencyKey key) {
        BucketTable table = collection.table();
        return table.groupOf(
                new BucketHash(collection.name(), table.bucketCount())
                        .bucketOf(RowId.of(key.text())));
    }
}
