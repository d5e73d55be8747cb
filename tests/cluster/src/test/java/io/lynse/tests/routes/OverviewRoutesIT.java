package io.lynse.tests.routes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Reads the routes that describe a deployment to operators, on real nodes. */
@ExtendWith(SharedServers.class)
class OverviewRoutesIT {
    private static final int ROWS = 64;

    @TempDir Path directory;

    @Test
    void aStandaloneNodeDescribesItself() throws IOException {
        try (Server node = Server.node(directory)) {
            Api api = node.api();
            assertThat(data(api, "/api/v1/collections").required("collections")).isEmpty();
            assertDescribesCollection(api, 1);
            assertPagesAndFilters(api);
            assertReportsStoredBytes(api);
            assertHasMemoryPlan(data(api, "/api/v1/cluster/status").at("/nodes/0"));
            assertThat(events(api, "")).singleElement().asString().startsWith("started ");
            assertThat(events(api, "?after=1")).isEmpty();
            assertThat(data(api, "/api/v1/cluster/activity?since=99999999999").required("samples"))
                    .isEmpty();
            for (String invalid :
                    List.of("events?limit=0", "events?after=-1", "activity?since=now")) {
                ApiResponse response = api.get("/api/v1/cluster/" + invalid);
                assertThat(response.status()).isEqualTo(400);
                assertThat(response.json().at("/error/code").asString())
                        .isEqualTo("VALIDATION_ERROR");
            }
        }
    }

    @Test
    void aCoordinatorDescribesItsClusterAndTheLossOfAGroup() throws IOException {
        try (var nodes = new ShardNodes(directory.resolve("nodes"), 2);
                Server coordinator = coordinator(nodes)) {
            Api api = coordinator.api();
            assertDescribesCollection(api, 2);
            assertPagesAndFilters(api);
            assertReportsStoredBytes(api);

            api.call("/search", body(Map.of("vector", List.of(1, 1), "k", 1)));
            api.postJson("/api/v1/ingest", "[{\"event\": \"one\"}]").orFail("ingest");
            api.get("/api/v1/query?q=one").orFail("query");

            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() ->
                            assertHasMemoryPlan(
                                    data(api, "/api/v1/cluster/status").at("/nodes/1")));
            assertHasMemoryPlan(api.get("/coordinator_status").params());
            nodes.stop(1);

            JsonNode collection = collection(api);
            assertThat(collection.required("unavailable_groups")).hasToString("[\"sg1\"]");
            assertThat(collection.required("rows").isNull()).isTrue();
            assertThat(collection.required("index_state").isNull()).isTrue();
            assertThat(collection.required("stored_bytes").isNull()).isTrue();
            assertThat(collection.at("/groups/0/rows").asLong()).isPositive();
            assertThat(collection.at("/groups/1/rows").isNull()).isTrue();

            assertThat(names(api, "unready=true&database=shop")).containsExactly("items");
            String down = "node_down " + nodes.addresses().get(1).uri();
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() -> assertThat(events(api, "")).contains(down));
            await().atMost(Server.TIMEOUT).untilAsserted(() -> assertHasActivity(api));
        }
    }

    @Test
    void anEqualNodeReportsItsMemoryPlan(SharedLayouts layouts) throws IOException {
        Api api = layouts.equalNode().api();
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertHasMemoryPlan(data(api, "/api/v1/cluster/status").at("/nodes/0")));
    }

    private Server coordinator(ShardNodes nodes) throws IOException {
        Path config = ClusterJson.write(directory, nodes.uris());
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
        assertThat(collection(api).required("unindexed_rows").asInt()).isEqualTo(ROWS - 1);
    }

    private static void assertPagesAndFilters(Api api) throws IOException {
        api.call("/create_database", Map.of("database_name", "teams"));
        for (int i = 10; i < 26; i++)
            api.call(
                    "/required_collection",
                    Map.of("database_name", "teams", "collection_name", "kb" + i));
        api.call(
                "/upsert",
                Map.of(
                        "database_name",
                        "teams",
                        "collection_name",
                        "kb21",
                        "ids",
                        List.of(1, 2),
                        "vectors",
                        List.of(List.of(1), List.of(2))));

        JsonNode page = data(api, "/api/v1/collections?filter=TEAMS/kb2+flat&offset=1&limit=2");
        assertThat(page.findValuesAsString("name")).containsExactly("kb21", "kb22");
        assertThat(page.at("/collections/0/rows").asInt()).isEqualTo(2);
        assertThat(page.required("matching").asInt()).isEqualTo(6);
        assertThat(page.required("total").asInt()).isEqualTo(17);
        assertThat(names(api, "")).hasSize(17);
        assertThat(names(api, "database=teams&name=kb10")).containsExactly("kb10");
        for (String none : List.of("name=kb1", "limit=0", "offset=17", "unready=true"))
            assertThat(names(api, none)).as(none).isEmpty();
        for (String invalid : List.of("limit=-1", "offset=x", "unready=maybe"))
            assertThat(api.get("/api/v1/collections?" + invalid).status()).isEqualTo(400);

        JsonNode details = api.call("/show_collections_details", Map.of("database_name", "teams"));
        assertThat(details.required("collections")).hasSize(16);
        assertThat(details.at("/collections/kb21/shape")).hasToString("[2,1]");
    }

    private static void assertReportsStoredBytes(Api api) throws IOException {
        var noise = new byte[150_000];
        new Random(1).nextBytes(noise);
        String text = Base64.getEncoder().encodeToString(noise);
        api.call(
                "/upsert",
                Map.of(
                        "database_name",
                        "teams",
                        "collection_name",
                        "kb23",
                        "ids",
                        List.of(1),
                        "vectors",
                        List.of(List.of(1)),
                        "fields",
                        List.of(Map.of("text", text))));
        api.postJson(
                        "/api/v1/ingest",
                        "[{\"index\": \"sized\", \"event\": \""
                                + text.substring(0, 20_000)
                                + "\"}]")
                .orFail("ingest");

        JsonNode largest = data(api, "/api/v1/collections?sort=stored_bytes&limit=2");
        assertThat(largest.findValuesAsString("name")).containsExactly("kb23", "items");
        assertThat(largest.at("/collections/0/stored_bytes").asLong())
                .isBetween(150_000L, 250_000L);
        assertThat(data(api, "/api/v1/collections?name=kb10").at("/collections/0/stored_bytes"))
                .hasToString("0");
        assertThat(api.get("/api/v1/collections?sort=size").status()).isEqualTo(400);
        assertThat(data(api, "/api/v1/indexes").at("/indexes/0/stored_bytes").asLong())
                .isBetween(15_000L, 80_000L);
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(api.get("/metrics").text())
                                .containsPattern(
                                        "lynse_usage_collection_bytes\\{collection=\"kb23\",database=\"teams\"}"
                                            + " \\d{6}")
                                .containsPattern(
                                        "lynse_usage_stream_bytes\\{stream=\"sized\"}" + " \\d{5}")
                                .contains("lynse_usage_stream_bytes{stream=\"(other)\"}" + " 0.0"));
    }

    private static List<String> names(Api api, String query) throws IOException {
        return data(api, "/api/v1/collections?" + query).findValuesAsString("name");
    }

    private static void assertHasMemoryPlan(JsonNode process) {
        assertThat(process.at("/memory/heap/max_bytes").asLong(0)).isPositive();
        assertThat(process.at("/memory/off_heap/shares").findValuesAsString("name"))
                .contains("write_requests", "loaded_graphs");
    }

    private static void assertHasActivity(Api api) throws IOException {
        JsonNode samples = data(api, "/api/v1/cluster/activity").required("samples");
        for (String key :
                List.of(
                        "rows_per_second",
                        "events_per_second",
                        "searches_per_second",
                        "log_queries_per_second",
                        "write_p99_ms",
                        "query_p50_ms")) {
            assertThat(samples.findValues(key))
                    .as(key)
                    .anyMatch(value -> value.isNumber() && value.asDouble() > 0);
        }
    }

    /** Returns the type and the node of each event. */
    private static List<String> events(Api api, String query) throws IOException {
        return data(api, "/api/v1/cluster/events" + query)
                .required("events")
                .valueStream()
                .map(event ->
                        event.required("type").asString()
                                + " "
                                + event.required("node").asString(""))
                .toList();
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
