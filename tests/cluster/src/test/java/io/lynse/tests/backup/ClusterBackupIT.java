package io.lynse.tests.backup;

import static io.lynse.tests.backup.BackupClient.named;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.collection.SwitchGate;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.error.LynseException;
import io.lynse.maintenance.backup.BackupSource;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.backup.BackupReport;
import io.lynse.objectstore.backup.BackupVerifier;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.shard.backup.CopyImport;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;
import io.lynse.wire.v1.MetadataImage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Two groups of one node each. */
class ClusterBackupIT {
    @TempDir Path directory;
    private final List<Server> servers = new ArrayList<>();

    private BackupClient start(Map<String, String> store) throws IOException {
        List<Integer> ports = FreePorts.find(3);
        var groups = new ArrayList<Map<String, String>>();
        for (int i = 0; i < 2; i++) {
            Server node =
                    Server.node(directory.resolve("sg" + i), "127.0.0.1", ports.get(i), store);
            servers.add(node);
            groups.add(Map.of("name", "sg" + i, "primary", node.api().base()));
        }
        ClusterConfig cluster =
                ClusterConfigFile.parse(
                        directory.resolve("cluster.json"),
                        Api.JSON.writeValueAsString(
                                Map.of("bucket_count", 64, "shard_groups", groups)));
        var settings =
                new CoordinatorSettings(
                        cluster,
                        directory.resolve("state.json"),
                        ApiKeys.NONE,
                        "c1",
                        "http://127.0.0.1:" + ports.get(2),
                        Duration.ofSeconds(60),
                        List.of(NodeAddress.parse(servers.getFirst().api().base())),
                        Server.TIMEOUT);
        var properties = new HashMap<String, Object>(store);
        properties.put("server.port", ports.get(2));
        properties.put("server.address", "127.0.0.1");
        properties.put("lynse.snapshot-root", directory.resolve("snapshots").toString());
        servers.add(Server.coordinator(settings, properties));
        var client = new BackupClient(servers.getLast().api());
        client.createCollection();
        client.write(0, 100);
        return client;
    }

    @AfterEach
    void stop() {
        servers.reversed().forEach(Server::close);
    }

    @Test
    void aBackupHasTheImageAndEveryGroupWithItsLogBlocks() throws IOException {
        Path store = directory.resolve("store");
        BackupClient client =
                start(
                        Map.of(
                                "lynse.store.directory",
                                store.toString(),
                                "lynse.logs.flush-threshold",
                                "1B"));
        client.write(100, 200);
        // The block is uploaded in the background, and a manifest lists it only after that.
        var attempts = new AtomicInteger();
        var reader = new BucketReader(new DirectoryObjectStore(store));
        await().atMost(Server.TIMEOUT)
                .until(() -> {
                    String name = "attempt-" + attempts.incrementAndGet();
                    String owner = client.run("create", named(name)).path("cluster").asString();
                    return reader
                            .backup(owner, name)
                            .orElseThrow()
                            .manifests()
                            .getFirst()
                            .blocks()
                            .stream()
                            .anyMatch(block -> !block.isLocal());
                });

        String cluster = client.run("create", named("nightly")).path("cluster").asString();

        StoredBackup backup = reader.backup(cluster, "nightly").orElseThrow();
        assertThat(backup.manifests())
                .extracting(each -> each.group().value())
                .containsExactly("sg0", "sg1");
        assertThat(backup.manifests().stream().mapToLong(StoredManifest::lastSequence).sum())
                .isEqualTo(200);
        assertThat(image(backup).collections()).hasSize(1);
        client.run("verify", named("nightly"));
        assertThat(servers.getFirst().api().post("/cluster/backup/create", Map.of()).status())
                .as("a member refers to its coordinator")
                .isEqualTo(409);

        client.api().call("/checkpoint", BackupClient.COLLECTION);
        stop();
        servers.clear();
        List<Path> copies = List.of(directory.resolve("sg0"), directory.resolve("sg1"));
        var source = new DirectoryObjectStore(store);
        var other = new DirectoryObjectStore(directory.resolve("other"));
        assertThatThrownBy(() -> new CopyImport(other, directory).run("copies", copies, _ -> {}))
                .hasMessageContaining("/blocks/");
        String summary =
                backup.manifests().getFirst().blocks().getFirst().segments().getLast().key();
        assertThat(summary).endsWith(".sum");
        source.delete(summary);
        BackupReport withoutSummary = new BackupVerifier(source).verify("nightly", _ -> {});
        assertThat(withoutSummary.error()).isNull();
        assertThat(withoutSummary.lines()).anyMatch(line -> line.contains(summary));
        new CopyImport(source, directory).run("copies", copies, _ -> {});
        String block =
                backup.manifests().getFirst().blocks().stream()
                        .flatMap(each -> each.segments().stream())
                        .findFirst()
                        .orElseThrow()
                        .key();
        source.delete(block);
        for (String name : List.of("nightly", "copies")) {
            assertThat(new BackupVerifier(source).verify(name, _ -> {}).result())
                    .containsEntry("bad_keys", List.of(block));
        }
    }

    @Test
    void copiesOfThePrimariesBecomeABackup() throws IOException {
        BackupClient client = start(Map.of());
        client.api().call("/checkpoint", BackupClient.COLLECTION);
        client.api()
                .callWithRetry(
                        "/upsert",
                        RequestBodies.merge(
                                BackupClient.COLLECTION,
                                Map.of(
                                        "ids",
                                        List.of(9_000_000),
                                        "vectors",
                                        List.of(List.of(1, 1)))));
        client.api()
                .callWithRetry(
                        "/required_collection",
                        Map.of("database_name", "shop", "collection_name", "later"));
        stop();
        servers.clear();
        List<Path> copies = List.of(directory.resolve("copy0"), directory.resolve("copy1"));
        for (int i = 0; i < 2; i++)
            FileSystemUtils.copyRecursively(directory.resolve("sg" + i), copies.get(i));
        Map<Path, FileTime> before = modificationTimes(copies.getFirst());
        var store = new DirectoryObjectStore(directory.resolve("store"));
        var command = new CopyImport(store, directory.resolve("scratch"));

        assertThatThrownBy(() -> command.run("copies", copies.subList(0, 1), _ -> {}))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("sg1");
        assertThat(store.list("")).isEmpty();
        BackupReport report = command.run("copies", copies, _ -> {});

        assertThat(report.lines()).anyMatch(line -> line.contains("later"));
        assertThat(new BackupVerifier(store).verify("copies", _ -> {}).error()).isNull();
        StoredBackup backup =
                new BucketReader(store)
                        .backup(String.valueOf(report.result().get("cluster")), "copies")
                        .orElseThrow();
        assertThat(image(backup).collections().values())
                .singleElement()
                .satisfies(collection -> assertThat(collection.nextId()).isGreaterThan(9_000_000));
        assertThat(modificationTimes(copies.getFirst())).isEqualTo(before);
        assertThat(directory.resolve("scratch")).isEmptyDirectory();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void frequentSwitchesRepeatABackupOnlyOnce(boolean resharding) throws IOException {
        Api api =
                start(Map.of("lynse.store.directory", directory.resolve("store").toString())).api();
        Map<String, ?> snapshot = Map.of("snapshot_path", "items");
        api.call("/snapshot_collection", RequestBodies.merge(BackupClient.COLLECTION, snapshot));
        for (int i = 1; i <= 2; i++)
            api.callWithRetry(
                    "/required_collection",
                    RequestBodies.merge(numbered(i), Map.of("dim", 2, "shards", 1)));
        String route = resharding ? "/cluster/reshard" : "/restore_collection";
        Map<String, ?> options =
                resharding
                        ? Map.of("shards", 2, "force", true)
                        : RequestBodies.merge(snapshot, Map.of("overwrite", true));
        var context = servers.getLast().context();
        SwitchGate gate = context.getBean(SwitchGate.class);
        var rounds = new AtomicInteger();
        var requests = new ArrayList<Future<?>>();

        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            Consumer<String> switchInEachRound =
                    progress -> {
                        if (!progress.contains(" 0 of ")) return;
                        int round = rounds.incrementAndGet();
                        assertThat(round).as("rounds of the backup").isLessThanOrEqualTo(2);
                        requests.add(
                                executor.submit(() ->
                                        api.call(
                                                route,
                                                RequestBodies.merge(numbered(round), options))));
                        await().atMost(Server.TIMEOUT)
                                .until(() -> hasSwitched(round) || gate.hasWaiters());
                    };
            var _ =
                    context.getBean(BackupSource.class)
                            .upload(Deadline.after(Server.TIMEOUT), switchInEachRound);
        }

        assertThat(requests)
                .extracting(Future::state)
                .containsExactly(Future.State.SUCCESS, Future.State.SUCCESS);
        await("the delayed switch").atMost(Server.TIMEOUT).until(() -> hasSwitched(2));
    }

    private static Map<String, ?> numbered(int number) {
        return Map.of("database_name", "shop", "collection_name", "c" + number);
    }

    private boolean hasSwitched(int number) {
        ClusterImage image = servers.getLast().context().getBean(MetadataAuthority.class).image();
        var collection =
                Objects.requireNonNull(image.collection(new CollectionName("shop", "c" + number)));
        return !collection.id().equals(collection.origin());
    }

    private static ClusterImage image(StoredBackup backup) throws IOException {
        return ImageWire.image(
                MetadataImage.parseFrom(Objects.requireNonNull(backup.image()).content()));
    }

    private static Map<Path, FileTime> modificationTimes(Path root) throws IOException {
        var times = new HashMap<Path, FileTime>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.toList()) times.put(file, Files.getLastModifiedTime(file));
        }
        return times;
    }
}
