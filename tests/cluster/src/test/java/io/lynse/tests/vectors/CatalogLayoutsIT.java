package io.lynse.tests.vectors;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Aliases, collection properties and the option {@code shards}, on each kind of service. */
@ExtendWith(SharedServers.class)
class CatalogLayoutsIT {

    private static final Map<String, Object> DATABASE = Map.of("database_name", "catalog");

    @TempDir Path tempDir;

    @Test
    void aStandaloneNode() throws IOException {
        try (Server node = Server.node(tempDir.resolve("node"))) {
            check(node, 1);
        }
        try (Server restarted = Server.node(tempDir.resolve("node"))) {
            new PropertyChecks(restarted).assertStored();
        }
    }

    @Test
    void aCoordinator(SharedLayouts layouts) throws IOException {
        check(layouts.server(Layout.COORDINATOR), EqualNode.GROUPS);
    }

    @Test
    void anEqualNode(SharedLayouts layouts) throws IOException {
        check(layouts.server(Layout.EQUAL_NODE), EqualNode.GROUPS);
    }

    private static void check(Server server, int groups) throws IOException {
        Api api = server.api();
        api.callWithRetry("/create_database", DATABASE);
        for (int shards : new int[] {0, groups + 1}) {
            assertStatus(
                    400, api.postWithRetry("/required_collection", on("v1", "shards", shards)));
        }
        api.callWithRetry("/required_collection", on("v1", "shards", 1));
        JsonNode config =
                api.callWithRetry("/required_collection", on("v2", "shards", groups))
                        .path("config");
        if (groups > 1)
            assertThat(config.path("bucket_to_group").valueStream().distinct()).hasSize(groups);

        change(api, create("live", "v1")).orFail("create");
        api.call("/add", rows("live", 1));
        api.call("/add", rows("v2", 2, 3, 4, 5, 6, 7));
        assertThat(search(api, "live")).containsExactly(1);

        checkRejections(api);
        assertThat(aliases(api)).isEqualTo("{\"live\":\"v1\"}");
        assertThat(search(api, "live")).containsExactly(1);

        change(
                        api,
                        Map.of("action", "rename", "alias_name", "live", "new_alias_name", "old"),
                        create("live", "v2"))
                .orFail("switch");
        // An upsert through the alias must reach the groups that already have these ids.
        api.call("/upsert", rows("live", 2, 3, 4, 5, 6, 7));
        assertThat(search(api, "live")).containsExactlyInAnyOrder(2, 3, 4, 5, 6, 7);
        assertThat(search(api, "old")).containsExactly(1);
        checkOtherRoutes(api);

        api.call("/drop_collection", on("v1"));
        assertThat(aliases(api)).isEqualTo("{\"live\":\"v2\"}");
        api.call("/create_database", Map.of("database_name", "catalog", "drop_if_exists", true));
        assertThat(aliases(api)).isEqualTo("{}");
        assertStatus(404, api.post("/list_aliases", Map.of("database_name", "missing")));
        new PropertyChecks(server).run();
    }

    private static void checkRejections(Api api) throws IOException {
        assertStatus(404, change(api, create("live", "v2"), create("other", "missing")));
        assertStatus(409, change(api, create("v2", "v1")));
        assertStatus(400, change(api, create("a/b", "v1")));
        assertStatus(400, change(api));
        assertStatus(400, change(api, "create"));
        assertStatus(400, change(api, Map.of("action", "create", "alias_name", "a")));
        assertStatus(400, change(api, Map.of("action", "move", "alias_name", "a")));
        assertStatus(
                400,
                change(
                        api,
                        Map.of("action", "delete", "alias_name", "live", "collection_name", "v2")));
        assertStatus(400, api.post("/drop_collection", on("live")));
        assertStatus(400, api.post("/required_collection", on("live", "drop_if_exists", true)));
    }

    private static void checkOtherRoutes(Api api) throws IOException {
        for (String route :
                List.of(
                        "/required_collection",
                        "/get_collection_config",
                        "/stats",
                        "/list_vector_fields")) {
            assertThat(api.call(route, on("live"))).as(route).isEqualTo(api.call(route, on("v2")));
        }
        assertThat(api.call("/is_collection_exists", on("live")).path("exists").asBoolean())
                .isTrue();
        api.call("/replace", rows("live", 2));
        api.call("/update", rows("live", 2));
        api.call("/batch_search", on("live", "vectors", List.of(List.of(1f))));
        String query =
                "?database_name=catalog&collection_name=live&dim=1&n=1&n_queries=1&n_vectors=1";
        assertStatus(200, api.get("/head_binary" + query));
        for (String route : List.of("/search_binary", "/batch_search_binary", "/bulk_add_binary")) {
            assertStatus(200, api.postBinary(route + query, new byte[Float.BYTES]));
        }
    }

    private static void assertStatus(int expected, ApiResponse response) {
        assertThat(response.status()).as("%s", response).isEqualTo(expected);
    }

    private static Map<String, Object> create(String alias, String collection) {
        return Map.of("action", "create", "alias_name", alias, "collection_name", collection);
    }

    private static ApiResponse change(Api api, Object... actions) {
        return api.postWithRetry(
                "/change_aliases", Map.of("database_name", "catalog", "actions", List.of(actions)));
    }

    private static String aliases(Api api) throws IOException {
        return api.call("/list_aliases", DATABASE).path("aliases").toString();
    }

    private static List<Integer> search(Api api, String name) throws IOException {
        return api.call("/search", on(name, "vector", List.of(1f)))
                .at("/items/ids")
                .valueStream()
                .map(JsonNode::asInt)
                .toList();
    }

    private static Map<String, Object> rows(String name, Integer... ids) {
        Map<String, Object> body = on(name, "ids", List.of(ids));
        body.put("vectors", Collections.nCopies(ids.length, List.of(1f)));
        return body;
    }

    private static Map<String, Object> on(String name) {
        return new HashMap<>(Map.of("database_name", "catalog", "collection_name", name));
    }

    private static Map<String, Object> on(String name, String key, Object value) {
        Map<String, Object> body = on(name);
        body.put(key, value);
        return body;
    }
}
