package io.lynse.tests.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.Backend;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.model.version.FormatLevel;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.entry.StandaloneWriter;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.FullDiskCluster;
import io.lynse.tests.inprocess.OlderCluster;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.PurgeVectors;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The formats that no request asks for start only in new data, or after finalize-upgrade. */
class FinalizeUpgradeIT {
    private static final String[] FINALIZE = {"cluster", "finalize-upgrade"};
    private static final String PENDING = "finalization pending";
    private static final int LOG_LAYOUT_MANIFEST = 6;
    private static final int BLOCK_SUMMARIES_MANIFEST = 7;

    @TempDir Path directory;
    @TempDir Path bucket;
    private int databases;
    private int logBackups;

    @Test
    void aStandaloneNodeAndItsRestoreHoldTheirFormats() throws IOException {
        try (Server fresh = Server.node(directory.resolve("a"))) {
            assertThat(fresh.api().metric("lynse_upgrade_finalized")).isOne();
            fresh.api().call("/create_database", Map.of("database_name", "first"));
        }
        removeMarker();
        try (Server upgraded = node("a", store())) {
            assertHolds(upgraded, "upgraded");
        }
        try (Server restored = node("b", restore())) {
            assertHolds(restored, "restored");
            assertThat(
                            restored.api()
                                    .post("/cluster/finalize-upgrade", Map.of("dry_run", true))
                                    .status())
                    .isEqualTo(400);
            assertFinalizes(restored);
        }
        try (Server restarted = node("b", store())) {
            assertThat(restarted.api().metric("lynse_upgrade_finalized")).isOne();
        }
    }

    @Test
    void aRestoreOfTheCurrentFormatsIsFinalized() throws IOException {
        try (Server fresh = node("a", store())) {
            assertThat(streamManifestVersion(fresh.api())).isEqualTo(BLOCK_SUMMARIES_MANIFEST);
            new Commands(fresh.api()).run("backup", "create", "db1");
        }
        try (Server restored = node("b", restore())) {
            await().atMost(Server.TIMEOUT)
                    .until(() -> restored.api().get("/readyz").status() == 200);
            assertThat(restored.api().metric("lynse_upgrade_finalized")).isOne();
        }
    }

    @Test
    void aNodeOfTheLogLayoutAndItsRestoreHoldTheLaterFormats() throws IOException {
        try (Server fresh = Server.node(directory.resolve("a"))) {
            fresh.api().call("/create_database", Map.of("database_name", "first"));
        }
        removeMarkersFrom(FormatLevel.MANY_COLLECTIONS);
        try (Server upgraded = node("a", store())) {
            assertThat(streamManifestVersion(upgraded.api())).isEqualTo(LOG_LAYOUT_MANIFEST);
            new Commands(upgraded.api()).run("backup", "create", "db1");
        }
        try (Server restored = node("b", restore())) {
            await().atMost(Server.TIMEOUT)
                    .until(() -> restored.api().get("/readyz").status() == 200);
            assertThat(streamManifestVersion(restored.api())).isEqualTo(LOG_LAYOUT_MANIFEST);
            assertThat(new Commands(restored.api()).run("status"))
                    .contains("can run: 0.6.0", PENDING);
        }
        // A crash after the installation leaves these markers.
        Files.delete(directory.resolve("b/finalized-" + FormatLevel.LOG_LAYOUT.number()));
        Files.write(directory.resolve("b/restoring"), new byte[0]);
        try (Server restarted = node("b", store())) {
            assertThat(new Commands(restarted.api()).run("status"))
                    .contains("can run: 0.6.0", PENDING);
        }
    }

    @Test
    void aStandaloneNodeThatHasContentIdsKeepsThem() throws IOException {
        try (Server fresh = Server.node(directory.resolve("a"))) {
            assertThat(storedOfTwoPushes(fresh.api(), "before")).isOne();
        }
        removeMarker();
        try (Server upgraded = Server.node(directory.resolve("a"))) {
            assertThat(storedOfTwoPushes(upgraded.api(), "after")).isOne();
        }
    }

    @Test
    void aStandaloneNodeKeepsTheFinalizationOfAnEarlierRelease() throws IOException {
        try (Server fresh = Server.node(directory.resolve("a"))) {
            fresh.api().call("/create_database", Map.of("database_name", "first"));
        }
        removeMarkersFrom(FormatLevel.VECTOR_STORAGE);
        try (Server upgraded = node("a", store())) {
            assertThat(uploadsPacks(upgraded.api())).isTrue();
            assertThat(compressionFlags()).containsOnly(false);
            assertThat(new Commands(upgraded.api()).run("status"))
                    .contains("can run: 0.5.0", PENDING);
            assertFinalizes(upgraded);
        }
    }

    @Test
    void theFinalizationRaisesTheStreamLimitOfAStandaloneNode() throws IOException {
        try (Server fresh = Server.node(directory.resolve("a"))) {
            fresh.api().call("/create_database", Map.of("database_name", "first"));
        }
        removeMarkersFrom(FormatLevel.TENANTS);
        try (Server upgraded = Server.node(directory.resolve("a"))) {
            assertHoldsStreamLimit(upgraded.api());
            new Commands(upgraded.api()).run(FINALIZE);
            assertRaisedStreamLimit(upgraded.api());
        }
    }

    @Test
    void theFinalizationRaisesTheStreamLimitOfACluster() throws IOException {
        try (var nodes = new ShardNodes(directory.resolve("a"), 1)) {
            Path config = ClusterJson.write(directory, nodes.uris());
            OlderCluster.form(
                    ClusterConfigFile.read(config), nodes.addresses().getFirst(), directory);
            try (Server upgraded = Server.coordinator(config, directory.resolve("a.json"))) {
                Api api = upgraded.api();
                await().atMost(Server.TIMEOUT).until(() -> api.get("/readyz").status() == 200);
                assertHoldsStreamLimit(api);
                new Commands(api).run(FINALIZE);
                assertRaisedStreamLimit(api);
            }
        }
    }

    private static void assertHoldsStreamLimit(Api api) throws IOException {
        assertThat(pushToStreams(api, 0, 1000).status()).isEqualTo(204);
        ApiResponse refused = pushToStreams(api, 1000, 1001);
        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text()).contains("finalize-upgrade");
        await().atMost(Server.TIMEOUT).until(() -> reportsTooManyStreams(api));
    }

    private static void assertRaisedStreamLimit(Api api) throws IOException {
        assertThat(pushToStreams(api, 1000, 1002).status()).isEqualTo(204);
        assertThat(reportsTooManyStreams(api)).isFalse();
    }

    private static boolean reportsTooManyStreams(Api api) throws IOException {
        return api.get("/api/v1/cluster/health").text().contains("capacity_near_limit");
    }

    private static ApiResponse pushToStreams(Api api, int from, int to) throws IOException {
        var values = List.of(List.of(Instant.now().toEpochMilli() + "000000", "line"));
        var streams =
                IntStream.range(from, to)
                        .mapToObj(n -> Map.of("stream", Map.of("index", "s" + n), "values", values))
                        .toList();
        return api.post("/loki/api/v1/push", Map.of("streams", streams));
    }

    @Test
    void noRequestStartsAFormatOfTheNewRelease() throws IOException {
        Map<String, ?> root = Map.of("lynse.snapshot-root", bucket.toString());
        Map<String, String> name = Map.of("database_name", "d", "collection_name", "c");
        var plain = RequestBodies.merge(name, Map.of("snapshot_path", "plain"));
        var newer = RequestBodies.merge(name, Map.of("snapshot_path", "newer"));
        try (Server source = node("source", root)) {
            Api api = source.api();
            FullDiskCluster.storeInOneShard(api, name);
            api.call(
                    "/create_vector_field",
                    RequestBodies.merge(name, Map.of("field_name", "f", "dim", 1)));
            api.call("/snapshot_collection", plain);
            api.call("/remove_vector_field", RequestBodies.merge(name, Map.of("field_name", "f")));
            api.call("/snapshot_collection", newer);
        }
        try (Server fresh = node("a", root)) {
            fresh.api().call("/create_database", Map.of("database_name", "d"));
        }
        removeMarker();
        try (Server upgraded = node("a", root)) {
            Api api = upgraded.api();
            assertThat(api.post("/restore_collection", newer).status()).isEqualTo(409);
            assertThat(new Commands(api).run("status")).contains("can run: 0.4.0");

            api.call("/restore_collection", plain);
            var writer =
                    new StandaloneWriter(
                            upgraded.context().getBean(Engine.class),
                            upgraded.context().getBean(NodeMembership.class));
            var purge =
                    PurgeVectors.newBuilder()
                            .setCollectionId(1)
                            .setIds(Wire.ids(Ids.of(1)))
                            .addRemovedVectors("field.f")
                            .build();
            assertThatThrownBy(() ->
                            writer.write(
                                    EncodedEntry.of(EntryType.PURGE_VECTORS, purge),
                                    RequestMemory.unbounded(),
                                    Deadline.after(Server.TIMEOUT)))
                    .hasMessageContaining("finalize-upgrade");
            assertThat(new Commands(api).run("status")).contains("can run: 0.5.0", PENDING);
        }
    }

    @Test
    void aClusterAndItsRestoreHoldTheirFormats() throws IOException {
        try (var nodes = new ShardNodes(directory.resolve("a"), List.of(store()))) {
            Path config = ClusterJson.write(directory, nodes.uris());
            OlderCluster.form(
                    ClusterConfigFile.read(config), nodes.addresses().getFirst(), directory);
            try (Server upgraded =
                    Server.coordinator(config, directory.resolve("a.json"), store())) {
                assertHolds(upgraded, "upgraded");
            }
        }
        try (var nodes = new ShardNodes(directory.resolve("b"), List.of(store()));
                Server restored =
                        Server.coordinator(
                                ClusterJson.write(directory, nodes.uris()),
                                directory.resolve("b.json"),
                                restore())) {
            assertHolds(restored, "restored");
            assertFinalizes(restored);
        }
    }

    /** A node without HTTP reports the format level of an older release. */
    @Test
    void aNewClusterIsFinalizedAndRefusesAnOlderNode() throws IOException {
        try (var nodes = new ShardNodes(directory.resolve("a"), 1);
                var older = ShardNodes.withoutHttp(directory.resolve("b"), 1);
                Server fresh =
                        Server.coordinator(
                                ClusterJson.write(directory, nodes.uris()),
                                directory.resolve("a.json"))) {
            assertThat(fresh.api().metric("lynse_upgrade_finalized")).isOne();
            assertThat(
                            fresh.api()
                                    .postWithRetry(
                                            "/cluster/add-replica",
                                            Map.of("group", "sg0", "uri", older.uris().getFirst()))
                                    .status())
                    .isEqualTo(409);
        }
    }

    private void assertHolds(Server server, String word) throws IOException {
        await().atMost(Server.TIMEOUT).until(() -> server.api().get("/readyz").status() == 200);
        assertThat(uploadsPacks(server.api())).as("packs").isFalse();
        assertThat(mergesBatches(server)).as("sequences").isFalse();
        assertThat(new Commands(server.api()).errorOf("erase", "db1/c", "--yes"))
                .contains("finalize-upgrade");
        assertThat(storedOfTwoPushes(server.api(), word)).isEqualTo(2);
        assertThat(streamManifestVersion(server.api())).isBetween(1, LOG_LAYOUT_MANIFEST - 1);
        assertThat(compressionFlags()).containsOnly(false);
        assertThat(server.api().metric("lynse_upgrade_finalized")).isZero();
        assertThat(new Commands(server.api()).run("status")).contains(PENDING);
    }

    private void assertFinalizes(Server server) throws IOException {
        Api api = server.api();
        var lynse = new Commands(api);
        assertThat(lynse.run(FINALIZE)).doesNotContain("already");
        assertThat(lynse.run(FINALIZE)).contains("already");
        await().atMost(Server.TIMEOUT).until(() -> uploadsPacks(api));
        assertThat(mergesBatches(server)).isTrue();
        assertThat(storedOfTwoPushes(api, "finalized")).isOne();
        await().atMost(Server.TIMEOUT)
                .until(() -> streamManifestVersion(api) == BLOCK_SUMMARIES_MANIFEST);
        assertThat(compressionFlags()).containsOnly(true);
        assertThat(lynse.run("status"))
                .contains("can run: " + FormatLevel.CURRENT.release())
                .doesNotContain(PENDING);
        await().atMost(Server.TIMEOUT)
                .until(() ->
                        api.get("/api/v1/cluster/events").text().contains("upgrade_finalized"));
    }

    /** Writes a new collection, and backs it up. */
    private boolean uploadsPacks(Api api) {
        String name = "db" + ++databases;
        FullDiskCluster.storeInOneShard(api, Map.of("database_name", name, "collection_name", "c"));
        new Commands(api).run("backup", "create", name);
        var reader = new BucketReader(new DirectoryObjectStore(bucket));
        return reader.clusterIds().stream()
                .flatMap(reader::backupManifests)
                .anyMatch(StoredManifest::hasPacks);
    }

    /** Pushes an event, and returns the highest version of a stream manifest in a backup. */
    private int streamManifestVersion(Api api) throws IOException {
        String name = "logs" + ++logBackups;
        storedOfTwoPushes(api, name);
        new Commands(api).run("backup", "create", name);
        var store = new DirectoryObjectStore(bucket);
        var reader = new BucketReader(store);
        int highest = 0;
        for (StoredManifest.ManifestFile each :
                reader.clusterIds().stream()
                        .flatMap(reader::backupManifests)
                        .flatMap(manifest -> manifest.files().stream())
                        .toList()) {
            if (!each.file().path().contains("manifest_")) continue;
            try (var version = new DataInputStream(store.get(each.key(), 8, 4))) {
                highest = Math.max(highest, version.readInt());
            }
        }
        return highest;
    }

    /** Returns whether each manifest and the image of the newest backup are compressed. */
    private List<Boolean> compressionFlags() {
        var reader = new BucketReader(new DirectoryObjectStore(bucket));
        var backups = new ArrayList<StoredBackup>();
        for (String cluster : reader.clusterIds()) {
            for (String name : reader.backupNames(cluster))
                backups.add(reader.backup(cluster, name).orElseThrow());
        }
        StoredBackup newest = Collections.max(backups, Comparator.comparing(StoredBackup::created));
        return Stream.concat(
                        newest.manifests().stream().map(StoredManifest::compressed),
                        Stream.ofNullable(newest.image()).map(StoredImage::compressed))
                .toList();
    }

    private static boolean mergesBatches(Server server) {
        return server.context()
                .getBean("backend", Backend.class)
                .writes()
                .acceptsSequences(new CollectionName("db1", "c"));
    }

    private static int storedOfTwoPushes(Api api, String word) throws IOException {
        List<String> entry = List.of(Instant.now().minusSeconds(1).toEpochMilli() + "000000", word);
        var push =
                Map.of(
                        "streams",
                        List.of(Map.of("stream", Map.of("job", "app"), "values", List.of(entry))));
        for (int attempt = 0; attempt < 2; attempt++)
            assertThat(api.post("/loki/api/v1/push", push).status()).isEqualTo(204);
        return api.post("/api/v1/query", Map.of("q", "index=* " + word))
                .orFail("query")
                .json()
                .requiredAt("/data/events")
                .size();
    }

    /** Makes the directory look like one of release 0.4.0. */
    private void removeMarker() throws IOException {
        removeMarkersFrom(FormatLevel.PACKS);
    }

    private void removeMarkersFrom(FormatLevel first) throws IOException {
        for (int level = first.number(); level <= FormatLevel.CURRENT.number(); level++)
            Files.delete(directory.resolve("a/finalized-" + level));
    }

    private Server node(String name, Map<String, ?> settings) {
        return Server.node(directory.resolve(name), settings);
    }

    private Map<String, ?> store() {
        return Map.of("lynse.store.directory", bucket.toString());
    }

    private Map<String, ?> restore() {
        return Map.of(
                "lynse.store.directory", bucket.toString(), "lynse.restore.from-backup", "db1");
    }
}
