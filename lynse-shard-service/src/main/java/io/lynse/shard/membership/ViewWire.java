package io.lynse.shard.membership;

import io.lynse.metadata.Durability;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.GroupView.Member;
import io.lynse.shard.membership.GroupView.Replica;
import io.lynse.wire.v1.MemberRef;

/**
 * Converts {@link GroupView} to and from the protobuf message that is used in probes and on disk.
 */
public final class ViewWire {

    private ViewWire() {}

    /**
     * Decodes a view.
     *
     * @throws IllegalArgumentException if the message has no cluster, group or primary
     */
    public static GroupView view(io.lynse.wire.v1.GroupView view) {
        return new GroupView(
                view.getClusterId(),
                new ShardGroupId(view.getGroup()),
                new Epoch(view.getPrimaryEpoch()),
                view.getMetaEpoch(),
                view.getGroupVersion(),
                member(view.getPrimary()),
                view.getReplicasList().stream()
                        .map(replica ->
                                new Replica(
                                        member(replica.getMember()),
                                        ReplicaState.named(replica.getState())
                                                .orElse(ReplicaState.STALE)))
                        .toList(),
                view.getCoordinatorUri(),
                view.getOwnersList(),
                new Durability(!view.getAsync(), Math.max(1, view.getMinActiveMembers())));
    }

    static io.lynse.wire.v1.GroupView message(GroupView view) {
        var out =
                io.lynse.wire.v1.GroupView.newBuilder()
                        .setClusterId(view.clusterId())
                        .setGroup(view.group().value())
                        .setPrimaryEpoch(view.primaryEpoch().value())
                        .setMetaEpoch(view.metaEpoch())
                        .setGroupVersion(view.version())
                        .setPrimary(message(view.primary()))
                        .setCoordinatorUri(view.coordinatorUri())
                        .addAllOwners(view.owners())
                        .setAsync(!view.durability().synchronous())
                        .setMinActiveMembers(view.durability().minActiveMembers());
        for (Replica replica : view.replicas()) {
            out.addReplicasBuilder()
                    .setMember(message(replica.member()))
                    .setState(replica.state().text());
        }
        return out.build();
    }

    private static Member member(MemberRef ref) {
        if (ref.getUri().isBlank()) {
            throw new IllegalArgumentException("every member of a view must have an address");
        }
        return new Member(
                ref.getUri(), ref.getNodeId().isEmpty() ? null : new NodeId(ref.getNodeId()));
    }

    private static MemberRef message(Member member) {
        NodeId id = member.nodeId();
        return MemberRef.newBuilder()
                .setUri(member.uri())
                .setNodeId(id == null ? "" : id.value())
                .build();
    }
}
