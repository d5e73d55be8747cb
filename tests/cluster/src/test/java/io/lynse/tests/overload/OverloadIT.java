package io.lynse.tests.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The short run: a fixed sequence of expensive requests against one node with a heap of 512 MB. */
class OverloadIT {
    /** This also limits the second key's requests, which must succeed on a slow machine too. */
    private static final Duration SERVER_TIMEOUT = Duration.ofMinutes(2);

    @Test
    void aNodeServesASecondKeyBesideExpensiveRequests() throws Exception {
        var settings =
                TrialSettings.fromSystemProperties(
                        /* seed= */ 1,
                        /* requests= */ 108,
                        /* minutes= */ 30,
                        /* connections= */ 12,
                        /* clientTimeout= */ TrialNode.REQUEST_TIMEOUT);
        Path directory = Repository.freshDirectory("overload-one-node");
        TrialNode node =
                TrialNode.of(Node.shard("node", FreePorts.find(1).getFirst(), directory))
                        .configure(directory, SERVER_TIMEOUT);
        try (Node process = node.process()) {
            process.start().awaitReady();
            new TrialData(node).load();

            assertThat(new OverloadTrial(settings, List.of(node)).run())
                    .as("failures with seed %d", settings.seed())
                    .isEmpty();
        }
    }
}
