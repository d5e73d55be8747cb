package io.lynse.tests.simulation;

import io.lynse.coordinator.failover.ForcedPromotion;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;

/**
 * The coordinator's side of a forced promotion. It proposes the promotion, notifies every member,
 * and reports the members that did not confirm.
 */
final class SimForcedPromotion {

    private static final long RETRY_INTERVAL = 100 * World.MILLI;
    private static final int ROUNDS = 30;

    private final SimCoordinator coordinator;
    private final Simulation simulation;
    private final SimGroup group;
    private final MemberImage candidate;
    private final LeaseEpoch lease;

    SimForcedPromotion(
            SimCoordinator coordinator,
            Simulation simulation,
            SimGroup group,
            MemberImage candidate,
            LeaseEpoch lease) {
        this.coordinator = coordinator;
        this.simulation = simulation;
        this.group = group;
        this.candidate = candidate;
        this.lease = lease;
    }

    /** First asks the candidate for its highest epoch, because the new epoch must be above it. */
    void start() {
        simulation.sendToNode(
                coordinator.address,
                candidate.uri(),
                node ->
                        node.report(report ->
                                simulation.network.send(
                                        node.address,
                                        coordinator.address,
                                        () -> coordinator.whenUp(() -> promote(report.seen())))));
    }

    private void promote(Epoch seen) {
        ShardGroupImage now = coordinator.group(group.id);
        coordinator.proposeForDecision(
                new Command.UnderLease(
                        lease, new Command.ForcePromote(group.id, candidate, now.epoch(), seen)),
                (decision, after) -> {
                    if (!(decision instanceof Decision.Accepted)) return;
                    simulation.world.trace(12, () -> coordinator.address + " forces " + candidate);
                    var forced = new ForcedPromotion[] {ForcedPromotion.of(after.group(group.id))};
                    notifyMembers(forced, ROUNDS);
                });
    }

    private void notifyMembers(ForcedPromotion[] forced, int rounds) {
        if (simulation.bug.isKnownToAll(forced[0])) {
            simulation.world.trace(13, () -> "operator: " + forced[0].auditSummary());
            group.oracle.onForcedPromotionConfirmed(forced[0].epoch());
            return;
        }
        if (rounds == 0) {
            simulation.world.trace(14, () -> "operator: " + forced[0].auditSummary());
            return;
        }
        ShardGroupImage current = coordinator.group(group.id);
        for (MemberImage member : forced[0].unconfirmed()) {
            simulation.sendToNode(
                    coordinator.address,
                    member.uri(),
                    node -> {
                        MemberImage identity = node.identity();
                        node.probe(
                                coordinator.assignment(current),
                                report ->
                                        simulation.network.send(
                                                node.address,
                                                coordinator.address,
                                                () ->
                                                        coordinator.whenUp(() ->
                                                                forced[0] =
                                                                        forced[0].withReport(
                                                                                identity,
                                                                                report.seen()))));
                    });
        }
        coordinator.schedule(RETRY_INTERVAL, () -> notifyMembers(forced, rounds - 1));
    }
}
