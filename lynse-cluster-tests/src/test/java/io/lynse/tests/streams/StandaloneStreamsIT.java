package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

class StandaloneStreamsIT {
    @TempDir Path directory;

    @Test
    void eventsAndKeysSurviveARestartUntilTheEventsExpire() throws IOException {
        int severalParts = 60_000;
        try (Server node = Server.node(directory)) {
            var events = new NumberedEvents(node.api(), "app");
            events.send(0, severalParts, "key").orFail("ingest");
            assertThat(events.count()).isEqualTo(severalParts);
            assertThat(node.metric("lynse_stream_events")).isEqualTo(severalParts);
            assertThat(node.metric("lynse_shard_query_requests_total")).isPositive();
        }
        try (Server node = Server.node(directory)) {
            var events = new NumberedEvents(node.api(), "app");
            events.send(0, severalParts, "key").orFail("retry");
            assertThat(events.send(0, 10, "key").status()).isEqualTo(422);
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, severalParts));
            JsonNode status = StreamCoordinators.status(node.api());
            assertThat(status.path("status").asString()).isEqualTo("healthy");
            assertThat(status.path("index_count").asInt()).isEqualTo(1);
            assertThat(status.path("segment_count").asInt()).isPositive();
        }
        try (Server node =
                Server.node(
                        directory,
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of("lynse.logs.retention", "1s"))) {
            await().atMost(Server.TIMEOUT)
                    .until(() -> new NumberedEvents(node.api(), "app").count() == 0);
        }
    }
}
