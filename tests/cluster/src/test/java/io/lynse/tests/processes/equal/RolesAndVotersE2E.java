package io.lynse.tests.processes.equal;

import static io.lynse.testkit.process.EqualCluster.clusterPort;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.processes.Traffic;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Replaces a dead voter in a cluster whose nodes have different roles. */
class RolesAndVotersE2E {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Map<String, ?> POINTS =
            Map.of("database_name", "db", "collection_name", "points");

    @Test
    void aMetaNodeReplacesADeadVoterAndOnlyIngestNodesHostData() throws IOException {
        try (var cluster = new EqualCluster("equal-voters", 3, 2)) {
            List<Node> seeds = List.of(cluster.node(0), cluster.node(1), cluster.node(2));
            Node meta = cluster.addNode("meta");
            Node query = cluster.addNode("query");
            cluster.start();
            Api api = query.api();
            api.callWithRetry("/create_database", Map.of("database_name", "db"));
            api.callWithRetry(
                    "/required_collection", RequestBodies.merge(POINTS, Map.of("dim", 2)));
            awaitVoters(api, seeds);

            ApiResponse misdirected = meta.api().post("/collection_shape", POINTS);
            assertThat(misdirected.status()).isEqualTo(421);
            assertThat(misdirected.text()).contains("wrong_node_role");
            assertThat(meta.api().get("/console/").status()).isEqualTo(200);

            var traffic = new Traffic(query, POINTS);
            try (traffic) {
                seeds.get(2).kill();
                awaitVoters(api, List.of(seeds.get(0), seeds.get(1), meta));
                api.callWithRetry("/cluster/forget", Map.of("node", "node-3"));
            }
            assertThat(traffic.requests()).isPositive();
            assertThat(api.call("/collection_shape", POINTS).at("/shape/0").asInt())
                    .isEqualTo(traffic.requests() / 2);

            JsonNode status =
                    EqualCluster.awaitStatus(query, now -> now.path("node_count").asInt() == 4);
            assertThat(memberCounts(status))
                    .isEqualTo(Map.of("node-1", 2, "node-2", 2, "node-4", 0, "node-5", 0));
            assertThat(memberDirectories(seeds.getFirst())).hasSize(2);
            assertThat(memberDirectories(meta)).isEmpty();
            assertThat(memberDirectories(query)).isEmpty();

            // With only one of the original voters left, a commit needs the vote of the meta node.
            seeds.get(1).kill();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        // The response is an error, because the groups lack members.
                        api.post("/create_database", Map.of("database_name", "later"));
                        assertThat(api.clusterInfo().path("databases").values())
                                .map(JsonNode::asString)
                                .contains("later");
                    });
        }
    }

    /** Waits until exactly the given nodes are metadata owners, and all are healthy. */
    private static void awaitVoters(Api api, List<Node> voters) {
        Set<Integer> ports =
                voters.stream().map(node -> clusterPort(node.port())).collect(Collectors.toSet());
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() ->
                        assertThat(api.coordinatorStatus().at("/metadata/owners").values())
                                .allMatch(owner -> owner.path("healthy").asBoolean())
                                .map(owner -> URI.create(owner.path("uri").asString()).getPort())
                                .containsExactlyInAnyOrderElementsOf(ports));
    }

    private static Map<String, Integer> memberCounts(JsonNode status) {
        return status.path("nodes")
                .valueStream()
                .collect(
                        Collectors.toMap(
                                node -> node.path("id").asString(),
                                node ->
                                        node.path("primaries").asInt()
                                                + node.path("replicas").asInt()));
    }

    private static List<Path> memberDirectories(Node node) throws IOException {
        Path members = node.dataDirectory().resolve("members");
        if (!Files.exists(members)) return List.of();
        try (Stream<Path> entries = Files.list(members)) {
            return entries.filter(Files::isDirectory).toList();
        }
    }
}
