package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class StreamUpgradeIT {
    @TempDir Path directory;

    /** A node without HTTP has no stream format, so it responds like an older version. */
    @Test
    void theFirstEventsWaitForTheLastUpgradeAndExpireLater() throws IOException {
        try (ShardNodes nodes = ShardNodes.withoutHttp(directory.resolve("nodes"), 2)) {
            nodes.stop(1);
            nodes.start(1, Map.of());
            List<NodeAddress> at = nodes.addresses();
            List<Map<String, ?>> groups =
                    List.of(Map.of("primary", at.get(0).uri()), Map.of("primary", at.get(1).uri()));
            try (Server coordinator =
                    StreamCoordinators.start(directory, "c", groups, at.get(1), "1s")) {
                StreamCoordinators.awaitStatus(coordinator.api(), "healthy");
                var events = new NumberedEvents(coordinator.api(), "app");

                // An event without a host belongs to the group that is already upgraded.
                ApiResponse rejected = events.sendLines(List.of("n=0"), null);
                assertThat(rejected.status()).isEqualTo(503);
                assertThat(rejected.text()).contains(at.get(0).uri());
                assertThat(events.count()).isZero();

                nodes.stop(0);
                nodes.start(0, Map.of());
                await().atMost(Server.TIMEOUT)
                        .until(() -> events.send(0, 100, "first").status() == 200);

                await().atMost(Server.TIMEOUT).until(() -> events.count() == 0);
                await().atMost(Server.TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(
                                                StreamCoordinators.status(coordinator.api())
                                                        .path("index_count")
                                                        .asInt(-1))
                                        .isZero());
            }
        }
    }
}
