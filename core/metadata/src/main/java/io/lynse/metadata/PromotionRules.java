package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Validates promotions and determines the new state of the other members. */
final class PromotionRules {

    enum Kind {
        /** The old primary has failed. It becomes stale, so that new writes do not wait for it. */
        FAILOVER,
        /**
         * The old primary has handed over and has every acknowledged write, so it stays in sync.
         */
        PLANNED,
        /**
         * Forced by an operator. The new primary may lack acknowledged writes, so all other members
         * become stale.
         */
        FORCED
    }

    private PromotionRules() {}

    /**
     * Decides a promotion.
     *
     * @param expected the epoch on which the promotion was based
     * @param seen the highest epoch that the candidate has seen, which the new epoch exceeds
     * @param committed an LSN known to be committed
     */
    static Decision decide(
            ClusterImage image,
            ShardGroupId id,
            MemberImage candidate,
            Epoch expected,
            Epoch seen,
            Lsn committed,
            Kind kind) {
        ShardGroupImage group = image.groups().get(id);
        if (group == null) {
            return Decision.rejected(new LynseError.NotFound("shard group", id.value()));
        }
        if (!group.epoch().equals(expected)) {
            return Decision.rejected(new LynseError.StaleEpoch(expected, group.epoch()));
        }
        if (kind == Kind.FORCED && replacesPrimary(image, group, candidate)) {
            group = group.bound(candidate.uri(), Objects.requireNonNull(candidate.nodeId()));
        }
        List<MemberImage> eligible = kind == Kind.FORCED ? group.members() : group.activeMembers();
        if (!candidate.bound() || !eligible.contains(candidate)) {
            return Decision.rejected(
                    new LynseError.Conflict(
                            candidate
                                    + " is not "
                                    + (kind == Kind.FORCED ? "a " : "an active ")
                                    + "member of shard group "
                                    + id));
        }
        // A forced promotion may discard committed entries, so the old floor no longer holds.
        Lsn floorLsn = kind == Kind.FORCED ? Lsn.NONE : group.floorLsnAfter(committed);
        return Decision.accepted(
                new MetadataRecord.PrimaryPromoted(
                        id,
                        candidate,
                        nextEpoch(group, seen),
                        others(group, candidate, kind),
                        floorLsn));
    }

    /**
     * Returns whether the candidate is a new node at the primary's address. Only a forced promotion
     * binds such a node, which a restore has filled from the object store.
     */
    private static boolean replacesPrimary(
            ClusterImage image, ShardGroupImage group, MemberImage candidate) {
        NodeId node = candidate.nodeId();
        return node != null
                && group.primary().bound()
                && group.primary().uri().equals(candidate.uri())
                && image.groups().values().stream().noneMatch(other -> other.has(node));
    }

    /**
     * Returns the epoch of the next primary.
     *
     * @param seen the highest epoch that the new primary has seen
     */
    static Epoch nextEpoch(ShardGroupImage group, Epoch seen) {
        return (seen.compareTo(group.epoch()) > 0 ? seen : group.epoch()).next();
    }

    private static List<ReplicaImage> others(
            ShardGroupImage group, MemberImage candidate, Kind kind) {
        var others = new ArrayList<ReplicaImage>();
        for (ReplicaImage replica : group.replicas()) {
            if (replica.member().equals(candidate)) continue;
            others.add(
                    kind == Kind.FORCED
                            ? new ReplicaImage(replica.member(), ReplicaState.STALE)
                            : replica);
        }
        if (!candidate.equals(group.primary())) {
            others.add(
                    new ReplicaImage(
                            group.primary(),
                            kind == Kind.PLANNED ? ReplicaState.ACTIVE : ReplicaState.STALE));
        }
        return others;
    }
}
