package io.lynse.tests.simulation.reshard;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.simulation.SeedRuns;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    /** These seeds reach states that are too rare for the default seeds. */
    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "352, a backup spans the switch of a load",
        "400, a load replaces a resharding whose switch is not uploaded",
        "752, an incomplete shard has a key that its source has removed",
        "1502, a group falls back to an abandoned switch",
        "1641, a repair meets the shard of an abandoned load",
        "1038857062, the stored image has a finished and an unfinished load",
        "2897155768, a collection is dropped during a load and created again"
    })
    void aRareRestoreKeepsItsPromises(long seed, String state) {
        assertThat(ReshardSimulation.run(seed, new ReshardBug(), false).counts())
                .containsKey(ReshardSimulation.Count.RESTORE);
    }

    @Test
    void runIsDeterministic() {
        assertThat(hash(1)).isEqualTo(hash(1)).isNotEqualTo(hash(2));
    }

    private static long hash(long seed) {
        return ReshardSimulation.run(seed, new ReshardBug(), false).world.hash();
    }
}
