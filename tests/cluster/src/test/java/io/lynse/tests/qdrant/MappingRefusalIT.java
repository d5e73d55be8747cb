package io.lynse.tests.qdrant;

import static io.lynse.tests.qdrant.CollectionNamesIT.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.files.MappingBudget;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests the health and the refusal of new collections near the limit of memory mappings. */
@EnabledOnOs(OS.LINUX)
class MappingRefusalIT {
    private static final String DEFINITION = "{'vectors': {'size': 1, 'distance': 'Dot'}}";

    @TempDir Path directory;

    @AfterEach
    void restoreLimit() {
        MappingBudget.ofThisProcess().capLimit(Integer.MAX_VALUE);
    }

    @Test
    void aStandaloneNodeRefusesOnlyNewCollections() throws IOException {
        List<Integer> ports = FreePorts.find(2);
        var properties = Map.of("lynse.qdrant.http-port", ports.get(1));
        try (Server node = Server.node(directory, "127.0.0.1", ports.get(0), properties)) {
            assertRefusesOnlyNewCollections(node.api(), ports.get(1));
        }
    }

    @Test
    void aClusterRefusesOnlyNewCollections() throws IOException {
        try (EqualNode node = EqualNode.seed(directory, "a", "")) {
            assertRefusesOnlyNewCollections(node.api(), node.qdrantRestPort());
        }
    }

    private void assertRefusesOnlyNewCollections(Api api, int restPort) throws IOException {
        Api rest = Api.at(restPort).withTimeout(Server.TIMEOUT);
        await().until(() -> api.get("/readyz").status() == 200);
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        require(api, "old", false).orFail("create");
        send(rest, "PUT", "/collections/old", DEFINITION).orFail("create");
        assertThat(warns(api)).isFalse();

        MappingBudget.ofThisProcess().capLimit(1);
        await().until(() -> warns(api));

        assertRefused(send(rest, "PUT", "/collections/new", DEFINITION));
        assertRefused(require(api, "new", false));
        assertRefused(require(api, "old", true));
        require(api, "old", false).orFail("open the collection that was not replaced");
        assertThat(rest.get("/collections/new").status()).isEqualTo(404);
        assertThat(send(rest, "PUT", "/collections/old", DEFINITION).status()).isEqualTo(409);
        send(rest, "PUT", "/collections/old/points", "{'points': [{'id': 1, 'vector': [1]}]}")
                .orFail("upsert");
        send(rest, "DELETE", "/collections/old", "").orFail("drop");
        api.get("/readyz").orFail("readiness");

        restoreLimit();
        await().until(() -> !warns(api));
        send(rest, "PUT", "/collections/new", DEFINITION).orFail("create");
    }

    private static void assertRefused(ApiResponse response) {
        assertThat(response.status()).as("%s", response).isEqualTo(503);
        assertThat(response.text()).contains("vm.max_map_count");
    }

    private static boolean warns(Api api) throws IOException {
        return api.get("/api/v1/cluster/health").text().contains("too_many_mappings");
    }

    private static ApiResponse require(Api api, String name, boolean replace) throws IOException {
        return api.post(
                "/required_collection",
                Map.of(
                        "database_name",
                        "db",
                        "collection_name",
                        name,
                        "dim",
                        1,
                        "drop_if_exists",
                        replace));
    }
}
