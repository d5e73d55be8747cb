package io.lynse.metadata;

import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

/** Names nodes in log messages. */
public final class NodeNames {

    private NodeNames() {}

    /** Returns the name of the equal node that hosts a member, or else the member's address. */
    public static String of(String memberUri, ClusterImage image) {
        Topology topology = image.topology();
        if (topology == null) return memberUri;
        return topology.hostOf(memberUri).map(HostImage::name).orElse(memberUri);
    }

    /**
     * Replaces the id of an equal node with its name, and that of a shard node with its address.
     * Unknown ids remain.
     */
    public static String replaceIds(String text, @Nullable ClusterImage image) {
        if (image == null) return text;
        String named = text;
        Topology topology = image.topology();
        if (topology != null) {
            for (HostImage host : topology.hosts().values())
                named = named.replace(host.nodeId().value(), host.name());
        }
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                NodeId id = member.nodeId();
                if (id != null) named = named.replace(id.value(), of(member.uri(), image));
            }
        }
        return named;
    }
}
