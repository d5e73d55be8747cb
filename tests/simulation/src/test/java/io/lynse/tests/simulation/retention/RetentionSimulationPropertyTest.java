package io.lynse.tests.simulation.retention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.lynse.tests.simulation.SeedRuns;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that no node's file or clock deletes events early. {@link SeedRuns} has the options. */
class RetentionSimulationPropertyTest {

    @Test
    void noInvariantIsViolated() {
        SeedRuns.assertAllPass(
                "retention",
                20,
                RetentionSimulation.Count.class,
                (seed, trace) -> RetentionSimulation.run(seed, new RetentionBug(), trace).counts());
    }

    /** In these seeds, one of two clocks is years behind when the retention clock starts. */
    @ParameterizedTest
    @ValueSource(longs = {69, 293})
    void aClockThatWasBehindDoesNotDelayExpiry(long seed) {
        assertThatNoException()
                .isThrownBy(() -> RetentionSimulation.run(seed, new RetentionBug(), false));
    }

    @Test
    void runIsDeterministic() {
        assertThat(hash(1)).isEqualTo(hash(1)).isNotEqualTo(hash(2));
    }

    private static long hash(long seed) {
        return RetentionSimulation.run(seed, new RetentionBug(), false).world.hash();
    }
}
