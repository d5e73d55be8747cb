package io.lynse.shard.membership;

import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The state of a shard group in one version of the cluster metadata.
 *
 * @param metaEpoch the version of the metadata that this view was taken from
 * @param version the version of the group, incremented by every accepted change of its in-sync set
 * @param coordinatorUri the coordinator to name to a client that sends a request directly to a
 *     member; may be empty
 * @param owners the URIs of the metadata owners; empty if a coordinator stores the metadata
 */
public record GroupView(
        String clusterId,
        ShardGroupId group,
        Epoch primaryEpoch,
        long metaEpoch,
        long version,
        Member primary,
        List<Replica> replicas,
        String coordinatorUri,
        List<String> owners,
        Durability durability) {

    private static final Comparator<GroupView> VERSION_ORDER =
            Comparator.comparing(GroupView::primaryEpoch).thenComparingLong(GroupView::metaEpoch);

    public GroupView {
        if (clusterId.isBlank()) {
            throw new IllegalArgumentException("a view must have a cluster id");
        }
        replicas = List.copyOf(replicas);
        owners = List.copyOf(owners);
    }

    /**
     * Creates a view for a cluster whose coordinator stores the metadata and whose writes wait for
     * the in-sync replicas.
     */
    public GroupView(
            String clusterId,
            ShardGroupId group,
            Epoch primaryEpoch,
            long metaEpoch,
            long version,
            Member primary,
            List<Replica> replicas,
            String coordinatorUri) {
        this(
                clusterId,
                group,
                primaryEpoch,
                metaEpoch,
                version,
                primary,
                replicas,
                coordinatorUri,
                List.of(),
                Durability.DEFAULT);
    }

    /** Returns the same view with the given replicas. */
    public GroupView withReplicas(List<Replica> newReplicas) {
        return new GroupView(
                clusterId,
                group,
                primaryEpoch,
                metaEpoch,
                version,
                primary,
                newReplicas,
                coordinatorUri,
                owners,
                durability);
    }

    /** Returns all members, with the primary first. */
    public List<MemberImage> members() {
        return Stream.concat(Stream.of(primary), replicas.stream().map(Replica::member))
                .map(Member::image)
                .toList();
    }

    /**
     * Converts this view to the metadata's representation of the group.
     *
     * @param self the primary, which knows its node id before the metadata records it
     */
    public ShardGroupImage toImage(MemberImage self) {
        List<ReplicaImage> others =
                replicas.stream()
                        .map(replica -> new ReplicaImage(replica.member().image(), replica.state()))
                        .toList();
        return new ShardGroupImage(group, self, primaryEpoch, version, others);
    }

    /** Returns whether the view lists a member with this address and node id. */
    boolean hasMember(String uri, NodeId node) {
        return Stream.concat(Stream.of(primary), replicas.stream().map(Replica::member))
                .anyMatch(new Member(uri, node)::equals);
    }

    /** Returns whether the views differ at most in their metadata version and their coordinator. */
    boolean hasSameGroupState(GroupView other) {
        return equals(
                new GroupView(
                        other.clusterId,
                        other.group,
                        other.primaryEpoch,
                        metaEpoch,
                        other.version,
                        other.primary,
                        other.replicas,
                        coordinatorUri,
                        other.owners,
                        other.durability));
    }

    /** Compares by primary epoch and then by metadata epoch. A node adopts only newer views. */
    public boolean isNewerThan(GroupView other) {
        return VERSION_ORDER.compare(this, other) > 0;
    }

    /**
     * A member of the group.
     *
     * @param nodeId null if the metadata has not recorded the node's id yet
     */
    public record Member(String uri, @Nullable NodeId nodeId) {

        /**
         * Returns whether this member is the given node at the given address. Once a node id is
         * known, the address alone is not enough.
         */
        public boolean matches(String uri, NodeId id) {
            return this.uri.equals(uri) && (nodeId == null || nodeId.equals(id));
        }

        MemberImage image() {
            return new MemberImage(uri, nodeId);
        }
    }

    /**
     * A replica and its state.
     *
     * @param state {@code active}, {@code stale} or {@code syncing}
     */
    public record Replica(Member member, ReplicaState state) {}
}
