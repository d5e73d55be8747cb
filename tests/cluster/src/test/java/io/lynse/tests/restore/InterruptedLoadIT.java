package io.lynse.tests.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class InterruptedLoadIT {
    private static final Map<String, String> DOCS =
            Map.of("database_name", "db", "collection_name", "docs");

    @Test
    void aRestartKeepsTheLastSwitchAndRemovesAnUnfinishedLoad(@TempDir Path directory)
            throws IOException {
        var row = RequestBodies.merge(DOCS, Map.of("vectors", List.of(List.of(1))));
        var snapshot = RequestBodies.merge(DOCS, Map.of("snapshot_path", "one-row"));
        try (Server node =
                Server.node(
                        directory,
                        Map.of(
                                "lynse.compaction-interval",
                                "1h",
                                "lynse.snapshot-root",
                                directory.resolve("snapshots").toString()))) {
            Api api = node.api();
            api.call("/create_database", Map.of("database_name", "db"));
            api.call("/required_collection", DOCS);
            api.call("/add", RequestBodies.merge(row, Map.of("ids", List.of(1))));
            api.call("/snapshot_collection", snapshot);
            api.call("/add", RequestBodies.merge(row, Map.of("ids", List.of(2))));
            api.call(
                    "/restore_collection",
                    RequestBodies.merge(snapshot, Map.of("overwrite", true)));
            catalog(node)
                    .openCollection(
                            new CollectionName("db", "docs", 7),
                            new CollectionSpec(3, ElementType.FLOAT32, null),
                            false,
                            Deadline.after(Server.TIMEOUT));

            assertThat(catalog(node).listLoads()).hasSize(1);
            assertThat(catalog(node).listCollections("db")).hasSize(1);
            var hidden = Map.of("database_name", "db", "collection_name", "docs:7");
            assertThat(api.post("/count", hidden).status()).isEqualTo(400);
        }
        try (Server node = Server.node(directory, Map.of("lynse.compaction-interval", "100ms"))) {
            await().atMost(Server.TIMEOUT).until(() -> catalog(node).listLoads().isEmpty());
            assertThat(node.api().call("/count", DOCS).get("count").asInt()).isEqualTo(1);
        }
    }

    private static CatalogOperations catalog(Server node) {
        return node.context().getBean("backend", Backend.class).catalog();
    }
}
