package io.lynse.tests.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;

/**
 * Checks one short history of three metadata owners. {@link LinearizabilityRun} checks more and
 * longer ones. A slow machine changes which calls succeed, but every history must be linearizable.
 */
class LinearizabilityIT {

    private static final long SEED = Long.getLong("lynse.seed", 1);

    @Test
    void metadataIsLinearizableDespiteAKillAPauseAndAPartition() throws Exception {
        Path directory = Repository.freshDirectory("linearizability-short");

        LinearizabilityTrial.Result result = LinearizabilityTrial.run(SEED, 1, directory);

        assertThat(result.check(directory)).as("seed %d: %s", SEED, result.summary()).isEmpty();
    }
}
