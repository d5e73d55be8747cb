package io.lynse.tests.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Follows equal nodes from one machine to two, and through the removal of a stopped node. */
class MachinesIT {
    @Test
    void replicasSpreadOverMachinesAndOutlastAStopUntilTheNodeIsForgotten(@TempDir Path directory)
            throws IOException {
        try (EqualNode a =
                        EqualNode.seed(directory, "a", "machine: m1\nreplace_stopped_after: 2h");
                EqualNode _ = a.join(directory, "b", "machine: m1")) {
            Api api = a.api();
            var lynse = new Commands(api);
            lynse.run("cluster", "set-replication-factor", "2", "--yes");
            eventually(() ->
                    assertThat(api.clusterInfo().path("min_active_members").asInt()).isEqualTo(2));
            lynse.run("cluster", "set-min-active-members", "1");
            eventually(() ->
                    assertThat(lynse.run("status"))
                            .contains(
                                    "cluster healthy",
                                    "replication factor 2",
                                    "info: [single_machine]"));

            try (EqualNode _ = a.join(directory, "c", "machine: m2")) {
                eventually(() ->
                        assertThat(nodes(api).valueStream().map(MachinesIT::members))
                                .containsExactly(1, 1, 2));
            }

            eventually(() ->
                    assertThat(nodes(api).at("/2/replacement_in_seconds").asInt(0))
                            .isGreaterThan(3600));
            eventually(
                    () -> assertThat(lynse.run("status")).contains("replacement of its replicas"));
            eventually(() ->
                    assertThat(api.post("/cluster/forget", Map.of("node", "c")).status())
                            .isEqualTo(200));
            assertThat(nodes(api).valueStream().map(MachinesIT::members)).containsExactly(2, 2);
        }
    }

    private static JsonNode nodes(Api api) throws IOException {
        return api.get("/api/v1/cluster/status").json().at("/data/nodes");
    }

    private static int members(JsonNode node) {
        return node.path("primaries").asInt() + node.path("replicas").asInt();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Server.TIMEOUT).untilAsserted(assertion);
    }
}
