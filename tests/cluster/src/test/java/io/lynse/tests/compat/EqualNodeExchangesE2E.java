package io.lynse.tests.compat;

import io.lynse.testkit.process.EqualCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Replays the recorded cluster exchanges against a node of a cluster with the default number of
 * shard groups.
 */
class EqualNodeExchangesE2E {

    @Test
    void anEqualNodeRespondsLikeACoordinator(@TempDir Path directory) throws IOException {
        try (var cluster =
                new EqualCluster(
                        "equal-exchanges", 3, 12, "--snapshot-root", directory.toString())) {
            RecordedExchangesE2E.assertMatches(
                    cluster.start().node(1).api(), "cluster", "cluster", directory);
        }
    }
}
