package io.lynse.tests.processes.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.processes.QuickLocalCluster;
import io.lynse.tests.processes.SharedServers;
import io.lynse.tests.processes.SharedServers.SharedCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** Follows the steps that the cluster guide gives a new user, in order. */
@Tag("smoke")
@ExtendWith(SharedServers.class)
class QuickLocalClusterE2E {

    private final QuickLocalCluster cluster;
    private final Api api;

    QuickLocalClusterE2E(SharedCluster shared) {
        this.cluster = shared.cluster();
        this.api = shared.api();
    }

    /** {@code curl http://127.0.0.1:7637/} */
    @Test
    void coordinatorIdentifiesItself() throws IOException {
        assertThat(api.get("/").orFail("/").params().get("message").stringValue())
                .isEqualTo("LynseDB cluster coordinator");
    }

    /** {@code curl http://127.0.0.1:7637/cluster_info} */
    @Test
    void theClusterShowsItsGroups() throws IOException {
        JsonNode info = api.get("/cluster_info").orFail("/cluster_info").params();

        assertThat(info.get("format").stringValue()).isEqualTo("lynsedb-cluster-state");
        assertThat(info.get("bucket_count").intValue()).isEqualTo(4096);
        assertThat(
                        info.get("shard_groups")
                                .valueStream()
                                .map(group -> group.get("name").stringValue()))
                .containsExactly("sg0", "sg1");
        // A stall of the machine may have caused a failover.
        for (int group = 0; group < 2; group++) {
            JsonNode reported = info.get("shard_groups").get(group);
            assertThat(
                            List.of(
                                    reported.get("primary").stringValue(),
                                    reported.get("replicas").get(0).get("uri").stringValue()))
                    .containsExactlyInAnyOrder(
                            cluster.nodes().get(2 * group).uri(),
                            cluster.nodes().get(2 * group + 1).uri());
        }
    }

    @Test
    void cacheAndDataAreAtTheConfiguredPaths() {
        assertThat(cluster.directory().resolve("cluster_state.cache.json")).exists();
        assertThat(cluster.directory().resolve("data")).isDirectoryContaining(Files::isDirectory);
    }

    /** Sends the requests that the Python client 0.9.0 sends for the guide's example. */
    @Test
    void pythonExampleWorks() throws IOException {
        Map<String, Object> docs = Map.of("database_name", "demo", "collection_name", "docs");

        // client = VectorDBClient(...)
        assertThat(api.get("/list_databases").orFail("connect").params().get("databases").isArray())
                .isTrue();
        // db = client.create_database("demo", drop_if_exists=True)
        api.get("/list_databases").orFail("list");
        api.callWithRetry(
                "/create_database", Map.of("database_name", "demo", "drop_if_exists", true));
        // collection = db.require_collection("docs", dim=4)
        assertThat(api.callWithRetry("/is_collection_exists", docs).get("exists").booleanValue())
                .isFalse();
        JsonNode config =
                api.callWithRetry(
                                "/required_collection",
                                RequestBodies.merge(
                                        docs, Map.of("dim", 4, "drop_if_exists", false)))
                        .get("config");
        assertThat(config.has("integer_id_routing")).as("the switch to cluster mode").isTrue();
        assertThat(config.get("dim").intValue()).isEqualTo(4);
        // collection.add(...)
        JsonNode added =
                api.call(
                        "/add",
                        RequestBodies.merge(
                                docs,
                                Map.of(
                                        "ids", List.of("doc-1", "doc-2"),
                                        "vectors",
                                                List.of(
                                                        List.of(0.1, 0.2, 0.3, 0.4),
                                                        List.of(0.4, 0.3, 0.2, 0.1)),
                                        "fields",
                                                List.of(
                                                        Map.of("title", "first"),
                                                        Map.of("title", "second")))));
        assertThat(added.get("ids")).isEqualTo(Api.JSON.readTree("[\"doc-1\",\"doc-2\"]"));
        buildDefaultIndex(docs);
        // collection.commit()
        api.call("/commit", docs);
        // result = collection.search([...], k=2, return_fields=True)
        JsonNode items =
                api.call(
                                "/search",
                                RequestBodies.merge(
                                        docs,
                                        Map.of(
                                                "vector",
                                                List.of(0.1, 0.2, 0.3, 0.4),
                                                "vector_field",
                                                "default",
                                                "k",
                                                2,
                                                "return_fields",
                                                true,
                                                "nprobe",
                                                10,
                                                "approx",
                                                false,
                                                "eps",
                                                1e-4)))
                        .get("items");
        assertThat(items.get("ids")).isEqualTo(Api.JSON.readTree("[\"doc-1\",\"doc-2\"]"));
        assertThat(items.get("fields"))
                .isEqualTo(Api.JSON.readTree("[{\"title\":\"first\"},{\"title\":\"second\"}]"));
        assertThat(items.get("scores").get(0).doubleValue()).isCloseTo(0.30, within(1e-5));
        assertThat(items.get("scores").get(1).doubleValue()).isCloseTo(0.20, within(1e-5));
        assertThat(api.call("/index_mode", docs).get("index_mode").stringValue())
                .isEqualTo("FLAT-IP");

        api.callWithRetry("/drop_database", Map.of("database_name", "demo"));
    }

    /**
     * After its first write to a collection that it created, the client checks for an index and
     * builds one if there is none.
     */
    private void buildDefaultIndex(Map<String, Object> docs) throws IOException {
        JsonNode mode = api.call("/index_mode", docs).get("index_mode");
        if (!mode.isNull() && !mode.stringValue().equals("none")) return;
        JsonNode shape = api.call("/collection_shape", docs).get("shape");
        assertThat(shape.get(0).intValue()).isEqualTo(2);
        ApiResponse built =
                api.post(
                        "/build_index", RequestBodies.merge(docs, Map.of("index_mode", "FLAT-IP")));
        assertThat(built.status()).as("%s", built).isEqualTo(200);
    }
}
