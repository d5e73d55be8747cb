package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.testkit.http.Api;
import io.lynse.tests.StatusProblems;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * {@code cluster.json} lists a node that previously ran standalone and has a collection that the
 * cluster has not declared.
 */
class UndeclaredCollectionsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Map<String, Object> STANDALONE_COLLECTION =
            Map.of("database_name", "own", "collection_name", "rows");

    @TempDir Path directory;

    @Test
    void nodeWithUndeclaredCollectionsDoesNotJoinAndKeepsItsData() throws Exception {
        try (var nodes = new ShardNodes(directory.resolve("nodes"), 2)) {
            NodeAddress nodeWithData = nodes.addresses().getLast();
            Api standalone = Api.at(nodeWithData.httpPort());
            standalone.call("/create_database", Map.of("database_name", "own"));
            standalone.call(
                    "/required_collection",
                    Map.of("database_name", "own", "collection_name", "rows", "dim", 2));
            var groups =
                    nodes.addresses().stream().map(node -> Map.of("primary", node.uri())).toList();
            var cluster =
                    ClusterConfigFile.parse(
                            directory.resolve("cluster.json"),
                            Api.JSON.writeValueAsString(Map.of("shard_groups", groups)));
            var settings =
                    new CoordinatorSettings(
                            cluster,
                            directory.resolve("state.json"),
                            ApiKeys.NONE,
                            "c",
                            "http://c:7637",
                            Duration.ofSeconds(5),
                            List.of(nodes.addresses().getFirst()),
                            TIMEOUT);
            try (var coordinator =
                    Server.coordinator(
                            settings,
                            Map.of(
                                    "server.address",
                                    "127.0.0.1",
                                    "lynse.health.interval",
                                    "200ms"))) {
                Api api = coordinator.api();
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> {
                            JsonNode info = api.clusterInfo();
                            assertThat(info.at("/shard_groups/0/leads").asBoolean()).isTrue();
                            assertThat(info.at("/shard_groups/1/leads").asBoolean()).isFalse();
                            assertThat(info.at("/shard_groups/1/nodes/0/state").asString())
                                    .isEqualTo("not_joined");
                            StatusProblems.assertReports(
                                    info,
                                    ProblemCode.NODE_NOT_HEALTHY,
                                    nodeWithData.uri() + " is not_joined",
                                    "standalone data",
                                    "cluster adopt");
                            assertThat(api.get("/metrics").text())
                                    .contains(
                                            "lynse_node_healthy{group=\"sg1\",node=\""
                                                    + nodeWithData.uri()
                                                    + "\"} 0.0",
                                            "lynse_group_leads{group=\"sg1\"} 0.0",
                                            "lynse_group_leads{group=\"sg0\"} 1.0");
                        });
            }
            assertThat(
                            standalone
                                    .call("/is_collection_exists", STANDALONE_COLLECTION)
                                    .path("exists")
                                    .asBoolean())
                    .isTrue();
        }
    }
}
