package io.lynse.coordinator.shardclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.model.request.Deadline;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;

class ShardClientsTest {

    private static final String NODE = "http://a:1";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** In an idle cluster, a second can pass before the next call to a node. */
    @Test
    void reportsLostConnectionImmediately() {
        var lost = new CopyOnWriteArrayList<String>();
        try (var clients = ShardClients.overChannels(FakeShard::channel)) {
            clients.onConnectionLost(lost::add);
            // Retry, because such a short-lived connection may close before the listener has seen
            // it open.
            await().atMost(TIMEOUT)
                    .until(() -> {
                        try (var _ = new FakeShard(NODE, "node-a")) {
                            await().atMost(TIMEOUT)
                                    .until(() ->
                                            clients.at(NODE).probe(Deadline.after(TIMEOUT))
                                                    instanceof ProbeOutcome.Responded);
                        }
                        return lost.size() >= 2;
                    });
            assertThat(lost).containsOnly(NODE);
        }
    }
}
