package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.ClusterImage;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The startup warning of a cluster whose failover depends on one metadata owner. */
public final class SingleOwnerWarning {

    private static final int REPLICATED_OWNERS = 3;

    private SingleOwnerWarning() {}

    /**
     * Returns the warning, or empty if the cluster has several owners, chooses them itself, or has
     * no replica to promote.
     */
    public static Optional<String> of(
            ClusterImage image, List<NodeAddress> owners, String coordinatorUri) {
        boolean hasReplicas =
                image.groups().values().stream().anyMatch(group -> !group.replicas().isEmpty());
        if (owners.size() != 1 || image.topology() != null || !hasReplicas) return Optional.empty();
        Set<NodeAddress> nodes = OwnerCandidates.of(image, owners);
        boolean needsNode = nodes.size() < REPLICATED_OWNERS;
        return Optional.of(
                "the only metadata owner is "
                        + owners.getFirst()
                        + ", so no replica can be promoted while that node is down; "
                        + (needsNode ? "add a third node to the cluster, and " : "")
                        + "run 'lynse cluster change-owners "
                        + chooseOwners(nodes)
                        + (needsNode ? " THIRD_NODE_URI" : "")
                        + " --url "
                        + coordinatorUri
                        + "'");
    }

    /** Keeps the first node, and prefers different hosts. */
    private static String chooseOwners(Set<NodeAddress> nodes) {
        var hosts = new HashSet<String>();
        var ranked = new LinkedHashSet<NodeAddress>();
        for (NodeAddress node : nodes) {
            if (hosts.add(node.host())) ranked.add(node);
        }
        ranked.addAll(nodes);
        return ranked.stream()
                .limit(REPLICATED_OWNERS)
                .map(NodeAddress::uri)
                .collect(Collectors.joining(" "));
    }
}
