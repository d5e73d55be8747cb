package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostRole;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;

/** Lists the nodes that can be metadata owners. */
final class OwnerCandidates {

    private OwnerCandidates() {}

    /**
     * Returns the META hosts if the cluster has a topology. Otherwise returns the configured nodes,
     * followed by the members of all groups.
     */
    static Set<NodeAddress> of(ClusterImage image, Collection<NodeAddress> configured) {
        var candidates = new LinkedHashSet<NodeAddress>();
        Topology topology = image.topology();
        if (topology != null) {
            for (HostImage host : topology.hostsWith(HostRole.META)) {
                candidates.add(NodeAddress.parse(host.uri()));
            }
            return candidates;
        }
        candidates.addAll(configured);
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                candidates.add(NodeAddress.parse(member.uri()));
            }
        }
        return candidates;
    }

    /** Adds all other hosts, because a recovery can make a host without the META role an owner. */
    static Set<NodeAddress> withAllHosts(ClusterImage image, Collection<NodeAddress> configured) {
        var nodes = new LinkedHashSet<>(of(image, configured));
        Topology topology = image.topology();
        if (topology != null)
            topology.hosts().values().forEach(host -> nodes.add(NodeAddress.parse(host.uri())));
        return nodes;
    }
}
