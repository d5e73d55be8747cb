package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.ShardGroupId;

/**
 * Validates adding and removing replicas. The primary learns of these changes from the metadata,
 * like any other change. Until then it waits for its previous in-sync set, which may be larger than
 * necessary but is never smaller.
 */
final class ReplicaRules {

    private ReplicaRules() {}

    static Decision add(ClusterImage image, ShardGroupId id, String uri) {
        ShardGroupImage group = image.groups().get(id);
        if (group == null) {
            return Decision.rejected(new LynseError.NotFound("shard group", id.value()));
        }
        for (ShardGroupImage other : image.groups().values()) {
            for (MemberImage member : other.members()) {
                if (!member.uri().equals(uri)) continue;
                return other.equals(group)
                        ? Decision.noChange()
                        : Decision.rejected(
                                new LynseError.Conflict(
                                        uri + " is a member of shard group " + other.id()));
            }
        }
        if (group.replicas().size() >= Decision.REPLICAS_MAX) {
            return Decision.rejected(
                    new LynseError.Conflict(
                            "a shard group can have at most "
                                    + Decision.REPLICAS_MAX
                                    + " replicas"));
        }
        return Decision.accepted(
                new MetadataRecord.ReplicasChanged(id, group.withNewReplica(uri).replicas()));
    }

    static Decision remove(ClusterImage image, ShardGroupId id, String uri) {
        ShardGroupImage group = image.groups().get(id);
        if (group == null) {
            return Decision.rejected(new LynseError.NotFound("shard group", id.value()));
        }
        if (group.primary().uri().equals(uri)) {
            return Decision.rejected(
                    new LynseError.Conflict(
                            uri
                                    + " is the primary of shard group "
                                    + id
                                    + ": switch over to another member first"));
        }
        var remaining =
                group.replicas().stream()
                        .filter(replica -> !replica.member().uri().equals(uri))
                        .toList();
        if (remaining.size() == group.replicas().size()) return Decision.noChange();
        int min = image.durability().minActiveMembers();
        ShardGroupImage after = group.withReplicas(remaining);
        if (after.activeMembers().size() < Math.min(min, group.activeMembers().size())) {
            return Decision.rejected(
                    new LynseError.Conflict(
                            "shard group "
                                    + id
                                    + " would have "
                                    + after.activeMembers().size()
                                    + " active members, but min_active_members is "
                                    + min
                                    + ": add another replica first"));
        }
        return Decision.accepted(new MetadataRecord.ReplicasChanged(id, remaining));
    }
}
