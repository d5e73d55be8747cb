package io.lynse.coordinator.placement;

import io.lynse.coordinator.metadata.MetadataAdvice;
import io.lynse.error.LynseError;
import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides whether an operator may drain or forget a host. */
public final class HostRemovalPolicy {

    private HostRemovalPolicy() {}

    /** A larger group of voters can shrink to this size. A smaller group needs one voter. */
    private static final int REPLICATED_VOTERS_MIN = 3;

    /** Returns why the host cannot be drained, or empty if it can. */
    public static Optional<LynseError> checkDrain(
            PlacementView view, MetadataVoters voters, HostImage host) {
        return checkMembersCanMove(view, host)
                .or(() ->
                        voteObstacle(view, voters, host)
                                .flatMap(obstacle ->
                                        conflict(
                                                "cannot drain node "
                                                        + host.name()
                                                        + ": "
                                                        + obstacle)));
    }

    /**
     * Returns whether a draining host has neither a member nor a vote, so that it may be stopped.
     */
    public static boolean isDrained(PlacementView view, MetadataVoters voters, HostImage host) {
        return host.draining()
                && view.membersOn(host).isEmpty()
                && !voters.contains(host)
                && !voters.healthy().isEmpty();
    }

    /**
     * Returns why the votes of the draining hosts cannot move without this host, or empty if they
     * can. The host may be a voter itself, or the replacement that another drain needs.
     */
    public static Optional<String> voteObstacle(
            PlacementView view, MetadataVoters voters, HostImage host) {
        boolean mayReplaceVoter =
                !host.draining()
                        && host.has(HostRole.META)
                        && view.hosts().stream()
                                .anyMatch(other -> other.draining() && voters.contains(other));
        if (!voters.contains(host) && !mayReplaceVoter) return Optional.empty();
        long remaining =
                view.hosts().stream()
                        .filter(other -> !other.name().equals(host.name()))
                        .filter(other -> other.has(HostRole.META) && !other.draining())
                        .filter(other -> view.livenessOf(other) == HostLiveness.UP)
                        .count();
        int needed = voters.all().size() < REPLICATED_VOTERS_MIN ? 1 : REPLICATED_VOTERS_MIN;
        if (remaining >= needed) return Optional.empty();
        return Optional.of(
                (voters.contains(host)
                                ? "the node is a metadata voter, and its vote cannot move. "
                                : "the node must take over the metadata vote of a draining node. ")
                        + "The number of other running meta nodes is %d, but the metadata needs %d. "
                                .formatted(remaining, needed)
                        + "Keep the node running. First start another node with meta in"
                        + " cluster.roles, or add that role to a node and restart it.");
    }

    private static Optional<LynseError> checkMembersCanMove(PlacementView view, HostImage host) {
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
                            + " (the replication factor). Add a node first, or lower the factor"
                            + " with 'lynse cluster set-replication-factor'.");
        }
        return Optional.empty();
    }

    /**
     * Returns why the host and its members cannot be removed now, or empty if they can.
     *
     * @param seedDependent the seed list of each host whose version needs a seed to restart, by
     *     host name
     */
    public static Optional<LynseError> checkForget(
            PlacementView view,
            MetadataVoters voters,
            Map<String, List<String>> seedDependent,
            HostImage host) {
        String prefix = "cannot forget node " + host.name() + ": ";
        if (!view.livenessOf(host).isDown()) {
            return conflict(
                    prefix
                            + "the node is not down. Drain the node, stop it, and retry after a few"
                            + " seconds.");
        }
        if (voters.contains(host) && voters.healthyWithout(host) < voters.quorum()) {
            return conflict(
                    prefix
                            + "the node is a metadata voter, and the other voters have no quorum"
                            + " without it. Start the node again. If its disk is lost, "
                            + MetadataAdvice.RECOVER_FROM_SURVIVORS
                            + ".");
        }
        List<String> stranded = hostsLosingLastSeed(view, seedDependent, host);
        if (!stranded.isEmpty()) {
            return conflict(
                    prefix
                            + "the node is the last seed of "
                            + String.join(", ", stranded)
                            + ", whose version cannot restart without a seed. First upgrade those"
                            + " nodes, or list a remaining node in their cluster.seeds and restart"
                            + " them.");
        }
        return view.membersOn(host).stream()
                .flatMap(member -> removalObstacle(view, member).stream())
                .findFirst()
                .flatMap(obstacle -> conflict(prefix + obstacle));
    }

    /** Returns whether a host can be forgotten only after replacements that have yet to start. */
    static boolean needsDrainToForget(PlacementView view, MetadataVoters voters, HostImage host) {
        return view.delaysReplacement(host)
                && view.membersOn(host).stream().noneMatch(PlacedMember::primary)
                && checkDrain(view, voters, host).isEmpty();
    }

    /**
     * Returns the names of the hosts that would have no seed in the cluster without this host.
     *
     * @param seeds the seed lists as HOST:PORT, by host name
     */
    public static List<String> hostsLosingLastSeed(
            PlacementView view, Map<String, List<String>> seeds, HostImage host) {
        Set<String> remaining =
                view.hosts().stream()
                        .filter(other -> !other.name().equals(host.name()))
                        .map(HostRemovalPolicy::address)
                        .collect(Collectors.toSet());
        return seeds.entrySet().stream()
                .filter(other -> !other.getKey().equals(host.name()))
                .filter(other ->
                        other.getValue().stream().anyMatch(address(host)::equalsIgnoreCase))
                .filter(other ->
                        other.getValue().stream()
                                .map(seed -> seed.toLowerCase(Locale.ROOT))
                                .noneMatch(remaining::contains))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static String address(HostImage host) {
        return HostedUri.parse(host.uri()).orElseThrow().address();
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
