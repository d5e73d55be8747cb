package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.metadata.wire.MetadataSize;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

class MetadataLimitIT {
    private static final int LARGE_BYTES = 2_000_000;
    @TempDir Path directory;

    @Test
    void refusedReplacementKeepsTheCollectionAndADropMakesRoom() throws IOException {
        try (EqualNode node = EqualNode.seed(directory, "a", "")) {
            Api api = node.api();
            api.callWithRetry("/create_database", Map.of("database_name", "db"));
            assertThat(replace(api, "small", 1)).isEqualTo(200);
            assertThat(replace(api, "small", 2 * LARGE_BYTES)).isEqualTo(413);
            for (int i = 0; i < MetadataSize.BYTES_MAX / LARGE_BYTES; i++)
                assertThat(replace(api, "c" + i, LARGE_BYTES)).isEqualTo(200);

            assertThat(replace(api, "small", LARGE_BYTES)).isEqualTo(400);
            assertThat(api.post("/show_collections", Map.of("database_name", "db")).text())
                    .contains("small");

            api.callWithRetry(
                    "/drop_collection", Map.of("database_name", "db", "collection_name", "c0"));
            assertThat(replace(api, "small", LARGE_BYTES)).isEqualTo(200);
        }
    }

    @Test
    void rowsExpireAtTheLimitOfAllProperties() throws IOException {
        try (Server node = Server.node(directory.resolve("node"));
                Server coordinator =
                        Server.coordinator(
                                ClusterJson.write(directory, List.of(node.api().base())),
                                directory.resolve("cache.json"),
                                Map.of("lynse.compaction-interval", "500ms"))) {
            Api api = coordinator.api();
            api.callWithRetry("/create_database", Map.of("database_name", "db"));
            api.callWithRetry("/required_collection", body("rows", Map.of("expire_field", "t")));
            int room = (8 << 20) - "expire_fieldt".length();
            for (int i = 0; room > 0; i++, room -= CollectionProperties.BYTES_MAX) {
                String value = "x".repeat(Math.min(room, CollectionProperties.BYTES_MAX) - 1);
                api.callWithRetry(
                        "/required_collection",
                        body("c" + i, Map.of("properties", Map.of("k", value))));
            }
            var more = body("rows", Map.of("properties", Map.of("k", "v")));
            assertThat(api.post("/required_collection", more).status()).isEqualTo(400);

            Map<String, ?> row =
                    Map.of(
                            "ids",
                            List.of(1),
                            "vectors",
                            List.of(List.of(1)),
                            "fields",
                            List.of(Map.of("t", "2020-01-01T00:00:00Z")));
            api.callWithRetry("/upsert", body("rows", row));
            await().until(() ->
                    api.callWithRetry("/list_deleted_ids", body("rows", Map.of()))
                                    .required("ids")
                                    .size()
                            == 1);
        }
    }

    private static Map<String, Object> body(String collection, Map<String, ?> members) {
        var body = new HashMap<String, Object>(members);
        body.putAll(Map.of("database_name", "db", "collection_name", collection));
        return body;
    }

    private static int replace(Api api, String name, int descriptionBytes) {
        var body =
                Map.of(
                        "database_name",
                        "db",
                        "collection_name",
                        name,
                        "description",
                        "x".repeat(descriptionBytes),
                        "drop_if_exists",
                        true);
        return await().until(
                        () -> api.post("/required_collection", body).status(),
                        status -> status < 500);
    }
}
