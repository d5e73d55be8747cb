package io.lynse.coordinator.placement;

import io.lynse.error.LynseError;
import io.lynse.metadata.HostImage;

import java.util.Optional;

/** Decides whether an operator may drain or forget a host. */
public final class HostRemovalPolicy {

    private HostRemovalPolicy() {}

    /** Returns why the host cannot be drained, or empty if it can. */
    public static Optional<LynseError> checkDrain(PlacementView view, HostImage host) {
        if (host.draining() || view.membersOn(host).isEmpty()) return Optional.empty();
        long remaining = otherEligibleHosts(view, host);
        int minimum = view.image().durability().minActiveMembers();
        int replicationFactor = view.topology().replicationFactor();
        String shortage =
                "cannot drain node %s: the number of remaining ingest nodes would be %d, but "
                        .formatted(host.name(), remaining);
        if (remaining < minimum) {
            return conflict(
                    shortage
                            + "writes need %d (min_active_members). Add a node first."
                                    .formatted(minimum));
        }
        if (remaining < replicationFactor) {
            return conflict(
                    shortage
                            + "each shard group needs "
                            + replicationFactor
                            + " (cluster.replication_factor). Add a node first. To continue with"
                            + " fewer replicas, stop the node and forget it.");
        }
        return Optional.empty();
    }

    /** Returns why the host and its members cannot be removed now, or empty if they can. */
    public static Optional<LynseError> checkForget(PlacementView view, HostImage host) {
        String prefix = "cannot forget node " + host.name() + ": ";
        if (!view.livenessOf(host).isDown()) {
            return conflict(
                    prefix
                            + "the node is not down. Drain the node, stop it, and retry after a few"
                            + " seconds.");
        }
        return view.membersOn(host).stream()
                .flatMap(member -> removalObstacle(view, member).stream())
                .findFirst()
                .flatMap(obstacle -> conflict(prefix + obstacle));
    }

    private static Optional<String> removalObstacle(PlacementView view, PlacedMember member) {
        if (member.primary()) {
            return Optional.of(
                    "the node has the primary of shard group "
                            + member.group()
                            + ". Wait for the failover. If no in-sync replica is left, start the"
                            + " node or use force-promote.");
        }
        long reliable = view.reliableWithout(member);
        int minimum = view.image().durability().minActiveMembers();
        long achievable =
                Math.min(
                        view.topology().replicationFactor(),
                        otherEligibleHosts(view, member.host()));
        String shortage =
                "the number of responsive in-sync members of shard group %s is %d, but "
                        .formatted(member.group(), reliable);
        if (reliable < achievable) {
            return Optional.of(
                    shortage
                            + "the other nodes can hold "
                            + achievable
                            + ". Wait until the replacements are in sync, and retry.");
        }
        if (reliable < minimum) {
            return Optional.of(
                    shortage
                            + "writes need "
                            + minimum
                            + ". Add a node, or lower min_active_members first.");
        }
        return Optional.empty();
    }

    private static long otherEligibleHosts(PlacementView view, HostImage host) {
        return view.hosts().stream()
                .filter(other -> !other.name().equals(host.name()) && view.isEligible(other))
                .count();
    }

    private static Optional<LynseError> conflict(String reason) {
        return Optional.of(new LynseError.Conflict(reason));
    }
}
