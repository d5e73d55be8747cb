package io.lynse.coordinator.stream;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.QueryShard;

import java.time.Duration;

/** Writes the entries that delete events to the shard groups. */
record ClusterDeletions(MetadataAuthority authority, GroupCalls groups, FormatGate gate)
        implements DeletionTarget {
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);

    /** Covers a failover. A group that is down then fails the request early. */
    private static final Duration GROUP_WAIT = Duration.ofSeconds(30);

    /**
     * The coordinators are checked too, because an older one would sweep rewritten blocks too
     * early.
     */
    @Override
    public void requireDeletionSupport(Deadline deadline) {
        gate.requireEverywhere(FormatLevel.LOG_LIFECYCLE, deadline);
    }

    /**
     * A failover that loses writes assigns their sequence numbers again. A later primary therefore
     * gets an entry that changes nothing. Its write id still returns the result of an earlier
     * attempt.
     */
    @Override
    public EntryWriter beforeSearch(QueryShard shard) {
        var group = new ShardGroupId(shard.name());
        Epoch searchedIn = authority.image().group(group).epoch();
        return (entry, deadline) ->
                groups.write(
                        group,
                        ATTEMPT_TIMEOUT,
                        deadline.atMost(GROUP_WAIT),
                        (node, fence, attempt) ->
                                node.append(
                                        fence,
                                        OutgoingEntry.deleteEvents(
                                                fence.epoch().equals(searchedIn)
                                                        ? entry
                                                        : entry.withoutEffect()),
                                        attempt));
    }
}
