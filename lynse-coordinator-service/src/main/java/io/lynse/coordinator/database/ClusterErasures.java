package io.lynse.coordinator.database;

import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.maintenance.erasure.ErasureTarget;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowErasure;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Sends an erasure to all shard groups, and reads the progress of all members. */
public record ClusterErasures(CatalogLookup catalog, GroupCalls groups, ShardClients shards)
        implements ErasureTarget {
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);

    private record GroupMember(ShardGroupId group, String uri, boolean primary) {}

    @Override
    public String cluster() {
        return groups.image().clusterId();
    }

    @Override
    public Optional<CollectionId> prepare(CollectionName name) {
        CollectionImage collection = catalog.confirmedImage().collection(name);
        if (collection != null && collection.resharding() != null) {
            throw new LynseException(
                    new LynseError.Conflict(
                            name
                                    + " is being resharded, so it has a second copy of its rows;"
                                    + " repeat the erasure when the resharding has ended"));
        }
        return Optional.ofNullable(collection).map(CollectionImage::id);
    }

    @Override
    public void start(
            long id, CollectionName name, @Nullable CollectionId collection, Deadline deadline) {
        List<ShardGroupId> all = groups.image().openGroupIds();
        OutgoingEntry entry =
                OutgoingEntry.eraseRows(new RowErasure(id, name, collection, all.size()));
        List<Long> _ =
                groups.allOrThrow(
                        all,
                        group ->
                                groups.write(
                                        group,
                                        ATTEMPT_TIMEOUT,
                                        deadline,
                                        (node, fence, attempt) ->
                                                node.append(fence, entry, attempt)));
    }

    @Override
    public List<MemberProgress> members(Deadline deadline) {
        var members = new ArrayList<GroupMember>();
        for (ShardGroupImage group : catalog.confirmedImage().openGroups()) {
            for (MemberImage member : group.members())
                members.add(
                        new GroupMember(group.id(), member.uri(), member.equals(group.primary())));
        }
        return groups.allOrThrow(
                members, member -> progress(member, deadline.atMost(ATTEMPT_TIMEOUT)));
    }

    private MemberProgress progress(GroupMember member, Deadline deadline) {
        RowErasure.Progress progress = RowErasure.Progress.NONE;
        String error = "";
        try {
            progress = shards.at(member.uri).erasureProgress(deadline);
        } catch (LynseException failed) {
            error = failed.error().message();
        }
        return new MemberProgress(member.group, member.uri, member.primary, progress, error);
    }
}
