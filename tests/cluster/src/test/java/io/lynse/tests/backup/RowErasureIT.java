package io.lynse.tests.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.tests.commands.Commands;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tests.streams.StreamCoordinators;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Searches all data directories and the bucket for the text of erased rows. */
class RowErasureIT {
    private static final String SECRET = "zqsecret";
    private static final String KEPT = "zqkept";

    /** Only a segment of at least 1 MiB gets index files. */
    private static final String PADDING = "-".repeat(600);

    @TempDir Path directory;

    @Test
    void aStandaloneNodeErasesAcrossARestartAndNamesOlderCopies() throws IOException {
        try (Server node = standalone()) {
            Api api = node.api();
            load(api, 3_000);
            call(api, "/build_index", Map.of("index_mode", "HNSW-L2"));
            await().atMost(Server.TIMEOUT)
                    .until(() -> traces(SECRET).toString().contains(".index"));
            call(api, "/snapshot_collection", Map.of("snapshot_path", "old"));
            call(api, "/export_collection", Map.of("export_path", "exports/old"));
            // An upload beside the writes can have the blob only in its log. The backup would
            // reuse that upload, unless a write follows the blob's flush.
            call(api, "/checkpoint", Map.of());
            api.callWithRetry("/create_database", Map.of("database_name", "other"));
            new BackupClient(api).run("create", Map.of("name", "old"));
            assertThat(traces(SECRET).toString()).contains(".wal", ".dvd", "-pack-");
            deleteAndErase(api);
        }
        try (Server node = standalone()) {
            Api api = node.api();
            var backups = new BackupClient(api);
            awaitState(api, "copies_remain");
            assertThat(traces(SECRET))
                    .noneMatch(file -> file.startsWith(directory.resolve("node")));
            call(api, "/snapshot_collection", Map.of("snapshot_path", "new"));
            backups.run("create", Map.of("name", "new"));
            JsonNode status = status(api);
            assertThat(status.path("backups").valueStream().map(JsonNode::asString))
                    .containsExactly("old");
            assertThat(status.path("snapshots")).hasSize(2);
            assertThat(new Commands(api).runAndFail("erase", "db/c", "--status"))
                    .contains("backup old", "exports");

            for (JsonNode path : status.path("snapshots"))
                FileSystemUtils.deleteRecursively(Path.of(path.asString()));
            backups.run("delete", Map.of("name", "old"));
            assertThat(status(api).path("state").asString()).isEqualTo("awaiting_sweep");
            assertErased(api);
            assertThat(call(api, "/count", Map.of()).path("count").asInt()).isEqualTo(2_998);
            assertThat(
                            call(api, "/search", Map.of("vector", List.of(700, 1), "k", 1))
                                    .findValue("ids")
                                    .toString())
                    .isEqualTo("[700]");
            backups.run("verify", Map.of("name", "new"));
            new Commands(api)
                    .run("erase", "db/c", "--status", "--id", status.path("erasure_id").asString());
        }
    }

    @Test
    void aReplicaThatWasDownIsReportedAndErasesLater() throws IOException {
        try (var nodes =
                        new ShardNodes(
                                directory.resolve("nodes"), Collections.nCopies(3, settings()));
                Server coordinator = coordinator("first", nodes);
                Server second = coordinator("second", nodes)) {
            Api api = coordinator.api();
            StreamCoordinators.awaitStatus(api, "healthy");
            load(api, 200);
            upload(api);
            call(api, "/snapshot_collection", Map.of("snapshot_path", "old"));
            nodes.stop(1);
            deleteAndErase(api);
            JsonNode status = status(api);
            assertThat(status.path("state").asString()).isEqualTo("erasing");
            assertThat(status.findValuesAsString("node")).contains(nodes.addresses().get(1).uri());

            // The coordinators share a snapshot root, so each of them finds the snapshot.
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(status(second.api()).path("snapshots"))
                                    .hasSize(2)
                                    .allMatch(path -> path.asString().contains("snapshots/old")));
            FileSystemUtils.deleteRecursively(directory.resolve("snapshots/old"));

            nodes.start(1, settings());
            StreamCoordinators.awaitStatus(api, "healthy");
            assertErased(api);
            assertThat(call(api, "/count", Map.of()).path("count").asInt()).isEqualTo(198);
        }
    }

    @Test
    void equalNodesEraseRowsAndADroppedCollection() throws IOException {
        try (EqualNode node = EqualNode.seed(directory, "seed", "", settings())) {
            Api api = node.api();
            load(api, 200);
            upload(api);
            assertThat(api.post("/erasure_status", body(Map.of())).status()).isEqualTo(404);
            assertThat(api.post("/erase", body(Map.of("dropped", true))).status()).isEqualTo(409);
            deleteAndErase(api);
            assertErased(api);

            call(api, "/drop_collection", Map.of());
            assertThat(api.post("/erase", body(Map.of())).status()).isEqualTo(404);
            api.call(
                    "/required_collection",
                    Map.of("database_name", "db", "collection_name", "next", "dim", 2));
            var alias = Map.of("action", "create", "alias_name", "c", "collection_name", "next");
            api.call("/change_aliases", Map.of("database_name", "db", "actions", List.of(alias)));
            new Commands(api).run("erase", "db/c", "--yes", "--dropped");
            sweepUntilComplete(api);
            assertThat(traces(KEPT)).isEmpty();
        }
    }

    private Map<String, ?> settings() {
        return Map.of(
                "lynse.store.directory",
                directory.resolve("store").toString(),
                "lynse.store.upload-interval",
                "200ms",
                "lynse.store.grace-period",
                "0s",
                "lynse.snapshot-root",
                directory.resolve("snapshots").toString());
    }

    private Server coordinator(String id, ShardNodes nodes) {
        List<String> uris = nodes.uris();
        List<Map<String, ?>> groups =
                List.of(
                        Map.of(
                                "name",
                                "sg0",
                                "primary",
                                uris.get(0),
                                "replicas",
                                List.of(uris.get(1))),
                        Map.of("name", "sg1", "primary", uris.get(2)));
        return StreamCoordinators.start(
                directory, id, groups, nodes.addresses().get(2), settings());
    }

    private Server standalone() {
        return Server.node(directory.resolve("node"), settings());
    }

    /** Only three rows have the secret, so their removal causes no ordinary merge. */
    private static void load(Api api, int rows) throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        call(
                api,
                "/required_collection",
                Map.of(
                        "dim",
                        2,
                        "properties",
                        Map.of("lynse.index.text", "value", "lynse.bm25.main", "text")));
        upsert(api, IntStream.range(0, rows).boxed().toList(), id -> (id < 3 ? SECRET : KEPT) + id);
        for (String key : List.of(SECRET, KEPT)) {
            api.send(
                            "POST",
                            "/write_blob?database_name=db&collection_name=c&key=" + key,
                            Map.of(),
                            key.getBytes(StandardCharsets.UTF_8))
                    .orFail("blob");
        }
    }

    private static void upsert(Api api, List<Integer> ids, IntFunction<String> text)
            throws IOException {
        call(
                api,
                "/upsert",
                Map.of(
                        "ids",
                        ids,
                        "vectors",
                        ids.stream().map(id -> List.of(id, 1)).toList(),
                        "fields",
                        ids.stream()
                                .map(id -> Map.of("text", text.apply(id), "padding", PADDING))
                                .toList()));
    }

    private void upload(Api api) throws IOException {
        var backups = new BackupClient(api);
        backups.run("create", Map.of("name", "upload"));
        backups.run("delete", Map.of("name", "upload"));
        assertThat(traces(SECRET).toString()).contains(".wal", ".cfs", "/files/");
    }

    /** Row 0 is compacted, row 1 is only deleted, and row 2 is overwritten. */
    private static void deleteAndErase(Api api) throws IOException {
        call(api, "/delete", Map.of("ids", List.of(0)));
        call(api, "/compact", Map.of());
        call(api, "/delete", Map.of("where", "text = '" + SECRET + "1'"));
        upsert(api, List.of(2), _ -> KEPT);
        call(api, "/delete_blob", Map.of("key", SECRET));
        new Commands(api).run("erase", "db/c", "--yes");
    }

    /** The search is not repeated, because the status must not precede the erasure. */
    private void assertErased(Api api) {
        sweepUntilComplete(api);
        assertThat(traces(SECRET)).isEmpty();
        assertThat(traces(KEPT).toString()).containsPattern("\\.(dvd|cfs)").contains("/files/");
    }

    private static void sweepUntilComplete(Api api) {
        await().atMost(Duration.ofMinutes(10))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    new BackupClient(api).finish("sweep", Map.of());
                    assertState(api, "complete");
                });
    }

    private static void awaitState(Api api, String state) {
        await().atMost(Duration.ofMinutes(10)).untilAsserted(() -> assertState(api, state));
    }

    private static void assertState(Api api, String state) throws IOException {
        JsonNode status = status(api);
        assertThat(status.path("state").asString()).as("%s", status).isEqualTo(state);
    }

    private static JsonNode status(Api api) throws IOException {
        return call(api, "/erasure_status", Map.of());
    }

    private static JsonNode call(Api api, String path, Map<String, ?> more) throws IOException {
        return api.postWithRetry(path, body(more)).orFail(path).params();
    }

    private static Map<String, Object> body(Map<String, ?> more) {
        var body = new HashMap<String, Object>(more);
        body.putAll(Map.of("database_name", "db", "collection_name", "c"));
        return body;
    }

    /** Starts again if a file vanishes during the search. */
    private List<Path> traces(String text) {
        return await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .until(() -> search(text), _ -> true);
    }

    private List<Path> search(String text) throws IOException {
        var found = new ArrayList<Path>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                // Closing a lock file would release the lock of this process.
                if (!file.toString().endsWith(".lock")
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text))
                    found.add(file);
            }
        }
        return found;
    }
}
