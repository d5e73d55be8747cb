package io.lynse.tests.simulation;

import io.lynse.model.cluster.DataIntegrity;
import io.lynse.shard.replication.Divergence;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.MemberReport;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Corrupts stored data, and plays the operator who decides when members diverge and no majority
 * exists. It always leaves another in-sync member with intact data.
 */
final class CorruptionFaults {

    private final Simulation simulation;
    private final World world;
    private final List<SimNode> nodes;
    private final RandomSource random;
    private boolean stopped;
    // Every corrupt value is unique, because two equal ones could outvote the correct one.
    private long lastCorruptValue;
    private final Set<SimGroup> awaitingOperator = new HashSet<>();

    CorruptionFaults(Simulation simulation, List<SimNode> nodes) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.nodes = nodes;
        random = world.randomSource("damage");
    }

    void start() {
        if (random.chance(0.6)) scheduleNext();
    }

    void stop() {
        stopped = true;
    }

    private void scheduleNext() {
        world.schedule(
                random.between(2 * World.SECOND, 12 * World.SECOND),
                () -> {
                    if (stopped) return;
                    SimNode node = nodes.get(random.below(nodes.size()));
                    int kind = random.below(10);
                    if (node.group.hasIntactPeer(node)) {
                        if (kind < 3) {
                            destroyLog(node);
                        } else if (node.isUp()) corruptRow(node, kind < 7);
                    }
                    scheduleNext();
                });
    }

    /**
     * Corrupts one row of a node.
     *
     * @param detectable whether the row's own checksum detects it; otherwise it simulates a bug
     *     that applied an entry wrongly
     */
    private void corruptRow(SimNode node, boolean detectable) {
        var keys = new ArrayList<>(node.rows().values().keySet());
        if (keys.isEmpty()) return;
        // The last keys are rarely overwritten.
        int key = random.chance(0.5) ? keys.getLast() : keys.get(random.below(keys.size()));
        long corruptValue = --lastCorruptValue;
        node.rows().corrupt(key, corruptValue, detectable);
        if (random.chance(0.5)) {
            node.disk.corruptCheckpointRow(key, node.rows().value(key), corruptValue, detectable);
        }
        node.disk.markCorrupted();
        world.counts.faults++;
        world.counts.corruptions++;
        node.trace(50, () -> "has another row " + key + (detectable ? ", against its hash" : ""));
    }

    /** Makes the node's log unreadable for its next start. */
    private void destroyLog(SimNode node) {
        node.crash();
        node.group.corruptionChecks.onDataDestroyed(node);
        node.disk.destroyLog();
        world.counts.corruptions++;
        node.trace(51, () -> "has lost its log");
        simulation.restartLater(node);
    }

    /**
     * Receives a member's report. If it shows divergence, the operator marks the wrong members as
     * corrupt after a delay.
     */
    void onReport(SimNode node, MemberReport report) {
        node.group.corruptionChecks.onReport(node, report);
        Divergence divergence = report.divergence();
        if (divergence == null || !awaitingOperator.add(node.group)) return;
        world.schedule(
                random.between(World.SECOND / 2, 2 * World.SECOND),
                () -> {
                    awaitingOperator.remove(node.group);
                    for (SimNode member : node.group.nodes) {
                        if (member.isUp() && !member.isIntact()) {
                            member.deliver(
                                    new Event.CorruptionDetected(
                                            DataIntegrity.CORRUPT, "an operator says so"));
                        }
                    }
                    world.counts.operatorDecisions++;
                });
    }
}
