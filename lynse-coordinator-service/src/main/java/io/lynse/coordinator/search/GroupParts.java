package io.lynse.coordinator.search;

import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads the sizes and index states of collections from the in-sync members of a group. Unlike a
 * probe, these reads reflect every acknowledged write.
 */
public final class GroupParts {
    private static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(2);

    private GroupParts() {}

    /**
     * Returns the primary's reports, combined with those of the replicas. Throws as {@link
     * GroupCalls#read} does.
     */
    public static Map<CollectionId, CollectionPart> read(
            GroupCalls groups,
            ShardGroupId group,
            AttemptTimeouts timeouts,
            boolean allowsPartial,
            Deadline deadline,
            GroupCalls.ReadAttempt<Map<CollectionId, CollectionPart>> attempt) {
        var context =
                new ReadContext(
                        ReadContext.Consistency.DEFAULT, ReadContext.From.PRIMARY, allowsPartial);
        var parts = new HashMap<>(groups.read(group, timeouts, context, deadline, attempt));
        if (parts.values().stream().allMatch(part -> part.rows() == 0)) return parts;
        for (var result :
                groups.readFromReplicas(group, deadline.atMost(REPLICA_TIMEOUT), attempt)) {
            Map<CollectionId, CollectionPart> replica =
                    result instanceof GroupCalls.Result.Done(var reported) ? reported : Map.of();
            parts.replaceAll((id, part) -> part.withReplica(replica.get(id)));
        }
        return parts;
    }
}
