package io.lynse.tests.simulation.hosts;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.Growth;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.SimNode;
import io.lynse.tests.simulation.Simulation;

import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks the invariants of placement. The oracle of each group checks the writes and reads. */
final class PlacementChecks {

    private final HostSimulation cluster;
    private final Simulation simulation;

    PlacementChecks(HostSimulation cluster) {
        this.cluster = cluster;
        simulation = cluster.simulation;
    }

    /** Checks a command that has just changed the metadata. */
    void onCommand(Command command, ClusterImage before) {
        ClusterImage after = simulation.metadata.image();
        int minimum = after.durability().minActiveMembers();
        if (minimum > cluster.replicationFactor()) {
            throw new Violation(
                    "min_active_members never exceeds the replication factor",
                    minimum + " after " + command);
        }
        switch (command) {
            case Command.UnderLease(_, var inner) -> onCommand(inner, before);
            case Command.PlaceReplica place -> {
                cluster.statistics.placed++;
                checkDistinctHosts(after, after.group(place.group()));
            }
            case Command.RetireReplica retire -> {
                cluster.statistics.retired++;
                // A member on a dead host has no data, so its removal is not a move.
                HostImage host = HostSimulation.topology(before).hostOf(retire.uri()).orElseThrow();
                if (!cluster.host(host.name()).isDead()) {
                    checkInSyncCount(
                            before.group(retire.group()), after, cluster.replicationFactor());
                }
            }
            case Command.SwitchOver move ->
                    checkInSyncCount(before.group(move.group()), after, Integer.MAX_VALUE);
            case Command.SetReplicationFactor(int previous, int factor) -> {
                if (factor > previous) cluster.statistics.factorsRaised++;
                else cluster.statistics.factorsLowered++;
                simulation.groups.forEach(group -> group.lowerMinimum(minimum));
            }
            case Command.PlaceGroup place -> onGroupPlaced(place.group(), before);
            case Command.RequestGroups _ -> cluster.statistics.groupRequests++;
            case Command.OpenGroups _ -> {
                cluster.statistics.openings++;
                for (ShardGroupImage group : before.openGroups())
                    checkInSyncCount(group, after, Integer.MAX_VALUE);
            }
            case Command.ForgetHost _ -> cluster.statistics.forgotten++;
            default -> {}
        }
    }

    private void onGroupPlaced(ShardGroupId id, ClusterImage before) {
        if (!before.groups().containsKey(id)) {
            cluster.statistics.groupsAdded++;
            simulation.addGroup(id);
            return;
        }
        cluster.statistics.groupsFormedAgain++;
        if (simulation.group(id).hasAcknowledgedWrite()) {
            throw new Violation(
                    "a group with an acknowledged write is never formed again",
                    before.group(id).toString());
        }
        simulation.formAgain(before.group(id));
    }

    /** Checks a member that its host is about to delete. */
    void onDelete(SimNode node) {
        cluster.statistics.deleted++;
        ShardGroupImage group = node.group.image();
        if (group.activeMembers().contains(node.identity())) {
            throw new Violation("no in-sync member is deleted", node.address + " of " + group);
        }
    }

    private static void checkDistinctHosts(ClusterImage image, ShardGroupImage group) {
        Topology topology = HostSimulation.topology(image);
        long hosts =
                group.members().stream()
                        .map(member -> topology.hostOf(member.uri()))
                        .distinct()
                        .count();
        if (hosts < group.members().size()) {
            throw new Violation("a host has at most one member of a group", group.toString());
        }
    }

    /**
     * Checks that a step of a move keeps the size of the in-sync set.
     *
     * @param sufficient the size to which a larger set may shrink
     */
    private static void checkInSyncCount(
            ShardGroupImage before, ClusterImage image, int sufficient) {
        ShardGroupImage after = image.group(before.id());
        if (after.activeMembers().size() < Math.min(before.activeMembers().size(), sufficient)) {
            throw new Violation("no move lowers the in-sync count", before + " became " + after);
        }
    }

    /**
     * Checks that forced promotions have lost nothing. A disk is lost only if another member has
     * its data, so the oracle's allowance for forced promotions does not apply.
     */
    void checkNoWriteLost() {
        long lost = simulation.world.counts.writesLostByForcedPromotion;
        if (lost > 0) {
            throw new Violation("no acknowledged write is lost", "a forced promotion lost " + lost);
        }
    }

    /** Returns why the placement is not final yet, or empty if it has converged. */
    Optional<String> pendingWork() {
        ClusterImage image = simulation.metadata.image();
        Optional<String> growth = pendingGrowth(image);
        if (growth.isPresent()) return growth;
        for (ShardGroupImage group : image.groups().values()) {
            if (group.members().size() != cluster.replicationFactor()
                    || group.activeMembers().size() != cluster.replicationFactor()) {
                return Optional.of("wrong members in " + group);
            }
            for (MemberImage member : group.members()) {
                SimNode node = simulation.node(member);
                if (node == null || !node.identity().equals(member))
                    return Optional.of(member + " is lost");
            }
        }
        // The operator never sets the minimum.
        int minimum = image.durability().minActiveMembers();
        if (minimum != Math.min(Durability.REPLICATED_MINIMUM, cluster.replicationFactor()))
            return Optional.of("min_active_members is " + minimum);
        Map<String, HostImage> hosts = HostSimulation.topology(image).hosts();
        if (hosts.size() != cluster.liveHosts().size())
            return Optional.of("the hosts are " + hosts.keySet());
        var counts = new IntSummaryStatistics();
        for (HostImage listed : hosts.values()) {
            SimHost host = cluster.host(listed.name());
            if (host.isDead() || listed.draining())
                return Optional.of(host.name + " is not forgotten");
            Set<String> stored = host.storedUris();
            if (!HostSimulation.urisOn(image, listed).equals(stored)) {
                return Optional.of(host.name + " stores " + stored);
            }
            counts.accept(stored.size());
        }
        if (counts.getMax() - counts.getMin() > 1)
            return Optional.of("unbalanced members: " + counts);
        Optional<SimPlacementLoop> leader = cluster.leader();
        if (leader.isEmpty()) return Optional.of("there is no leader");
        return leader.get().decide().stream().findFirst().map(action -> "pending " + action);
    }

    private Optional<String> pendingGrowth(ClusterImage image) {
        Growth growth = image.growth();
        if (growth == null) return Optional.empty();
        if (growth.confirmed() < Math.max(image.groups().size(), growth.requested()))
            return Optional.of(growth + " with " + image.groups().values());
        for (HostImage host : HostSimulation.topology(image).hosts().values()) {
            if (image.openGroups().stream().noneMatch(group -> host.hosts(group.primary().uri())))
                return Optional.of(host.name() + " leads no group");
        }
        return Optional.empty();
    }
}
