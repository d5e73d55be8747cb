package io.lynse.metadata;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * A shard group: the nodes that store the same buckets.
 *
 * @param epoch the primary epoch, which every promotion increases
 * @param version incremented by every accepted change of the group, even one without effect. A
 *     primary resolves a proposal with an unknown outcome by reading a higher version.
 * @param floorLsn an LSN that was committed at the last failover or when a replica was last marked
 *     stale. If an in-sync member's log ends before this LSN, the member was restored from an old
 *     disk. Only a forced promotion lowers the floor.
 */
public record ShardGroupImage(
        ShardGroupId id,
        MemberImage primary,
        Epoch epoch,
        long version,
        List<ReplicaImage> replicas,
        Lsn floorLsn) {

    public ShardGroupImage {
        replicas = List.copyOf(replicas);
    }

    /**
     * The node id of the primary in a restored cluster, until the group's data is installed. No
     * node has this id, so no member leads the group, and the empty replicas stay stale.
     */
    public static final NodeId AWAITING_RESTORE = new NodeId("awaiting-restore");

    /** Creates a group without a floor. */
    public ShardGroupImage(
            ShardGroupId id,
            MemberImage primary,
            Epoch epoch,
            long version,
            List<ReplicaImage> replicas) {
        this(id, primary, epoch, version, replicas, Lsn.NONE);
    }

    /** Returns all members, starting with the primary. */
    public List<MemberImage> members() {
        return members(false);
    }

    /**
     * Returns the in-sync set: the primary and the active replicas. Each of them has every
     * acknowledged write.
     */
    public List<MemberImage> activeMembers() {
        return members(true);
    }

    // Every request and probe needs these lists, and a stream costs many times as much.
    private List<MemberImage> members(boolean activeOnly) {
        var members = new ArrayList<MemberImage>(replicas.size() + 1);
        members.add(primary);
        for (ReplicaImage replica : replicas) {
            if (!activeOnly || replica.state() == ReplicaState.ACTIVE)
                members.add(replica.member());
        }
        return Collections.unmodifiableList(members);
    }

    /**
     * Returns whether writes can continue without the member, because it is not in sync or enough
     * other members are.
     */
    public boolean canSpare(MemberImage member, int minActiveMembers) {
        return !activeMembers().contains(member) || activeMembers().size() > minActiveMembers;
    }

    /** Returns the floor after learning that {@code committed} is committed. */
    Lsn floorLsnAfter(Lsn committed) {
        return committed.compareTo(floorLsn) > 0 ? committed : floorLsn;
    }

    /** Returns this group with a new primary. */
    ShardGroupImage promoted(
            MemberImage next, Epoch nextEpoch, List<ReplicaImage> others, Lsn nextFloor) {
        return new ShardGroupImage(id, next, nextEpoch, version + 1, others, nextFloor);
    }

    /** Returns this group with the given replicas. */
    ShardGroupImage withReplicas(List<ReplicaImage> others) {
        return new ShardGroupImage(id, primary, epoch, version + 1, others, floorLsn);
    }

    /** Returns this group with an additional replica, which is unbound and stale. */
    ShardGroupImage withNewReplica(String uri) {
        var added = new ReplicaImage(new MemberImage(uri, null), ReplicaState.STALE);
        return withReplicas(Stream.concat(replicas.stream(), Stream.of(added)).toList());
    }

    /** Returns this group with the member in the given state, if the member is a replica. */
    ShardGroupImage marked(MemberImage member, ReplicaState state, Lsn nextFloor) {
        return new ShardGroupImage(
                id,
                primary,
                epoch,
                version + 1,
                replicas.stream()
                        .map(replica ->
                                replica.member().equals(member)
                                        ? new ReplicaImage(member, state)
                                        : replica)
                        .toList(),
                nextFloor);
    }

    /**
     * Returns this group with the address bound to the node. A replica becomes stale if another
     * node was bound to its address.
     */
    ShardGroupImage bound(String uri, NodeId node) {
        var observed = new MemberImage(uri, node);
        return new ShardGroupImage(
                id,
                primary.uri().equals(uri) ? observed : primary,
                epoch,
                version + 1,
                replicas.stream()
                        .map(replica ->
                                replica.member().uri().equals(uri)
                                        ? replica.boundTo(observed)
                                        : replica)
                        .toList(),
                floorLsn);
    }

    /** Returns whether the node is a member, at any address. */
    public boolean has(NodeId node) {
        return members().stream().anyMatch(member -> member.is(node));
    }

    /** Returns whether this group belongs to a restored cluster and has not received its data. */
    public boolean awaitsRestore() {
        return primary.is(AWAITING_RESTORE);
    }
}
