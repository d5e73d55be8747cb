package io.lynse.tests.simulation.reshard;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.simulation.SeedRuns;

import org.junit.jupiter.api.Test;

/** Checks that a resharding loses and repeats no write. {@link SeedRuns} has the options. */
class ReshardSimulationPropertyTest {

    @Test
    void noInvariantIsViolated() {
        SeedRuns.assertAllPass(
                "reshard",
                50,
                ReshardSimulation.Count.class,
                (seed, trace) -> ReshardSimulation.run(seed, new ReshardBug(), trace).counts());
    }

    @Test
    void runIsDeterministic() {
        assertThat(hash(1)).isEqualTo(hash(1)).isNotEqualTo(hash(2));
    }

    private static long hash(long seed) {
        return ReshardSimulation.run(seed, new ReshardBug(), false).world.hash();
    }
}
