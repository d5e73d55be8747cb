package io.lynse.tests.simulation.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.PlantedBug;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Checks that no seed violates an invariant of a cluster of equal nodes. {@code -Dlynse.seeds=N}
 * runs N consecutive seeds starting at {@code -Dlynse.seed=S}. {@code -Dlynse.trace=true} prints
 * the trace.
 */
class HostSimulationPropertyTest {

    private static final long FIRST_SEED = Long.getLong("lynse.seed", 1);
    private static final int SEEDS = Integer.getInteger("lynse.seeds", 10);
    private static final boolean TRACE = Boolean.getBoolean("lynse.trace");

    private final Map<String, Long> totals = new ConcurrentSkipListMap<>();
    private final Map<Long, RuntimeException> failures = new ConcurrentSkipListMap<>();

    @Test
    void noInvariantIsViolated() {
        runSeeds("hosts", seed -> HostSimulation.run(seed, PlantedBug.NONE, TRACE));
        if (SEEDS < 10) return; // too few seeds for a meaningful total
        assertThat(totals.get("acknowledged writes")).isGreaterThan(20L * SEEDS);
        assertThat(totals.get("members deleted")).isGreaterThan(SEEDS / 2);
        assertThat(totals.get("factors raised")).isPositive();
        assertThat(totals.get("factors lowered")).isPositive();
        assertThat(totals.get("openings")).isPositive();
        assertThat(totals.get("additional query rounds")).isPositive();
    }

    @Test
    void faultsInIdleModeAreDetectedInTime() {
        runSeeds("idle hosts", seed -> HostSimulation.runIdle(seed, PlantedBug.NONE, TRACE));
        if (SEEDS < 10) return; // too few seeds for a meaningful total
        assertThat(totals.get("skipped rounds")).isGreaterThan(20L * SEEDS);
        assertThat(totals.get("acknowledged writes")).isPositive();
    }

    @Test
    void runIsDeterministic() {
        assertThat(hash(1)).isEqualTo(hash(1)).isNotEqualTo(hash(2));
    }

    private static long hash(long seed) {
        return HostSimulation.run(seed, PlantedBug.NONE, false).simulation.world.hash();
    }

    private void runSeeds(String name, LongFunction<HostSimulation> simulate) {
        LongStream seeds = LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
        (TRACE ? seeds : seeds.parallel()).forEach(seed -> run(seed, simulate));
        failures.forEach((seed, cause) -> {
            System.out.println("seed " + seed + ": " + cause);
            if (!(cause instanceof Violation)) cause.printStackTrace(System.out);
        });
        totals.forEach((label, total) -> System.out.printf("%-42s total %d%n", label, total));
        System.out.println(
                name
                        + ": "
                        + (SEEDS - failures.size())
                        + " passed, "
                        + failures.size()
                        + " failed");
        assertThat(failures.keySet()).as("failed seeds").isEmpty();
    }

    private void run(long seed, LongFunction<HostSimulation> simulate) {
        try {
            HostSimulation run = simulate.apply(seed);
            count("faults in idle mode", run.statistics.idleFaults);
            count("skipped rounds", run.simulation.world.counts.skippedRounds);
            count("events", run.simulation.world.counts.events);
            count("faults", run.simulation.world.counts.faults);
            count("promotions", run.simulation.world.counts.promotions);
            count("switchovers", run.simulation.world.counts.switchovers);
            count("acknowledged writes", run.simulation.acknowledgedWrites());
            count("members placed", run.statistics.placed);
            count("members retired", run.statistics.retired);
            count("members deleted", run.statistics.deleted);
            count("hosts forgotten", run.statistics.forgotten);
            count("factors raised", run.statistics.factorsRaised);
            count("factors lowered", run.statistics.factorsLowered);
            count("growing clusters", run.grows() ? 1 : 0);
            count("groups added", run.statistics.groupsAdded);
            count("groups formed again", run.statistics.groupsFormedAgain);
            count("group requests", run.statistics.groupRequests);
            count("openings", run.statistics.openings);
            count("queries", run.simulation.world.counts.queries);
            count("additional query rounds", run.simulation.world.counts.additionalQueryRounds);
            count("stale queries", run.simulation.world.counts.staleQueries);
            count("members broken", run.statistics.broken);
            count("disks lost", run.statistics.disksLost);
            count("forced promotions", run.simulation.world.counts.forcedPromotions);
        } catch (RuntimeException failure) {
            failures.put(seed, failure);
        }
    }

    private void count(String label, long value) {
        totals.merge(label, value, Long::sum);
    }
}
