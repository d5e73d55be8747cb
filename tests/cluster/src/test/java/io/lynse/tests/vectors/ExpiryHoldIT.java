package io.lynse.tests.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows that a mistaken expiry rule deletes can be restored, although compaction is automatic.
 */
class ExpiryHoldIT {
    private static final String EXPIRING = "expiring";

    /**
     * The loop checks this collection after the other one, so it shows that a round is complete.
     */
    private static final String MARKER = "marker";

    private static final Map<String, ?> FREQUENT_ROUNDS =
            Map.of("lynse.compaction-interval", "500ms");

    @TempDir Path directory;

    @Test
    void afterARestart() throws IOException {
        try (Server node = Server.node(directory, FREQUENT_ROUNDS)) {
            expireAndRemoveTheRule(node.api());
        }
        try (Server restarted = Server.node(directory, FREQUENT_ROUNDS)) {
            restore(restarted.api());
        }
    }

    @Test
    void underTheNextLeader() throws IOException {
        try (Server node = Server.node(directory.resolve("node"))) {
            Path config = ClusterJson.write(directory, List.of(node.api().base()));
            try (Server first = Server.coordinator(config, cacheOf("first"), FREQUENT_ROUNDS)) {
                expireAndRemoveTheRule(first.api());
            }
            try (Server second = Server.coordinator(config, cacheOf("second"), FREQUENT_ROUNDS)) {
                restore(second.api());
            }
        }
    }

    private Path cacheOf(String coordinator) throws IOException {
        return Files.createDirectory(directory.resolve(coordinator)).resolve("cache.json");
    }

    private static void expireAndRemoveTheRule(Api api) {
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        Instant now = Instant.now();
        for (String collection : List.of(EXPIRING, MARKER)) {
            call(api, "/required_collection", collection, Map.of("auto_compact", true));
            call(
                    api,
                    "/upsert",
                    collection,
                    Map.of(
                            "ids",
                            List.of(1, 2, 3),
                            "vectors",
                            List.of(List.of(1), List.of(2), List.of(3)),
                            "fields",
                            List.of(createdAt(now, -10), createdAt(now, -1), createdAt(now, 1))));
        }

        // The field holds a creation time, so the rule lacks expire_after.
        JsonNode response =
                call(api, "/required_collection", EXPIRING, Map.of("expire_field", "created"));
        assertThat(response.required("expiring_rows").asLong()).isEqualTo(2);
        await().atMost(Server.TIMEOUT).until(() -> deletedRows(api, EXPIRING) == 2);

        call(api, "/required_collection", EXPIRING, Map.of("expire_field", ""));
    }

    private static void restore(Api api) {
        call(api, "/delete", MARKER, Map.of("ids", List.of(1)));
        await().atMost(Server.TIMEOUT).until(() -> deletedRows(api, MARKER) == 0);

        call(api, "/restore", EXPIRING, Map.of("ids", List.of(1, 2)));
        assertThat(call(api, "/count", EXPIRING, Map.of()).required("count").asLong()).isEqualTo(3);
    }

    private static Map<String, String> createdAt(Instant now, int days) {
        return Map.of("created", now.plus(Duration.ofDays(days)).toString());
    }

    private static int deletedRows(Api api, String collection) {
        return call(api, "/list_deleted_ids", collection, Map.of()).required("ids").size();
    }

    private static JsonNode call(Api api, String path, String collection, Map<String, ?> members) {
        var body = new HashMap<String, Object>(members);
        body.putAll(Map.of("database_name", "db", "collection_name", collection));
        return api.callWithRetry(path, body);
    }
}
