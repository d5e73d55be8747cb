package io.lynse.metadata;

import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.model.ShardGroupId;
import java.util.List;
import java.util.stream.Stream;

/**
 * The nodes that keep the same buckets.
 *
 * @param epoch   raised by every promotion
 * @param version raised by every accepted change of the set, also by one that changes nothing: an outcome that a primary
 *                could not learn is settled by reading a higher version
 * @param floor   an LSN that was committed at the last failover or when a replica was last marked stale. An in-sync
 *                member whose log ends before it was restored from an old disk. Only a forced promotion lowers it.
 */
public record ShardGroupImage(
        ShardGroupId id, MemberImage primary, Epoch epoch, long version, List<ReplicaImage> replicas, Lsn floor) {

    public ShardGroupImage {
        replicas = List.copyOf(replicas);
    }

    /** Creates a group without a floor. */
    public ShardGroupImage(ShardGroupId id, MemberImage primary, Epoch epoch, long version, List<ReplicaImage> replicas) {
        this(id, primary, epoch, version, replicas, Lsn.NONE);
    }

    /** The primary first. */
    public List<MemberImage> members() {
        return Stream.concat(Stream.of(primary), replicas.stream().map(ReplicaImage::member)).toList();
    }

    /** The primary and the active replicas: each of them holds every acknowledged write. */
    public List<MemberImage> activeMembers() {
        return Stream.concat(
                        Stream.of(primary),
                        replicas.stream().filter(replica -> replica.state() == ReplicaState.ACTIVE).map(ReplicaImage::member))
                .toList();
    }

    /** Whether writes go on without that member: it is not active, or enough others are. */
    public boolean spares(MemberImage member, int minActiveMembers) {
        return !activeMembers().contains(member) || activeMembers().size() > minActiveMembers;
    }

    /** Returns the floor after learning that {@code committed} is committed. */
    Lsn floorAfter(Lsn committed) {
        return committed.compareTo(floor) > 0 ? committed : floor;
    }

    /** This group under a new primary. */
    ShardGroupImage promoted(MemberImage next, Epoch nextEpoch, List<ReplicaImage> others, Lsn nextFloor) {
        return new ShardGroupImage(id, next, nextEpoch, version + 1, others, nextFloor);
    }

    /** With other replicas. */
    ShardGroupImage withReplicas(List<ReplicaImage> others) {
        return new ShardGroupImage(id, primary, epoch, version + 1, others, floor);
    }

    /** With one replica in that state, if there is such a replica. */
    ShardGroupImage marked(MemberImage member, ReplicaState state, Lsn nextFloor) {
        return new ShardGroupImage(
                id, primary, epoch, version + 1,
                replicas.stream().map(replica -> replica.member().equals(member) ? new ReplicaImage(member, state) : replica).toList(),
                nextFloor);
    }

    /** With the node that was met at an address. What a replica there held before is another node's. */
    ShardGroupImage bound(String uri, NodeId node) {
        var met = new MemberImage(uri, node);
        return new ShardGroupImage(
                id,
                primary.uri().equals(uri) ? met : primary,
                epoch,
                version + 1,
                replicas.stream().map(replica -> replica.member().uri().equals(uri) ? replica.boundTo(met) : replica).toList(),
                floor);
    }

    /** Whether this node, at whatever address, is a member. */
    public boolean has(NodeId node) {
        return members().stream().anyMatch(member -> member.is(node));
    }
}
