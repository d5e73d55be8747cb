package io.lynse.tests.backup;

import static io.lynse.tests.backup.BackupClient.named;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.MinioServer;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The backup commands of {@code bin/lynse}, with real processes. */
class BackupE2E {
    private static final long BATCH = 50;

    @Test
    void aBackupTakenUnderLoadRestoresCompletely() throws Exception {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        Path directory = Repository.freshDirectory("backup-under-load");
        try (var minio = new MinioServer(directory).start()) {
            var acknowledged = new AtomicLong();
            long beforeBackup;
            try (Cluster source =
                    cluster(directory.resolve("source"), minio.environment())
                            .start()
                            .awaitServing()) {
                var client = new BackupClient(source.api());
                client.createCollection();
                var stopping = new AtomicBoolean();
                var load =
                        new FutureTask<>(() -> {
                            while (!stopping.get()) {
                                client.write(acknowledged.get(), acknowledged.get() + BATCH);
                                acknowledged.addAndGet(BATCH);
                                Thread.sleep(Duration.ofMillis(20));
                            }
                            return true;
                        });
                Thread.startVirtualThread(load);
                await().atMost(Server.TIMEOUT)
                        .until(() -> acknowledged.get() >= 10 * BATCH || load.isDone());
                beforeBackup = acknowledged.get();
                assertThat(
                                lynse(
                                        directory,
                                        Map.of(),
                                        "backup create loaded --url " + source.api().base()))
                        .contains("complete up to");
                stopping.set(true);
                assertThat(load.get()).as("no write failed").isTrue();
            }
            assertThat(lynse(directory, minio.environment(), "backup check-store"))
                    .contains("The store works");
            assertThat(lynse(directory, minio.environment(), "backup verify loaded --offline"))
                    .contains("intact");

            try (Cluster target = cluster(directory.resolve("target"), minio.environment());
                    LynseProcess coordinator = restore(target, minio.environment(), "loaded")) {
                coordinator.awaitReady(target.api());
                var client = new BackupClient(target.api());
                assertThat(client.rows()).isBetween(beforeBackup, acknowledged.get());
                assertThat(storedEvents(client))
                        .doesNotHaveDuplicates()
                        .startsWith(NumberedEvents.numbers(0, beforeBackup).toArray(Long[]::new));
            }
        }
    }

    @Test
    void copiesOfThePrimariesRestoreAClusterWithoutAStore() throws IOException {
        Path directory = Repository.freshDirectory("backup-from-copies");
        try (Cluster source =
                cluster(directory.resolve("source"), Map.of()).start().awaitServing()) {
            var client = new BackupClient(source.api());
            client.createCollection();
            client.write(0, 500);
            source.api().call("/checkpoint", BackupClient.COLLECTION);
            for (Node node : source.shards()) {
                FileSystemUtils.copyRecursively(
                        node.dataDirectory(), directory.resolve("copy-" + node.name()));
            }
        }
        Map<String, String> store =
                Map.of("LYNSE_STORAGE_OBJECT_STORE_DIR", directory.resolve("store").toString());
        try (Cluster target = cluster(directory.resolve("target"), store);
                LynseProcess coordinator =
                        restore(
                                target,
                                store,
                                "copies --from-copy ../copy-sg0 --from-copy ../copy-sg1")) {
            coordinator.awaitReady(target.api());
            var client = new BackupClient(target.api());
            assertThat(client.rows()).isEqualTo(500);
            assertThat(storedEvents(client)).isEqualTo(NumberedEvents.numbers(0, 500));
            client.write(500, 600);
            assertThat(client.rows()).isEqualTo(600);
            assertThat(coordinator.output()).contains("complete up to");
        }
    }

    @Test
    void equalNodesAreRestoredFromCopiesAndBackedUpAgain() throws IOException {
        try (var cluster = new EqualCluster("backup-equal-nodes", 3, 2).start()) {
            Path directory = cluster.directory();
            var client = new BackupClient(cluster.node(0).api());
            client.createCollection();
            client.write(0, 500);
            client.api().call("/checkpoint", BackupClient.COLLECTION);
            cluster.nodes().forEach(Node::kill);
            var command = new StringBuilder("backup import copies");
            for (Node node : cluster.nodes()) {
                Files.move(node.dataDirectory(), directory.resolve("copy-" + node.name()));
                command.append(" --from-copy copy-").append(node.name());
            }
            Map<String, String> store =
                    Map.of("LYNSE_STORAGE_OBJECT_STORE_DIR", directory.resolve("store").toString());
            lynse(directory, store, command.toString());

            cluster.withStore(store)
                    .withStore(Map.of("LYNSE_RESTORE_FROM_BACKUP", "copies"))
                    .start();

            assertThat(client.rows()).isEqualTo(500);
            assertThat(storedEvents(client)).isEqualTo(NumberedEvents.numbers(0, 500));
            // At least one of the two nodes forwards to the leader.
            new BackupClient(cluster.node(1).api()).run("create", named("again"));
            new BackupClient(cluster.node(2).api()).run("verify", named("again"));
            assertThat(client.error("delete", named("copies"))).contains("another cluster");
        }
    }

    /** Each kill follows the first visible effect of its phase, which it normally interrupts. */
    @Test
    void aKillLeavesEveryEarlierBackupValid() throws IOException {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        Path directory = Repository.freshDirectory("backup-kills");
        try (var minio = new MinioServer(directory).start();
                Node node =
                        Node.shard(
                                        "a",
                                        FreePorts.find(1).getFirst(),
                                        directory,
                                        "--storage-gc-grace-period",
                                        "1s")
                                .withVariables(minio.environment())) {
            Path bucket = directory.resolve("minio-data").resolve(MinioServer.BUCKET);
            var client = new BackupClient(node.start().awaitReady().api());
            client.createCollection();
            client.write(0, 1000);
            String cluster = client.run("create", named("first")).path("cluster").asString();
            Path epochs =
                    bucket.resolve(
                            BucketLayout.groupPrefix(cluster, BucketLayout.STANDALONE_GROUP));
            long next = 1000;
            // A new file shows a running upload. After a new manifest, only the backup is missing.
            for (String kind : List.of("files", "manifests")) {
                client.write(next, next += 5000);
                Set<String> before = objects(epochs, kind);
                killDuring(
                        node,
                        "create",
                        named("killed-" + kind),
                        () -> !before.containsAll(objects(epochs, kind)));
                verifyAll(client);
            }
            client.write(next, next + 100);
            client.run("create", named("last"));
            await().atMost(Server.TIMEOUT)
                    .until(() ->
                            client.run("sweep", Map.of("dry_run", true)).path("objects").asInt()
                                    > 3);
            Set<String> before = objects(epochs, "manifests");
            killDuring(
                    node,
                    "sweep",
                    Map.of(),
                    () -> !objects(epochs, "manifests").containsAll(before));
            verifyAll(client);
            client.run("sweep", Map.of());
            verifyAll(client);
            node.kill();

            int port = FreePorts.find(1).getFirst();
            try (LynseProcess restored =
                    launch(
                            directory,
                            minio.environment(),
                            "backup restore first serve --data-dir restored --port " + port)) {
                restored.awaitReady(Api.at(port));
                var reader = new BackupClient(Api.at(port));
                assertThat(reader.rows()).isEqualTo(1000);
                assertThat(storedEvents(reader)).isEqualTo(NumberedEvents.numbers(0, 1000));
            }
        }
    }

    private static void killDuring(
            Node node, String command, Map<String, ?> body, Callable<Boolean> begun)
            throws IOException {
        // The response takes up to a second, and the kill may prevent it.
        Thread.startVirtualThread(
                new FutureTask<>(() -> node.api().post("/cluster/backup/" + command, body)));
        await().atMost(Server.TIMEOUT).pollInterval(Duration.ofMillis(1)).until(begun);
        node.kill();
        node.start().awaitReady();
    }

    private static void verifyAll(BackupClient client) throws IOException {
        List<String> names = client.names();
        assertThat(names).contains("first");
        for (String name : names) client.run("verify", named(name));
    }

    /** Lists MinIO's own directory. {@code File.list} tolerates concurrent deletions. */
    private static Set<String> objects(Path epochs, String kind) {
        var objects = new HashSet<String>();
        for (String epoch : children(epochs)) {
            children(epochs.resolve(epoch).resolve(kind))
                    .forEach(name -> objects.add(epoch + "/" + name));
        }
        return objects;
    }

    private static List<String> children(Path directory) {
        String[] names = directory.toFile().list();
        return names == null ? List.of() : List.of(names);
    }

    private static List<Long> storedEvents(BackupClient client) {
        return await().atMost(Server.TIMEOUT)
                .ignoreExceptions()
                .until(client.events()::stored, _ -> true);
    }

    private static Cluster cluster(Path directory, Map<String, String> store) throws IOException {
        return Cluster.builder(Files.createDirectories(directory))
                .singleNodeGroups(2)
                .store(store)
                .build();
    }

    /** Starts the empty shard nodes, and then the coordinator through {@code backup restore}. */
    private static LynseProcess restore(Cluster target, Map<String, String> store, String backup)
            throws IOException {
        for (Node node : target.shards()) node.start();
        return launch(
                target.directory(),
                store,
                "backup restore %s serve --role coordinator --cluster-config cluster.json --cluster-state state.json --port %d"
                        .formatted(backup, target.coordinator().port()));
    }

    private static String lynse(Path directory, Map<String, String> store, String command)
            throws IOException {
        try (LynseProcess process = launch(directory, store, command)) {
            await().atMost(Server.TIMEOUT).until(() -> !process.isAlive());
            assertThat(process.awaitExit()).as(process.output()).isZero();
            return process.output();
        }
    }

    private static LynseProcess launch(Path directory, Map<String, String> store, String command)
            throws IOException {
        var variables = new HashMap<>(Node.FAST_START_ENVIRONMENT);
        variables.putAll(store);
        List<String> words = List.of(command.split(" "));
        return LynseProcess.start(words.get(1), directory, variables, words);
    }
}
