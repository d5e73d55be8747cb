package io.lynse.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.processes.StandingServers;
import io.lynse.tests.processes.StandingServers.StandingCluster;
import io.lynse.tests.processes.StandingServers.StandingNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Replays the recordings against one node and against a coordinator with two groups. Every exchange must match or be on the list of unsupported exchanges, which may only shrink. */
@Tag("smoke")
@ExtendWith(StandingServers.class)
class RecordedExchangesE2E {

    /** The API key in the requests of the "single-auth" recording. */
    private static final String API_KEY = "sesame";

    @TempDir
    private Path folder;

    @Test
    void oneNode(StandingNode node) throws IOException {
        assertMatches(node.api(), "single", "single", folder);
    }

    @Test
    void oneNodeWithAnApiKey() throws IOException {
        var place = Node.Place.loopback(FreePorts.find(1).getFirst());
        try (Node node = Node.shard("single", place, Repository.freshFolder("recorded-auth"), "--api-key", API_KEY)) {
            assertMatches(node.start().awaitReady().api(), "single-auth", "single-auth", folder);
            assertThat(node.output()).doesNotContain(API_KEY);
        }
    }

    @Test
    void throughTheCoordinator(StandingCluster cluster) throws IOException {
        assertMatches(cluster.api(), "cluster", "cluster", folder);
    }

    /** A cluster responds like a single node, except for the documented differences. */
    @Test
    void whatOneNodeAnsweredThroughTheCoordinator(StandingCluster cluster) throws IOException {
        assertMatches(cluster.api(), "single", "single-through-coordinator", folder);
    }

    /**
     * Replays one recording and fails on any unexpected difference.
     *
     * @param choices the name of the list of intended differences
     * @param folder an empty directory that the server can write to
     */
    private static void assertMatches(Api api, String recordingName, String choices, Path folder) throws IOException {
        Recording recording = new Recording(choices, Recording.read(recordingName).exchanges());
        Replay.Report report = new Replay(api, NotYet.read(recordingName), OwnChoices.read(choices), folder.toString()).run(recording);
        System.out.println(report.summary());
        assertThat(report.problems()).as(report.summary()).isEmpty();
    }
}
