package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Tests that monitoring and maintenance cover closed collections, and open only those with work.
 */
class IdleCollectionPollingIT {

    private static final int COLLECTIONS = 20;

    @TempDir Path directory;

    @Test
    void onlyCollectionsWithDeletedOrExpiringRowsAreOpened() {
        try (var node = start("1h")) {
            node.post("/create_database", "{\"database_name\":\"d\"}");
            for (int i = 0; i < COLLECTIONS; i++) {
                call(node, "/required_collection", i, "'dim':1,'auto_compact':true");
                call(node, "/add", i, "'ids':[1],'vectors':[[1]],'fields':[{'t':'2020-01-01'}]");
            }
            call(node, "/delete", 0, "'ids':[1]");
            call(node, "/required_collection", 1, "'expire_field':'t'");
        }
        try (var node = start("100ms")) {
            // The deleted row is compacted, and the expired row is held.
            await().untilAsserted(() ->
                    assertThat(node.get("/metrics").text())
                            .contains("lynse_rows 19.0", "lynse_tombstones 1.0"));
            // The scrub after a start opens each collection in turn, and must close it again.
            await().until(() ->
                    node.get("/metrics").text().contains("lynse_scrub_passes_total 1.0"));
            for (String route :
                    List.of(
                            "collections",
                            "collections?unready=true",
                            "cluster/status",
                            "cluster/health")) node.get("/api/v1/" + route).orFail(route);
            node.post("/show_collections_details", "{\"database_name\":\"d\"}").orFail("details");

            assertThat(node.get("/metrics").text())
                    .containsPattern("lynse_collections_open [0-2]\\.0")
                    .contains("lynse_collections_unverified 0.0")
                    .contains("lynse_index_collections{state=\"none\"} 20.0");
        }
    }

    private RunningNode start(String compactionInterval) {
        return RunningNode.start(
                directory, Map.of("lynse.compaction-interval", compactionInterval), null);
    }

    private static void call(RunningNode node, String route, int collection, String members) {
        String body =
                "{'database_name':'d','collection_name':'c" + collection + "'," + members + "}";
        node.post(route, body.replace('\'', '"')).orFail(route);
    }
}
