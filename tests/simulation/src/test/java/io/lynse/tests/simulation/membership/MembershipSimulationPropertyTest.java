package io.lynse.tests.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.lynse.tests.simulation.SeedRuns;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that no mistake of an operator strands data. {@link SeedRuns} has the options. */
class MembershipSimulationPropertyTest {

    @Test
    void noInvariantIsViolated() {
        SeedRuns.assertAllPass(
                "membership",
                30,
                MembershipSimulation.Count.class,
                (seed, trace) ->
                        MembershipSimulation.run(seed, new MembershipBug(), trace).counts());
    }

    /** In these seeds, two wiped seeds form a second cluster, and one of them is no voter of it. */
    @ParameterizedTest
    @ValueSource(longs = {49, 146})
    void aHostOfASecondClusterGetsNoVote(long seed) {
        assertThatNoException()
                .isThrownBy(() -> MembershipSimulation.run(seed, new MembershipBug(), false));
    }

    /** In this seed, a host is wiped again, and returns to the second cluster without its data. */
    @Test
    void aSecondClusterThatLostAGroupIsResolved() {
        assertThatNoException()
                .isThrownBy(() -> MembershipSimulation.run(1199504488, new MembershipBug(), false));
    }

    /** In these seeds, a member is placed beside an empty member of a group of unknown size. */
    @ParameterizedTest
    @ValueSource(longs = {2897155709L, 2419103522L})
    void aGroupOfUnknownSizeOverfillsNoDisk(long seed) {
        assertThatNoException()
                .isThrownBy(() -> MembershipSimulation.run(seed, new MembershipBug(), false));
    }

    @Test
    void runIsDeterministic() {
        assertThat(hash(1)).isEqualTo(hash(1)).isNotEqualTo(hash(2));
    }

    private static long hash(long seed) {
        return MembershipSimulation.run(seed, new MembershipBug(), false).world.hash();
    }
}
