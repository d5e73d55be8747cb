package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.OlderCluster;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Uses the features of format level 2 on real nodes and real Raft metadata. Group {@code sg0} has
 * nodes 0, 1 and 2, and {@code sg1} has node 3.
 */
class ClusterFormatLevelIT {
    private static final List<Integer> IDS = IntStream.range(0, 20).boxed().toList();

    @Test
    void aCoordinatorThatStartsWhileAReplicaIsDownUsesTheRecordedLevel(@TempDir Path directory)
            throws IOException {
        try (var nodes = new ShardNodes(directory.resolve("nodes"), 4)) {
            List<NodeAddress> at = nodes.addresses();
            List<Map<String, ?>> groups =
                    List.of(
                            Map.of(
                                    "name",
                                    "sg0",
                                    "primary",
                                    at.get(0).uri(),
                                    "replicas",
                                    List.of(at.get(1).uri(), at.get(2).uri())),
                            Map.of("name", "sg1", "primary", at.get(3).uri()));
            OlderCluster.form(StreamCoordinators.config(directory, groups), at.get(0), directory);
            try (Server first =
                    StreamCoordinators.start(directory, "c1", groups, at.get(0), "7d")) {
                StreamCoordinators.awaitStatus(first.api(), "healthy");
                Api api = first.api();
                api.callWithRetry("/create_database", Map.of("database_name", "d"));
                call(api, "/required_collection", Map.of("dim", 1));
                call(
                        api,
                        "/add",
                        Map.of(
                                "ids",
                                IDS,
                                "vectors",
                                vectors(),
                                "fields",
                                IDS.stream()
                                        .map(id -> Map.of("text", id % 2 == 0 ? "apple" : "plum"))
                                        .toList()));
                call(
                        api,
                        "/create_vector_field",
                        Map.of("field_name", "image", "dim", 1, "metric", "l2"));
            }
            nodes.stop(2);
            try (Server second =
                    StreamCoordinators.start(directory, "c2", groups, at.get(0), "7d")) {
                Api api = second.api();
                call(
                        api,
                        "/add_named_vectors",
                        Map.of("field_name", "image", "ids", IDS, "vectors", vectors()));
                call(api, "/create_vector_field", Map.of("field_name", "audio", "dim", 2));
                assertThat(
                                ids(
                                        call(
                                                api,
                                                "/search",
                                                Map.of(
                                                        "vector_field",
                                                        "image",
                                                        "vector",
                                                        List.of(7.25),
                                                        "k",
                                                        3))))
                        .containsExactly(7, 8, 6);
                assertThat(ids(call(api, "/bm25_search", Map.of("text", "apple", "k", 3))))
                        .containsExactly(0, 2, 4);

                nodes.stop(3);
                JsonNode partial =
                        call(
                                api,
                                "/bm25_search",
                                Map.of("text", "apple", "k", 20, "allow_partial", true));
                assertThat(ids(partial)).isNotEmpty().hasSizeLessThan(10);
                assertThat(partial.findPath("missing").get(0).path("group").asString())
                        .isEqualTo("sg1");
            }
        }
    }

    private static List<List<Integer>> vectors() {
        return IDS.stream().map(id -> List.of(id)).toList();
    }

    private static JsonNode call(Api api, String path, Map<String, ?> arguments) {
        var body = new HashMap<String, Object>(arguments);
        body.put("database_name", "d");
        body.put("collection_name", "c");
        return api.callWithRetry(path, body);
    }

    private static List<Integer> ids(JsonNode response) {
        return response.findPath("ids").valueStream().map(JsonNode::asInt).toList();
    }
}
