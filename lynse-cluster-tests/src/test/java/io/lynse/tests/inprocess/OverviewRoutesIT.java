package io.lynse.tests.inprocess;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Reads the routes that describe a deployment to operators, on real nodes. */
class OverviewRoutesIT {
    private static final int ROWS = 64;

    @TempDir Path directory;

    @Test
    void aStandaloneNodeDescribesItself() throws IOException {
        try (Server node = Server.node(directory)) {
            Api api = node.api();
            assertThat(data(api, "/api/v1/collections").required("collections")).isEmpty();
            assertDescribesCollection(api, 1);
        }
    }

    @Test
    void aCoordinatorDescribesItsClusterAndTheLossOfAGroup() throws IOException {
        try (var nodes = new ShardNodes(directory.resolve("nodes"), 2);
                Server coordinator = coordinator(nodes)) {
            Api api = coordinator.api();
            assertDescribesCollection(api, 2);

            nodes.stop(1);

            JsonNode collection = collection(api);
            assertThat(collection.required("unavailable_groups")).hasToString("[\"sg1\"]");
            assertThat(collection.required("rows").isNull()).isTrue();
            assertThat(collection.required("index_state").isNull()).isTrue();
            assertThat(collection.at("/groups/0/rows").asLong()).isPositive();
            assertThat(collection.at("/groups/1/rows").isNull()).isTrue();
        }
    }

    private Server coordinator(ShardNodes nodes) throws IOException {
        Path config =
                Files.writeString(
                        directory.resolve("cluster.json"),
                        """
                        {"shard_groups": [{"name": "sg0", "primary": "%1$s", "replicas": []},
                                          {"name": "sg1", "primary": "%2$s", "replicas": []}],
                         "metadata_owners": ["%1$s"]}
                        """
                                .formatted(
                                        nodes.addresses().get(0).uri(),
                                        nodes.addresses().get(1).uri()));
        return Server.coordinator(config, directory.resolve("cache.json"));
    }

    private static void assertDescribesCollection(Api api, int groups) throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "shop"));
        api.callWithRetry("/required_collection", body(Map.of("dim", 2, "dtypes", "float16")));
        List<Integer> ids = IntStream.range(0, ROWS).boxed().toList();
        var vectors = ids.stream().map(id -> List.of(id, 1)).toList();
        api.callWithRetry("/upsert", body(Map.of("ids", ids, "vectors", vectors)));
        api.call("/delete", body(Map.of("ids", List.of(0))));

        JsonNode collection = collection(api);
        assertThat(collection.required("database").asString()).isEqualTo("shop");
        assertThat(collection.required("name").asString()).isEqualTo("items");
        assertThat(collection.required("rows").asInt()).isEqualTo(ROWS - 1);
        assertThat(collection.required("deleted_rows").asInt()).isOne();
        assertThat(collection.required("vector_bytes").asInt()).isEqualTo(ROWS * 2 * 2);
        assertThat(collection.required("index_mode").asString()).isEqualTo("FLAT-IP");
        assertThat(collection.required("index_state").asString()).isEqualTo("exact");
        assertThat(collection.required("groups")).hasSize(groups);
        assertThat(collection.required("unavailable_groups")).isEmpty();

        api.call("/build_index", body(Map.of("index_mode", "HNSW-L2")));
        assertThat(collection(api).required("index_mode").asString()).isEqualTo("HNSW-L2");
        assertThat(collection(api).required("index_state").asString()).isEqualTo("ready");
    }

    private static Map<String, Object> body(Map<String, ?> members) {
        var body = new HashMap<String, Object>(members);
        body.put("database_name", "shop");
        body.put("collection_name", "items");
        return body;
    }

    private static JsonNode collection(Api api) throws IOException {
        return data(api, "/api/v1/collections").required("collections").required(0);
    }

    private static JsonNode data(Api api, String path) throws IOException {
        return api.get(path).orFail(path).json().required("data");
    }
}
