package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.HostLayout;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Decides whether to follow, form or wait for the metadata owners.
 *
 * <p>A second Raft group must never be formed. A group is therefore formed only if every configured
 * node has responded, and none stores metadata or belongs to a cluster. The group id is derived
 * from the owners' node ids, so concurrent coordinators form the same group and can recognize a
 * partly formed one.
 */
final class FormationPolicy {

    private static final String RESTORE_HINT =
            ". A new cluster can restore an object store's data with --restore-from-bucket";

    private FormationPolicy() {}

    /**
     * Makes the decision.
     *
     * @param wanted the owners to use if the cluster does not exist yet
     * @param responses the response of every configured node, owner or not; null if the node did
     *     not respond
     * @param clusterId the cluster that this coordinator belongs to, or null if it is not known yet
     */
    static FormationDecision decide(
            List<NodeAddress> wanted,
            Map<NodeAddress, @Nullable OwnerState> responses,
            @Nullable String clusterId) {
        Map<NodeAddress, @Nullable OwnerState> states = withoutLeftovers(responses);
        Map<String, List<NodeAddress>> clusters = new TreeMap<>();
        Map<String, List<NodeAddress>> members = new TreeMap<>();
        Map<UUID, List<NodeAddress>> groups = new TreeMap<>();
        List<NodeAddress> unresponsive = new ArrayList<>();
        states.forEach((node, state) -> {
            if (state == null) unresponsive.add(node);
            if (state != null && state.memberOf() != null) {
                members.computeIfAbsent(state.memberOf(), _ -> new ArrayList<>()).add(node);
            }
            if (state == null || state.group() == null) return;
            groups.computeIfAbsent(state.group(), _ -> new ArrayList<>()).add(node);
            if (state.clusterId() != null) {
                clusters.computeIfAbsent(state.clusterId(), _ -> new ArrayList<>()).add(node);
            }
        });
        if (clusterId != null) return decideForKnownCluster(clusterId, clusters, states);
        if (clusters.size() > 1) {
            return new FormationDecision.Fail(
                    "the configured nodes store the metadata of different clusters: "
                            + describe(clusters));
        }
        if (clusters.size() == 1) {
            var only = clusters.entrySet().iterator().next();
            return new FormationDecision.Follow(
                    only.getKey(), withUnresponsiveOwners(only.getValue(), states));
        }
        if (groups.size() > 1) {
            return new FormationDecision.Fail(
                    "the configured nodes belong to different Raft groups of metadata owners: "
                            + describe(groups));
        }
        // If any node is a cluster member, the group is not new. Its owners have just restarted and
        // are still loading.
        if (groups.size() == 1 && !members.isEmpty()) {
            return new FormationDecision.Wait(pendingNodes(states));
        }
        if (groups.size() == 1) return seed(groups.keySet().iterator().next(), wanted, states);
        if (!unresponsive.isEmpty()) return new FormationDecision.Wait(unresponsive);
        return members.isEmpty() ? form(wanted, states) : metadataLost(members, states.keySet());
    }

    /**
     * Ignores the leftover metadata on removed owners, which does not show that the cluster still
     * has owners.
     */
    private static Map<NodeAddress, @Nullable OwnerState> withoutLeftovers(
            Map<NodeAddress, @Nullable OwnerState> responses) {
        var byAddress = new HashMap<String, OwnerState>();
        responses.forEach((node, state) -> {
            if (state != null) byAddress.put(node.grpcAddress(), state);
        });
        var states = new LinkedHashMap<NodeAddress, @Nullable OwnerState>();
        responses.forEach((node, state) ->
                states.put(node, state == null ? null : state.withoutLeftovers(byAddress)));
        return states;
    }

    /**
     * Checks that a discovered cluster is the configured one. Membership changes over time, so one
     * common member is enough.
     *
     * @return an error message, or null if the clusters match
     */
    static @Nullable String clusterMismatch(ClusterImage found, ClusterConfig configured) {
        HostLayout layout = configured.hostLayout();
        if (layout != null) return hostMismatch(found, layout);
        var members = new TreeSet<String>();
        found.groups()
                .values()
                .forEach(group -> group.members().forEach(member -> members.add(member.uri())));
        boolean shared =
                configured.groups().stream()
                        .anyMatch(group ->
                                members.contains(group.primary().uri())
                                        || group.replicas().stream()
                                                .anyMatch(replica ->
                                                        members.contains(replica.address().uri())));
        if (shared) return null;
        return "a configured owner stores the metadata of cluster "
                + found.clusterId()
                + ", whose members are "
                + members
                + ", and none of them is in --cluster-config. Clusters cannot share metadata"
                + " owners: correct the metadata owners or the shard groups";
    }

    /**
     * Checks that a host may join a discovered cluster. A duplicate name is rejected here, before
     * the host can act on the replicas that are placed under that name.
     */
    private static @Nullable String hostMismatch(ClusterImage found, HostLayout layout) {
        Topology topology = found.topology();
        if (topology == null) {
            return "the seeds store the metadata of cluster "
                    + found.clusterId()
                    + ", which was formed from cluster.json; correct cluster.seeds or data_dir";
        }
        List<String> hosts = topology.hosts().values().stream().map(HostImage::uri).toList();
        if (layout.nodes().stream().map(NodeAddress::uri).noneMatch(hosts::contains)) {
            return "a seed stores the metadata of cluster "
                    + found.clusterId()
                    + ", whose nodes are "
                    + hosts
                    + ", and none of them is in cluster.seeds; correct cluster.seeds, or the"
                    + " data_dir of that seed";
        }
        HostImage self = layout.self();
        HostImage registered = topology.hosts().get(self.name());
        if (registered == null
                || registered.nodeId().equals(self.nodeId())
                || registered.uri().equals(self.uri())) {
            return null;
        }
        return "cluster.node_id '"
                + self.name()
                + "' belongs to the node at "
                + registered.uri()
                + "; give this node a unique cluster.node_id. If that node is permanently gone,"
                + " run: lynse cluster forget "
                + self.name();
    }

    /** Returns the hosts that the responding owners of a cluster list as voters. */
    static List<NodeAddress> votingHosts(
            String clusterId, Map<NodeAddress, @Nullable OwnerState> states) {
        var voters = new ArrayList<NodeAddress>();
        states.forEach((node, state) -> {
            if (state == null || !clusterId.equals(state.clusterId())) return;
            state.owners().forEach(owner -> voters.add(node.peerAt(owner.address())));
        });
        return voters;
    }

    /** Returns the name of the setting that lists the nodes, for error messages. */
    static String nodesSetting(Collection<NodeAddress> nodes) {
        return areHosts(nodes) ? "cluster.seeds" : "--cluster-config";
    }

    private static boolean areHosts(Collection<NodeAddress> nodes) {
        return nodes.stream().anyMatch(NodeAddress::isHosted);
    }

    private static FormationDecision.Fail noHostStoresMetadata(String clusterId) {
        return new FormationDecision.Fail(
                "no known node stores the metadata of cluster "
                        + clusterId
                        + ". Add a current meta node to cluster.seeds; or start the meta nodes with"
                        + " their original data_dir (not a backup: older metadata lacks the"
                        + " newer replicas). If those directories are lost, "
                        + MetadataAdvice.RECOVER_FROM_SURVIVORS
                        + ". Form a new cluster only if no node has data left"
                        + RESTORE_HINT);
    }

    private static FormationDecision decideForKnownCluster(
            String clusterId,
            Map<String, List<NodeAddress>> clusters,
            Map<NodeAddress, @Nullable OwnerState> states) {
        List<NodeAddress> owners = clusters.get(clusterId);
        if (owners != null) {
            List<OwnerState> current =
                    CommittedOwners.ofNewestGroup(
                            clusterId, states.values().stream().filter(Objects::nonNull).toList());
            List<NodeAddress> following =
                    owners.stream().filter(owner -> current.contains(states.get(owner))).toList();
            return new FormationDecision.Follow(
                    clusterId, withUnresponsiveOwners(following, states));
        }
        if (!clusters.isEmpty()) {
            return new FormationDecision.Fail(
                    "this coordinator belongs to cluster "
                            + clusterId
                            + ", but the configured nodes store the metadata of other clusters: "
                            + describe(clusters)
                            + (areHosts(states.keySet())
                                    ? "; check cluster.seeds. Use a different data_dir only if this"
                                            + " node is meant"
                                    : "; correct --cluster-config, or use a different"
                                            + " --cluster-state file")
                            + " to join another cluster");
        }
        // An owner that has just started does not know its cluster id yet.
        List<NodeAddress> pending = pendingNodes(states);
        if (!pending.isEmpty()) return new FormationDecision.Wait(pending);
        if (areHosts(states.keySet())) return noHostStoresMetadata(clusterId);
        return new FormationDecision.Fail(
                "no configured node stores the metadata of cluster "
                        + clusterId
                        + " any more: the owners' data was lost. Restore an owner's data directory;"
                        + " or recreate the metadata from this coordinator's cache with "
                        + MetadataRecovery.COMMAND
                        + "; or create a new cluster on other nodes, with a different"
                        + " --cluster-state. Keep the data directories of the present nodes, which"
                        + " hold the only copies of the rows"
                        + RESTORE_HINT);
    }

    /**
     * Reports a cluster whose members exist but whose metadata does not. Nodes remember their
     * cluster even if the owners' data and all caches are lost.
     */
    private static FormationDecision.Fail metadataLost(
            Map<String, List<NodeAddress>> members, Collection<NodeAddress> nodes) {
        if (members.size() > 1) {
            return new FormationDecision.Fail(
                    "the configured nodes are members of different clusters: "
                            + describe(members)
                            + "; correct "
                            + nodesSetting(nodes));
        }
        if (areHosts(nodes)) return noHostStoresMetadata(members.keySet().iterator().next());
        return new FormationDecision.Fail(
                "no configured node stores the metadata of cluster "
                        + members.keySet().iterator().next()
                        + ", although "
                        + members.values().iterator().next()
                        + " are its members: the owners are missing from the configuration, or"
                        + " their data was lost. List them in metadata_owners; or restore an"
                        + " owner's data directory; or recreate the metadata from a coordinator's"
                        + " cache with "
                        + MetadataRecovery.COMMAND
                        + "; or create a new cluster on other nodes. Keep the members' data"
                        + " directories, which hold the only copies of the rows");
    }

    /**
     * Returns the responding owners, followed by the unresponsive owners that they list, which may
     * return soon.
     */
    private static List<NodeAddress> withUnresponsiveOwners(
            List<NodeAddress> respondingOwners, Map<NodeAddress, @Nullable OwnerState> states) {
        var known = new HashSet<String>();
        for (NodeAddress node : respondingOwners) {
            OwnerState state = states.get(node);
            if (state != null) state.owners().forEach(owner -> known.add(owner.address()));
        }
        var all = new ArrayList<>(respondingOwners);
        states.forEach((address, state) -> {
            if (state == null && known.contains(address.grpcAddress())) all.add(address);
        });
        return all;
    }

    private static FormationDecision seed(
            UUID group, List<NodeAddress> wanted, Map<NodeAddress, @Nullable OwnerState> states) {
        Map<NodeId, NodeAddress> addresses = new LinkedHashMap<>();
        List<OwnerState.Owner> owners = new ArrayList<>();
        states.forEach((node, state) -> {
            if (state == null) return;
            addresses.put(state.node(), node);
            if (owners.isEmpty() && group.equals(state.group())) {
                owners.addAll(state.owners());
            }
        });
        List<NodeAddress> known =
                owners.stream()
                        .map(owner -> addresses.get(owner.node()))
                        .filter(node -> node != null)
                        .toList();
        if (known.isEmpty()) return resumeFormation(group, wanted, states);
        List<NodeAddress> missing =
                known.stream().filter(node -> lacksMembership(states.get(node))).toList();
        return new FormationDecision.Seed(group, owners, known, missing);
    }

    /**
     * Handles a Raft group whose membership no node reports. A node knows only its group id until
     * Raft has started, and it loses the membership if it stopped before the first election. If
     * this coordinator would form the same group, it repeats the formation.
     */
    private static FormationDecision resumeFormation(
            UUID group, List<NodeAddress> wanted, Map<NodeAddress, @Nullable OwnerState> states) {
        boolean allResponded = wanted.stream().allMatch(node -> states.get(node) != null);
        if (allResponded
                && form(wanted, states) instanceof FormationDecision.Form same
                && same.group().equals(group)) {
            return same;
        }
        return new FormationDecision.Wait(pendingNodes(states));
    }

    private static List<NodeAddress> pendingNodes(Map<NodeAddress, @Nullable OwnerState> states) {
        return states.entrySet().stream()
                .filter(node -> !isReady(node.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether a node has responded and, if it is an owner, knows its cluster id. */
    private static boolean isReady(@Nullable OwnerState state) {
        return state != null && (state.group() == null || state.clusterId() != null);
    }

    private static boolean lacksMembership(@Nullable OwnerState state) {
        return state != null && state.owners().isEmpty();
    }

    private static FormationDecision form(
            List<NodeAddress> wanted, Map<NodeAddress, @Nullable OwnerState> states) {
        String ids =
                wanted.stream()
                        .map(node -> {
                            OwnerState state = states.get(node);
                            if (state == null) {
                                throw new IllegalArgumentException(
                                        "the requested owner " + node + " was not queried");
                            }
                            return state.node().value();
                        })
                        .sorted()
                        .collect(Collectors.joining(" "));
        return new FormationDecision.Form(
                UUID.nameUUIDFromBytes(ids.getBytes(StandardCharsets.UTF_8)), wanted);
    }

    private static String describe(Map<?, List<NodeAddress>> nodes) {
        return nodes.entrySet().stream()
                .map(entry -> entry.getKey() + " on " + entry.getValue())
                .collect(Collectors.joining(", "));
    }
}
