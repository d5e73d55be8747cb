package io.lynse.tests.simulation;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Partitions one coordinator, preferably the leader, from nodes of one group that all other
 * coordinators can reach. The partition is one-way or two-way.
 */
final class CoordinatorIsolation {

    private final Simulation simulation;
    private final World world;
    private final RandomSource random;
    private final List<SimCoordinator> coordinators;
    // Stays partitioned when earlier temporary partitions are healed.
    private @Nullable String permanentlyIsolated;

    CoordinatorIsolation(Simulation simulation, List<SimCoordinator> coordinators) {
        this.simulation = simulation;
        this.world = simulation.world;
        random = simulation.world.randomSource("lonely leader");
        this.coordinators = coordinators;
    }

    /** Temporarily partitions the coordinator from the primary, or from its whole group. */
    void isolateTemporarily(SimNode primary, long duration) {
        String isolated = chooseCoordinator();
        List<SimNode> from = random.chance(0.5) ? List.of(primary) : primary.group.nodes;
        partition(isolated, from);
        world.schedule(
                duration,
                () -> {
                    if (isolated.equals(permanentlyIsolated)) return;
                    for (SimNode node : from) {
                        simulation.network.heal(isolated, node.address);
                        simulation.network.heal(node.address, isolated);
                    }
                });
    }

    /**
     * Permanently partitions the coordinator from the group, and restarts the primary so that it
     * needs a new epoch.
     */
    void isolatePermanently(SimNode primary) {
        permanentlyIsolated = chooseCoordinator();
        partition(permanentlyIsolated, primary.group.nodes);
        primary.crash();
        simulation.restartLater(primary);
    }

    private void partition(String isolated, List<SimNode> from) {
        int direction = random.below(3);
        for (SimNode node : from) {
            if (direction != 1) simulation.network.cut(node.address, isolated);
            if (direction != 0) simulation.network.cut(isolated, node.address);
        }
        world.trace(
                44,
                () ->
                        isolated
                                + " alone does not reach "
                                + from.stream().map(node -> node.address).toList()
                                + ", way "
                                + direction);
    }

    private String chooseCoordinator() {
        SimCoordinator leader = simulation.leader();
        return (leader != null ? leader : coordinators.get(random.below(coordinators.size())))
                .address;
    }
}
