package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;

import java.util.List;
import java.util.stream.Stream;

/**
 * Validates a change of a member's address. The disk at the new address could be an old copy, so a
 * moved replica is stale until the primary reports that it has caught up.
 *
 * <p>A primary can be moved only if no other member is in sync. Otherwise that member must be
 * promoted first, and the old primary is then moved as a replica.
 */
final class AddressChangeRules {

    private AddressChangeRules() {}

    static Decision decide(ClusterImage image, Command.MoveMember move) {
        ShardGroupImage group = image.groups().get(move.group());
        if (group == null) {
            return Decision.rejected(new LynseError.NotFound("shard group", move.group().value()));
        }
        MemberImage member = move.member();
        if (!member.bound()) {
            return conflict(
                    member + " has never joined the cluster: remove it and add the new address");
        }
        var moved = new MemberImage(move.uri(), member.nodeId());
        if (group.members().contains(moved)) return Decision.noChange();
        for (ShardGroupImage other : image.groups().values()) {
            if (other.members().stream().anyMatch(known -> known.uri().equals(move.uri()))) {
                return conflict(move.uri() + " is a member of shard group " + other.id());
            }
        }
        if (!group.members().contains(member)) {
            return conflict(member + " is not a member of shard group " + group.id());
        }
        return member.equals(group.primary())
                ? movePrimary(group, moved, move.expected(), move.seen())
                : moveReplica(group, member, moved);
    }

    private static Decision moveReplica(
            ShardGroupImage group, MemberImage member, MemberImage moved) {
        List<ReplicaImage> others =
                group.replicas().stream()
                        .filter(replica -> !replica.member().equals(member))
                        .toList();
        return new Decision.Accepted(
                List.of(
                        new MetadataRecord.ReplicasChanged(group.id(), others),
                        new MetadataRecord.ReplicasChanged(
                                group.id(),
                                Stream.concat(
                                                others.stream(),
                                                Stream.of(
                                                        new ReplicaImage(
                                                                moved, ReplicaState.STALE)))
                                        .toList())));
    }

    /** Moves the primary. It starts a new epoch, as after any restart. */
    private static Decision movePrimary(
            ShardGroupImage group, MemberImage moved, Epoch expected, Epoch seen) {
        if (!group.epoch().equals(expected)) {
            return Decision.rejected(new LynseError.StaleEpoch(expected, group.epoch()));
        }
        if (group.activeMembers().size() > 1) {
            return conflict(
                    group.primary()
                            + " is the primary of shard group "
                            + group.id()
                            + ", and another member is active: switch over to that member first");
        }
        return Decision.accepted(
                new MetadataRecord.PrimaryPromoted(
                        group.id(),
                        moved,
                        PromotionRules.nextEpoch(group, seen),
                        group.replicas(),
                        group.floorLsn()));
    }

    private static Decision conflict(String reason) {
        return Decision.rejected(new LynseError.Conflict(reason));
    }
}
