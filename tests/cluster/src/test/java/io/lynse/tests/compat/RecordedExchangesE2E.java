package io.lynse.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.processes.SharedServers;
import io.lynse.tests.processes.SharedServers.SharedCluster;
import io.lynse.tests.processes.SharedServers.SharedNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Replays the recordings against one node and against a coordinator with two groups. Every exchange
 * must match or be on the list of intended differences.
 */
@Tag("smoke")
@ExtendWith(SharedServers.class)
class RecordedExchangesE2E {

    /** The API key in the requests of the "single-auth" recording. */
    private static final String API_KEY = "sesame";

    @TempDir private Path directory;

    @Test
    void oneNode(SharedNode node) throws IOException {
        assertMatches(node.api(), "single", "single", directory);
    }

    @Test
    void oneNodeWithAnApiKey() throws IOException {
        var place = Node.Address.loopback(FreePorts.find(1).getFirst());
        try (Node node =
                Node.shard(
                        "single",
                        place,
                        Repository.freshDirectory("recorded-auth"),
                        "--api-key",
                        API_KEY)) {
            assertMatches(node.start().awaitReady().api(), "single-auth", "single-auth", directory);
            assertThat(node.output()).doesNotContain(API_KEY);
        }
    }

    @Test
    void throughTheCoordinator(SharedCluster cluster) throws IOException {
        assertMatches(cluster.api(), "cluster", "cluster", directory);
    }

    /** A cluster responds like a single node, except for the documented differences. */
    @Test
    void singleNodeRecordingThroughTheCoordinator(SharedCluster cluster) throws IOException {
        assertMatches(cluster.api(), "single", "single-through-coordinator", directory);
    }

    /**
     * Replays one recording and fails on any unexpected difference.
     *
     * @param differencesName the name of the list of intended differences
     * @param directory an empty directory that the server can write to
     */
    static void assertMatches(Api api, String recordingName, String differencesName, Path directory)
            throws IOException {
        Recording recording =
                new Recording(differencesName, Recording.read(recordingName).exchanges());
        Replay.Report report =
                new Replay(api, IntendedDifferences.read(differencesName), directory.toString())
                        .run(recording);
        System.out.println(report.summary());
        assertThat(report.problems()).as(report.summary()).isEmpty();
    }
}
