package io.lynse.tests.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests commands that change a whole server or cluster, and so cannot use a shared one. */
class OperatorCommandsIT {

    private static final Map<String, String> ROWS =
            Map.of("database_name", "shop", "collection_name", "rows");

    @TempDir Path directory;

    @Test
    void retentionAndBackupsOfANode() throws IOException {
        Map<String, ?> store =
                Map.of("lynse.store.directory", directory.resolve("store").toString());
        int port = FreePorts.find(1).getFirst();
        try (Server node = Server.node(directory.resolve("data"), "127.0.0.1", port, store)) {
            var lynse = new Commands(node.api());
            storeRows(node.api());

            assertRetentionChangesOnlyWithYes(lynse);
            assertBackupIsCreatedAndDeleted(lynse);
        }
    }

    private static void assertRetentionChangesOnlyWithYes(Commands lynse) {
        String before = lynse.run("retention", "show");
        assertThat(lynse.runAndFail("retention", "set", "3d")).contains("Would delete");
        lynse.runAndFail("retention", "set-rule", "debug-*", "--retention=2d");
        assertThat(lynse.run("retention", "show")).isEqualTo(before);

        lynse.run("retention", "set", "3d", "--yes");
        lynse.run("retention", "set-rule", "debug-*", "--retention=2d", "--yes");
        assertThat(lynse.run("retention", "show")).contains("Retention: 3d", "debug-*: 2d");

        lynse.run("retention", "set-rate", "debug-*", "200kb");
        assertThat(lynse.run("retention", "show")).contains("debug-*: 2d", "KiB per second");

        lynse.run("retention", "remove-rate", "debug-*");
        lynse.run("retention", "remove-rule", "debug-*", "--yes");
        lynse.run("retention", "accept-clock", "--yes");
        assertThat(lynse.run("retention", "show"))
                .contains("Retention: 3d")
                .doesNotContain("debug-*");
    }

    private static void assertBackupIsCreatedAndDeleted(Commands lynse) {
        lynse.run("backup", "create", "nightly");
        assertThat(lynse.run("backup", "list")).contains("nightly");
        lynse.run("backup", "sweep");
        lynse.run("backup", "verify", "nightly");

        lynse.run("backup", "delete", "nightly");
        assertThat(lynse.run("backup", "list")).doesNotContain("nightly");
        lynse.runAndFail("backup", "verify", "nightly");
    }

    @Test
    void aDrainedNodeHandsOverItsRowsAndIsForgotten() throws IOException {
        try (EqualNode first = EqualNode.seed(directory, "first", "")) {
            Api api = first.api();
            var lynse = new Commands(api);
            storeRows(api);
            try (EqualNode _ = first.join(directory, "second", "")) {
                await().atMost(Server.TIMEOUT).until(() -> primaries(api, "second") == 1);

                lynse.run("cluster", "drain", "second");
                await().atMost(Server.TIMEOUT).until(() -> primaries(api, "first") == 2);
            }
            // The command is refused until the cluster has noticed that the node is down.
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() -> lynse.run("cluster", "forget", "second"));

            assertThat(nodes(api)).map(node -> node.path("id").asString()).containsExactly("first");
            assertThat(api.call("/count", ROWS).required("count").asInt()).isEqualTo(8);
        }
    }

    private static void storeRows(Api api) {
        api.callWithRetry("/create_database", Map.of("database_name", "shop"));
        api.callWithRetry("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 1)));
        List<Integer> ids = List.of(1, 2, 3, 4, 5, 6, 7, 8);
        List<List<Integer>> vectors = ids.stream().map(List::of).toList();
        api.callWithRetry(
                "/upsert", RequestBodies.merge(ROWS, Map.of("ids", ids, "vectors", vectors)));
    }

    private static List<JsonNode> nodes(Api api) throws IOException {
        return api.get("/api/v1/cluster/status")
                .orFail("status")
                .json()
                .at("/data/nodes")
                .valueStream()
                .toList();
    }

    private static int primaries(Api api, String id) throws IOException {
        return nodes(api).stream()
                .filter(node -> node.path("id").asString().equals(id))
                .mapToInt(node -> node.path("primaries").asInt())
                .sum();
    }
}
