package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.Epoch;
import java.util.List;
import java.util.stream.Stream;

/**
 * What becomes of a member whose node answers at another address. Nobody can tell whether its disk is the one that it had or an earlier copy of
 * that, so a replica is stale until its primary has found it level. A primary is moved only where nobody else could lead: where one can, that one
 * has everything, and the primary is a replica as soon as it leads.
 */
final class Moves {

    private Moves() {}

    static Decision decide(ClusterImage image, Command.MoveMember move) {
        ShardGroupImage group = image.groups().get(move.group());
        if (group == null) return Decision.refused(new LynseError.NotFound("shard group", move.group().value()));
        MemberImage member = move.member();
        if (!member.bound()) return conflict(member + " was never met: remove it, and add the other address");
        var moved = new MemberImage(move.uri(), member.nodeId());
        if (group.members().contains(moved)) return Decision.nothing();
        for (ShardGroupImage other : image.groups().values()) {
            if (other.members().stream().anyMatch(known -> known.uri().equals(move.uri()))) return conflict(move.uri() + " is a member of shard group " + other.id());
        }
        if (!group.members().contains(member)) return conflict(member + " is no member of shard group " + group.id());
        return member.equals(group.primary()) ? primary(group, moved, move.expected(), move.seen()) : replica(group, member, moved);
    }

    private static Decision replica(ShardGroupImage group, MemberImage member, MemberImage moved) {
        List<ReplicaImage> left = group.replicas().stream().filter(replica -> !replica.member().equals(member)).toList();
        return new Decision.Accepted(List.of(
                new MetadataRecord.ReplicasChanged(group.id(), left),
                new MetadataRecord.ReplicasChanged(group.id(), Stream.concat(left.stream(), Stream.of(new ReplicaImage(moved, ReplicaState.STALE))).toList())));
    }

    /** In a new epoch, as after any restart of a primary. */
    private static Decision primary(ShardGroupImage group, MemberImage moved, Epoch expected, Epoch seen) {
        if (!group.epoch().equals(expected)) return Decision.refused(new LynseError.StaleEpoch(expected, group.epoch()));
        if (group.activeMembers().size() > 1) {
            return conflict(group.primary() + " is the primary of shard group " + group.id() + ", and another active member can lead: move it when that one does");
        }
        return Decision.accepted(new MetadataRecord.PrimaryPromoted(group.id(), moved, Promotions.next(group, seen), group.replicas(), group.floor()));
    }

    private static Decision conflict(String reason) {
        return Decision.refused(new LynseError.Conflict(reason));
    }
}
