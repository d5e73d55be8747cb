package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.ShardGroupId;

import java.util.function.Function;
import java.util.function.Supplier;

/** Validates the commands that change the hosts of a cluster and the members that they run. */
final class HostRules {

    private HostRules() {}

    static Decision register(ClusterImage image, HostImage host) {
        return onTopology(image, topology -> register(image, topology, host));
    }

    private static Decision register(ClusterImage image, Topology topology, HostImage host) {
        for (HostImage other : topology.hosts().values()) {
            if (other.name().equals(host.name())) continue;
            if (other.nodeId().equals(host.nodeId())) {
                return conflict(
                        "node %s uses the data directory of node %s, or a copy of it: set"
                            + " cluster.node_id to %s, or keep the directory and set data_dir to a"
                            + " new path",
                        host.name(), other.name(), other.name());
            }
            if (other.uri().equals(host.uri())) {
                return conflict(
                        "node %s has the address %s, which belongs to node %s: use another address,"
                                + " or run 'lynse cluster forget %s' if that node is gone",
                        host.name(), host.uri(), other.name(), other.name());
            }
        }
        HostImage known = topology.hosts().get(host.name());
        if (known == null) {
            return topology.hosts().size() >= Topology.HOSTS_MAX
                    ? conflict(
                            "the cluster already has the maximum of %s nodes: remove unused nodes"
                                    + " with 'lynse cluster forget'",
                            Topology.HOSTS_MAX)
                    : Decision.accepted(new MetadataRecord.HostChanged(host));
        }
        if (!known.uri().equals(host.uri())) {
            if (!known.nodeId().equals(host.nodeId())) {
                return conflict(
                        "the name %s belongs to the node at %s: give the node at %s its own"
                            + " cluster.node_id, or run 'lynse cluster forget %s' if the other node"
                            + " is gone",
                        host.name(), known.uri(), host.uri(), host.name());
            }
            // A member's URI contains the address of its host.
            if (memberCount(image, known) > 0) {
                return conflict(
                        "node %s has replicas at %s and cannot move to %s: restore its address with"
                                + " cluster.advertise, or join with a new cluster.node_id and a new"
                                + " data_dir, and keep the old directory",
                        host.name(), known.uri(), host.uri());
            }
        }
        return change(known, host.withDraining(known.draining()));
    }

    static Decision drain(ClusterImage image, String name, boolean draining) {
        return onHost(image, name, host -> change(host, host.withDraining(draining)));
    }

    static Decision forget(ClusterImage image, String name) {
        return onHost(
                image,
                name,
                host -> {
                    long members = memberCount(image, host);
                    return members == 0
                            ? Decision.accepted(new MetadataRecord.HostForgotten(name))
                            : conflict(
                                    "node %s is still a member of %s shard group(s): run 'lynse"
                                            + " cluster drain %s' and wait until its replicas have"
                                            + " moved",
                                    name, members, name);
                });
    }

    static Decision place(ClusterImage image, Command.PlaceReplica place) {
        return atVersion(
                image,
                place.group(),
                place.version(),
                () -> onHost(image, place.host(), host -> place(image, place.group(), host)));
    }

    private static Decision place(ClusterImage image, ShardGroupId id, HostImage host) {
        ShardGroupImage group = image.group(id);
        if (!host.has(HostRole.INGEST)) {
            return conflict(
                    "node %s cannot store a replica: add ingest to its cluster.roles", host.name());
        }
        if (host.draining()) {
            return conflict("node %s is draining and accepts no new replicas", host.name());
        }
        if (group.members().stream().anyMatch(member -> host.hosts(member.uri()))) {
            return conflict("node %s already has a member of shard group %s", host.name(), id);
        }
        if (group.replicas().size() >= Decision.REPLICAS_MAX) {
            return conflict("a shard group can have at most %s replicas", Decision.REPLICAS_MAX);
        }
        return onTopology(
                image,
                topology -> {
                    long serial = topology.nextSerial();
                    return Decision.accepted(
                            new MetadataRecord.ReplicaPlaced(
                                    id, host.newMember(id, serial).uri(), serial));
                });
    }

    static Decision retire(ClusterImage image, Command.RetireReplica retire) {
        return atVersion(
                image,
                retire.group(),
                retire.version(),
                () -> ReplicaRules.remove(image, retire.group(), retire.uri()));
    }

    /** Rejects a command that names a member's address if the cluster places members itself. */
    static Decision unlessPlaced(ClusterImage image, Supplier<Decision> decide) {
        return image.topology() == null
                ? decide.get()
                : conflict(
                        "a cluster of equal nodes places its shard groups and replicas"
                            + " automatically: start another node to add capacity, or run 'lynse"
                            + " cluster drain NODE' to empty a node");
    }

    private static Decision change(HostImage known, HostImage next) {
        return next.equals(known)
                ? Decision.noChange()
                : Decision.accepted(new MetadataRecord.HostChanged(next));
    }

    private static long memberCount(ClusterImage image, HostImage host) {
        return image.groups().values().stream()
                .flatMap(group -> group.members().stream())
                .filter(member -> host.hosts(member.uri()))
                .count();
    }

    private static Decision atVersion(
            ClusterImage image, ShardGroupId id, long version, Supplier<Decision> decide) {
        ShardGroupImage group = image.groups().get(id);
        if (group == null) {
            return Decision.rejected(new LynseError.NotFound("shard group", id.value()));
        }
        return group.version() == version
                ? decide.get()
                : conflict("shard group %s is at version %s, not %s", id, group.version(), version);
    }

    private static Decision onHost(
            ClusterImage image, String name, Function<HostImage, Decision> decide) {
        return onTopology(
                image,
                topology -> {
                    HostImage host = topology.hosts().get(name);
                    return host == null
                            ? Decision.rejected(new LynseError.NotFound("node", name))
                            : decide.apply(host);
                });
    }

    static Decision onTopology(ClusterImage image, Function<Topology, Decision> decide) {
        Topology topology = image.topology();
        return topology == null
                ? conflict(
                        "this cluster was created from cluster.json and has no equal nodes: add and"
                                + " remove the replicas of its shard groups instead")
                : decide.apply(topology);
    }

    static Decision conflict(String format, Object... values) {
        return Decision.rejected(new LynseError.Conflict(format.formatted(values)));
    }
}
