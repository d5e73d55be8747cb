package io.lynse.coordinator.shardclient.control;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.version.FormatLevel;
import io.lynse.wire.v1.GroupView;
import io.lynse.wire.v1.MemberRef;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.Replica;

import java.util.List;

/**
 * The configuration of a shard group, as the coordinator sends it to the members.
 *
 * @param coordinatorUri the address that a member gives to a client that should have called a
 *     coordinator
 * @param owners addresses of the metadata owners, to which a primary proposes changes of its
 *     in-sync set
 */
public record GroupAssignment(
        ClusterImage image, ShardGroupImage group, String coordinatorUri, List<String> owners) {

    public GroupAssignment {
        owners = List.copyOf(owners);
    }

    public ProbeRequest probeRequest(NodeAddress member) {
        return ProbeRequest.newBuilder()
                .setView(message())
                .setPacksSupported(image.formatLevel() >= FormatLevel.PACKS.number())
                .setFormatLevel(image.formatLevel())
                .setUri(member.uri())
                .setLeaseEpoch(image.lease().epoch().value())
                .build();
    }

    GroupView message() {
        return GroupView.newBuilder()
                .setClusterId(image.clusterId())
                .setGroup(group.id().value())
                .setPrimaryEpoch(group.epoch().value())
                .setMetaEpoch(image.metaEpoch())
                .setGroupVersion(group.version())
                .setPrimary(memberRef(group.primary()))
                .addAllReplicas(
                        group.replicas().stream()
                                .map(replica ->
                                        Replica.newBuilder()
                                                .setMember(memberRef(replica.member()))
                                                .setState(replica.state().text())
                                                .build())
                                .toList())
                .setCoordinatorUri(coordinatorUri)
                .addAllOwners(owners)
                .setAsync(!image.durability().synchronous())
                .setMinActiveMembers(image.durability().minActiveMembers())
                .build();
    }

    private static MemberRef memberRef(MemberImage member) {
        NodeId node = member.nodeId();
        return MemberRef.newBuilder()
                .setUri(member.uri())
                .setNodeId(node == null ? "" : node.value())
                .build();
    }
}
