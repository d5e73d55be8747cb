package io.lynse.tests.simulation.hosts;

import io.lynse.coordinator.placement.FactorChange;
import io.lynse.coordinator.placement.HostRemovalPolicy;
import io.lynse.coordinator.placement.MetadataVoters;
import io.lynse.coordinator.placement.PlacedMember;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.replication.MemberReport;
import io.lynse.tests.simulation.SimCoordinator;
import io.lynse.tests.simulation.SimGroup;
import io.lynse.tests.simulation.SimNode;
import io.lynse.tests.simulation.World;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An operator who drains and forgets hosts and changes the replication factor, as far as the
 * policies allow, and forces a promotion if a lost disk blocks a group.
 */
final class SimOperator {

    private static final long INTERVAL = 400 * World.MILLI;

    /** Long enough for a promotion that is already under way to finish. */
    private static final long FORCE_DELAY = 1_500 * World.MILLI;

    /** The simulated metadata does not run on the hosts. */
    private static final MetadataVoters EXTERNAL_VOTERS = new MetadataVoters(Set.of(), Set.of());

    private final HostSimulation cluster;
    private final Map<ShardGroupId, Long> blockedSince = new HashMap<>();

    SimOperator(HostSimulation cluster) {
        this.cluster = cluster;
        removeHostsPeriodically();
    }

    /** Starts or cancels a drain. Does nothing if there is no leader or the policy rejects it. */
    void drain(SimHost host, boolean draining) {
        cluster.leader()
                .ifPresent(leader -> {
                    PlacementView view = leader.view();
                    HostImage listed = view.topology().hosts().get(host.name);
                    if (listed != null
                            && (!draining
                                    || HostRemovalPolicy.checkDrain(view, EXTERNAL_VOTERS, listed)
                                            .isEmpty())) {
                        leader.propose(new Command.DrainHost(host.name, draining));
                    }
                });
    }

    /** Confirms another factor. Does nothing if there is no leader or the policy rejects it. */
    void setReplicationFactor(int factor) {
        SimPlacementLoop leader = cluster.leader().orElse(null);
        if (leader == null) return;
        PlacementView view = leader.view();
        if (FactorChange.obstacle(view, factor).isEmpty()) {
            leader.propose(
                    new Command.SetReplicationFactor(view.topology().replicationFactor(), factor));
        }
    }

    /** Requests groups, as a wide collection does. Does nothing if there is no leader. */
    void requestGroups(int groups) {
        cluster.leader().ifPresent(leader -> leader.propose(new Command.RequestGroups(groups)));
    }

    /**
     * Forces a promotion in each group that a lost disk has blocked for some time. All live hosts
     * must be running.
     */
    void unblockGroups() {
        long now = cluster.simulation.world.now();
        SimCoordinator leader = cluster.simulation.leader();
        for (SimGroup group : cluster.simulation.groups) {
            // A forming group must recover without an operator.
            if (cluster.simulation.metadata.image().isForming(group.id)) continue;
            Optional<SimNode> survivor = memberToForce(group);
            if (survivor.isEmpty()) {
                blockedSince.remove(group.id);
            } else if (now - blockedSince.computeIfAbsent(group.id, _ -> now) >= FORCE_DELAY
                    && leader != null) {
                blockedSince.remove(group.id);
                leader.forcePromote(group, survivor.get().identity());
            }
        }
    }

    /**
     * Returns the member to promote if failover cannot act. There are two such cases. The only
     * in-sync member with a disk has restarted, and its witness never responds again. Or a member
     * lost its disk just as it was promoted, and the other members are stale.
     */
    private Optional<SimNode> memberToForce(SimGroup group) {
        List<MemberImage> inSync = group.image().activeMembers();
        List<SimNode> survivors = withDisk(inSync);
        if (survivors.isEmpty()) {
            return withDisk(group.image().members()).stream()
                    .max(
                            Comparator.comparing((SimNode node) -> report(node).lastEpoch())
                                    .thenComparing(node -> report(node).last()));
        }
        boolean witnessIsDead =
                inSync.stream().anyMatch(member -> cluster.simulation.node(member) == null);
        return survivors.size() == 1 && witnessIsDead && report(survivors.getFirst()).unverified()
                ? Optional.of(survivors.getFirst())
                : Optional.empty();
    }

    private List<SimNode> withDisk(List<MemberImage> members) {
        var nodes = new ArrayList<SimNode>();
        for (MemberImage member : members) {
            SimNode node = cluster.simulation.node(member);
            if (node != null && node.identity().equals(member)) nodes.add(node);
        }
        return nodes;
    }

    /** Returns the report of a running node. */
    private static MemberReport report(SimNode node) {
        var reports = new ArrayList<MemberReport>();
        node.report(reports::add);
        return reports.getFirst();
    }

    /** Stops each drained host, and takes one step to forget each dead host. */
    private void removeHostsPeriodically() {
        cluster.simulation.world.schedule(INTERVAL, this::removeHostsPeriodically);
        ClusterImage image = cluster.simulation.metadata.image();
        for (HostImage listed : HostSimulation.topology(image).hosts().values()) {
            SimHost host = cluster.host(listed.name());
            if (host.isDead()) {
                cluster.leader().ifPresent(leader -> forget(leader, host));
            } else if (listed.draining() && HostSimulation.urisOn(image, listed).isEmpty()) {
                host.die();
            }
        }
    }

    private static void forget(SimPlacementLoop leader, SimHost host) {
        PlacementView view = leader.view();
        HostImage listed = view.topology().hosts().get(host.name);
        if (listed == null
                || HostRemovalPolicy.checkForget(view, EXTERNAL_VOTERS, Map.of(), listed)
                        .isPresent()) return;
        List<PlacedMember> members = view.membersOn(listed);
        if (members.isEmpty()) {
            leader.propose(new Command.ForgetHost(host.name));
            return;
        }
        PlacedMember member = members.getFirst();
        long version = view.image().group(member.group()).version();
        leader.propose(new Command.RetireReplica(member.group(), member.uri(), version));
    }
}
