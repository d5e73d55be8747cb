package io.lynse.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.lynse.tests.oracle.Violation;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * Checks that no seed violates an invariant. {@code -Dlynse.seeds=N} runs N consecutive seeds
 * starting at {@code -Dlynse.seed=S}. {@code -Dlynse.trace=true} prints the trace.
 */
class SimulationPropertyTest {

    private static final long FIRST_SEED = Long.getLong("lynse.seed", 1);
    private static final int SEEDS = Integer.getInteger("lynse.seeds", 100);
    private static final boolean TRACE = Boolean.getBoolean("lynse.trace");

    private sealed interface Run {
        record Passed(World.Counts counts) implements Run {}

        record Failed(long seed, RuntimeException cause) implements Run {}
    }

    @Test
    void noInvariantIsViolated() {
        LongStream seeds = LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
        List<Run> runs =
                (TRACE ? seeds : seeds.parallel()).mapToObj(SimulationPropertyTest::run).toList();
        var passed = new ArrayList<World.Counts>();
        int failed = 0;
        for (Run run : runs) {
            switch (run) {
                case Run.Passed(var counts) -> passed.add(counts);
                case Run.Failed(long seed, var cause) -> {
                    failed++;
                    System.out.println(
                            "seed "
                                    + seed
                                    + ": "
                                    + (cause instanceof Violation
                                            ? cause.getMessage()
                                            : cause.toString()));
                    if (!(cause instanceof Violation)) cause.printStackTrace(System.out);
                }
            }
        }
        print("events", passed, counts -> counts.events);
        print("messages", passed, counts -> counts.messages);
        print("client operations", passed, counts -> counts.operations);
        print("faults", passed, counts -> counts.faults);
        print("promotions", passed, counts -> counts.promotions);
        print("switchovers among them", passed, counts -> counts.switchovers);
        print("forced promotions among them", passed, counts -> counts.forcedPromotions);
        print(
                "writes lost by forced promotions",
                passed,
                counts -> counts.writesLostByForcedPromotion);
        print("reads from a lost history branch", passed, counts -> counts.lostBranchReads);
        print("writes over several groups", passed, counts -> counts.writesOverGroups);
        print("partial writes among them", passed, counts -> counts.partialWrites);
        print("disks replaced by copies", passed, counts -> counts.copiedDisks);
        print("primaries restored from an old disk", passed, counts -> counts.restoredPrimaries);
        print("leases released for lack of connectivity", passed, counts -> counts.leasesReleased);
        print("stale reads at a deposed primary", passed, counts -> counts.staleReads);
        print("reads served by a replica", passed, counts -> counts.replicaReads);
        print("reads under a lease", passed, counts -> counts.leasedReads);
        print("reads marked as unconfirmed", passed, counts -> counts.unconfirmedReads);
        print("stale reads among them", passed, counts -> counts.staleUnconfirmedReads);
        print("injected corruptions", passed, counts -> counts.corruptions);
        print("reads of undetectably corrupt rows", passed, counts -> counts.corruptReads);
        print("divergences decided by an operator", passed, counts -> counts.operatorDecisions);
        print(
                "checksum entries that missed a divergence",
                passed,
                counts -> counts.maxMissedChecksums);
        print(
                "groups with a corrupt row on all members",
                passed,
                counts -> counts.groupsWithSharedCorruption);
        print("groups that wait for a lost disk", passed, counts -> counts.waitingForOperators);
        System.out.println(passed.size() + " passed, " + failed + " failed");
        assertThat(failed).isZero();
        if (SEEDS < 100) return; // too few seeds for a meaningful mean
        assertThat(mean(passed, counts -> counts.messages)).isGreaterThanOrEqualTo(1_000);
        assertThat(mean(passed, counts -> counts.operations)).isGreaterThanOrEqualTo(100);
        assertThat(mean(passed, counts -> counts.faults)).isGreaterThanOrEqualTo(10);
        assertThat(mean(passed, counts -> counts.promotions)).isGreaterThanOrEqualTo(2);
        assertThat(mean(passed, counts -> counts.replicaReads)).isGreaterThanOrEqualTo(1);
        assertThat(mean(passed, counts -> counts.leasedReads)).isGreaterThanOrEqualTo(50);
    }

    @Test
    void noInvariantIsViolatedWithIdlePeriods() {
        List<Run> runs =
                LongStream.range(FIRST_SEED, FIRST_SEED + Math.ceilDiv(SEEDS, 4))
                        .parallel()
                        .mapToObj(
                                seed -> run(seed, () -> Simulation.runWithIdlePeriods(seed, TRACE)))
                        .toList();
        assertThat(runs).filteredOn(Run.Failed.class::isInstance).isEmpty();
        if (SEEDS < 100) return; // too few seeds for a meaningful mean
        List<World.Counts> passed = runs.stream().map(run -> ((Run.Passed) run).counts()).toList();
        print("idle heartbeats", passed, counts -> counts.idleHeartbeats);
        assertThat(mean(passed, counts -> counts.idleHeartbeats)).isGreaterThanOrEqualTo(20);
    }

    /**
     * In this run, a primary on a complete copy of its disk is paused, and is deposed before it
     * starts to lead. The seed needs the schedule without leases.
     */
    @Test
    void aDeposedPrimaryOnARestoredDiskMayLackItsSuccessorsEntries() {
        assertThatCode(() -> Simulation.run(3_222_888_871L, new PlantedBug(), false))
                .doesNotThrowAnyException();
    }

    @Test
    void runIsDeterministic() {
        assertThat(Simulation.run(FIRST_SEED).hash())
                .isEqualTo(Simulation.run(FIRST_SEED).hash())
                .isNotEqualTo(Simulation.run(FIRST_SEED + 1).hash());
    }

    private static double mean(List<World.Counts> runs, ToLongFunction<World.Counts> count) {
        return runs.stream().mapToLong(count).average().orElse(0);
    }

    private static Run run(long seed) {
        return run(seed, () -> Simulation.run(seed, PlantedBug.NONE, TRACE));
    }

    private static Run run(long seed, Supplier<Simulation.Outcome> simulation) {
        try {
            return new Run.Passed(simulation.get().counts());
        } catch (RuntimeException violation) {
            return new Run.Failed(seed, violation);
        } catch (AssertionError failed) {
            return new Run.Failed(seed, new IllegalStateException(failed));
        }
    }

    private static void print(
            String label, List<World.Counts> runs, ToLongFunction<World.Counts> count) {
        long[] sorted = runs.stream().mapToLong(count).sorted().toArray();
        if (sorted.length == 0) return;
        System.out.printf(
                Locale.ROOT,
                "%-42s per seed: mean %.2f, min %d, median %d, max %d%n",
                label,
                mean(runs, count),
                sorted[0],
                sorted[sorted.length / 2],
                sorted[sorted.length - 1]);
    }
}
