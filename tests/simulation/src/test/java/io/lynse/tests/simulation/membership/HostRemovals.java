package io.lynse.tests.simulation.membership;

import io.lynse.coordinator.placement.HostRemovalPolicy;
import io.lynse.coordinator.placement.MetadataVoters;
import io.lynse.coordinator.placement.PlacedMember;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.metadata.Command;
import io.lynse.metadata.HostImage;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.membership.MembershipSimulation.Count;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The removals that the operator has begun. The operator checks nothing and trusts the cluster's
 * answers: a host that is reported as drained, or is forgotten, is discarded with its disk.
 */
final class HostRemovals {

    /** How long the operator retries a refused or blocked removal. */
    private static final long RETRY_TIME = 60 * World.SECOND;

    enum Stage {
        REQUEST_DRAIN,
        AWAIT_DRAIN,
        FORGET
    }

    private record Removal(ModelHost host, Stage stage, long giveUpAt) {}

    private final MembershipSimulation simulation;
    private final Map<String, Removal> removals = new TreeMap<>();

    HostRemovals(MembershipSimulation simulation) {
        this.simulation = simulation;
    }

    boolean contains(ModelHost host) {
        return removals.containsKey(host.name);
    }

    /** Moves a removal to a stage, and restarts its retry time. */
    void enter(ModelHost host, Stage stage) {
        removals.put(host.name, new Removal(host, stage, simulation.world.now() + RETRY_TIME));
    }

    Optional<String> pending() {
        return removals.values().stream()
                .findFirst()
                .map(removal -> removal.host().name + " is at " + removal.stage());
    }

    void step() {
        ModelCluster cluster = simulation.first();
        if (removals.isEmpty() || !cluster.hasLeader()) return;
        for (Removal removal : List.copyOf(removals.values())) {
            switch (removal.stage()) {
                case REQUEST_DRAIN -> requestDrain(cluster, removal.host());
                case AWAIT_DRAIN -> awaitDrain(cluster, removal);
                case FORGET -> forget(cluster, removal);
            }
        }
    }

    private void requestDrain(ModelCluster cluster, ModelHost host) {
        if (HostRemovalPolicy.checkDrain(
                                cluster.view(), cluster.voters.observe(), listed(cluster, host))
                        .isEmpty()
                && cluster.propose(new Command.DrainHost(host.name, true))) {
            enter(host, Stage.AWAIT_DRAIN);
        } else {
            simulation.count(Count.DRAIN_REFUSED);
            removals.remove(host.name);
        }
    }

    /** A drain is cancelled only if too few hosts are left. Any other drain must finish. */
    private void awaitDrain(ModelCluster cluster, Removal removal) {
        ModelHost host = removal.host();
        PlacementView view = cluster.view();
        MetadataVoters voters = cluster.voters.observe();
        HostImage listed = listed(cluster, host);
        if (simulation.bug.isDrained(view, voters, listed)) {
            discard(host, Count.DRAINED_AND_DISCARDED);
            enter(host, Stage.FORGET);
        } else if (HostRemovalPolicy.voteObstacle(view, voters, listed).isEmpty()
                && view.achievableMembers() == simulation.replicationFactor) {
            enter(host, Stage.AWAIT_DRAIN);
        } else if (isOverdue(removal) && cluster.propose(new Command.DrainHost(host.name, false))) {
            removals.remove(host.name);
        }
    }

    /** Takes the steps of {@code HostRemovalService.forget}. After a refusal, the host restarts. */
    private void forget(ModelCluster cluster, Removal removal) {
        ModelHost host = removal.host();
        PlacementView view = cluster.view();
        HostImage listed = listed(cluster, host);
        // All hosts run this version, so none needs a seed to restart.
        while (HostRemovalPolicy.checkForget(view, cluster.voters.observe(), Map.of(), listed)
                .isEmpty()) {
            List<PlacedMember> members = view.membersOn(listed);
            if (members.isEmpty()) {
                if (!cluster.propose(new Command.ForgetHost(host.name))) break;
                if (simulation.exists(host.address)) discard(host, Count.FORGOTTEN_AND_DISCARDED);
                removals.remove(host.name);
                return;
            }
            PlacedMember member = members.getFirst();
            long version = view.image().group(member.group()).version();
            if (!cluster.propose(new Command.RetireReplica(member.group(), member.uri(), version)))
                break;
            view = cluster.view();
        }
        if (isOverdue(removal) && simulation.exists(host.address)) {
            simulation.count(Count.FORGET_REFUSED);
            removals.remove(host.name);
            host.start();
        }
    }

    private void discard(ModelHost host, Count reason) {
        simulation.world.trace(84, () -> host.name + " is " + reason);
        simulation.count(reason);
        simulation.hosts.remove(host.address);
    }

    private boolean isOverdue(Removal removal) {
        return simulation.world.now() >= removal.giveUpAt();
    }

    private static HostImage listed(ModelCluster cluster, ModelHost host) {
        return Objects.requireNonNull(cluster.topology().hosts().get(host.name));
    }
}
