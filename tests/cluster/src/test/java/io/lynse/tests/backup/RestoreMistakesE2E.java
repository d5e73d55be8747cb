package io.lynse.tests.backup;

import static io.lynse.tests.backup.BackupClient.named;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.springframework.util.FileSystemUtils;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Drills, clones, lost objects and lost leaders, with real processes and a directory store. */
class RestoreMistakesE2E {
    private static final String FROM_BUCKET = "--restore-from-bucket";
    private static final String ACCEPT = "--accept-data-loss";
    private static final String TAKEOVER = "node.id.takeover";
    private static final int EVENTS = 6_100;
    private static final int BATCH_EVENTS = 500;

    private final Path directory;
    private final Path store;

    RestoreMistakesE2E(TestInfo test) throws IOException {
        directory =
                Repository.freshDirectory(
                        "restore-" + test.getTestMethod().orElseThrow().getName());
        store = directory.resolve("store");
    }

    @Test
    void aDrillDoesNotReplaceTheRestorePoint() throws IOException {
        String production;
        try (Node node = standalone("production").start().awaitReady()) {
            var client = new BackupClient(node.api());
            client.createCollection();
            client.write(0, 1);
            production = client.run("create", named("old")).path("cluster").asString();
            client.write(1, 2);
            client.run("create", named("new"));
        }
        try (Node drill =
                standalone("drill", "--restore-from-backup", "old").start().awaitReady()) {
            new BackupClient(drill.api()).run("create", named("drill"));
        }
        try (Node node = standalone("refused", FROM_BUCKET).start()) {
            assertThat(node.awaitExit()).isOne();
            assertThat(node.output()).contains("--restore-from-backup " + production + "/latest");
        }
        try (Node node =
                standalone("restored", "--restore-from-backup", production + "/latest")
                        .start()
                        .awaitReady()) {
            assertThat(new BackupClient(node.api()).rows()).isEqualTo(2);
        }
    }

    @Test
    void aClonedClusterChangesNothingInTheStore() throws IOException {
        try (var cluster = cluster(1)) {
            Node node = cluster.start().node(0);
            var client = new BackupClient(node.api());
            load(client);
            node.stop();
            Path original = Files.move(node.dataDirectory(), directory.resolve("original"));
            FileSystemUtils.copyRecursively(original, node.dataDirectory());
            var before = new DirectoryObjectStore(store).list("");

            try (Node clone =
                    node.withVariables(
                                    Map.of(
                                            "LYNSE_STORAGE_GC_GRACE_PERIOD",
                                            "1s",
                                            "LYNSE_RETENTION",
                                            "5s"))
                            .start()
                            .awaitReady()) {
                client.write(EVENTS, EVENTS + 10);
                assertThat(client.error("create", named("clone"))).contains(TAKEOVER);
                client.finish("sweep", Map.of());
                EqualCluster.awaitStatus(clone, status -> status.toString().contains(TAKEOVER));
            }
            assertThat(new DirectoryObjectStore(store).list("")).isEqualTo(before);

            FileSystemUtils.deleteRecursively(node.dataDirectory());
            Files.move(original, node.dataDirectory());
            cluster.start();
            assertThat(client.events().stored()).isEqualTo(NumberedEvents.numbers(0, EVENTS));
            client.write(0, 1);
            client.run("create", named("original"));
        }
    }

    @Test
    void aCloneBesideItsOriginalSupersedesItOnlyByATakeover() throws IOException {
        try (Node node = standalone("production").start().awaitReady();
                Node clone = standalone("clone")) {
            var production = new BackupClient(node.api());
            var copy = new BackupClient(clone.api());
            production.createCollection();
            production.write(0, 1);
            production.run("create", named("before"));
            node.stop();
            FileSystemUtils.copyRecursively(node.dataDirectory(), clone.dataDirectory());
            clone.start().awaitReady();
            node.start().awaitReady();

            copy.write(1, 10);
            assertThat(copy.error("create", named("clone"))).contains(TAKEOVER);
            production.write(1, 2);
            production.run("create", named("after"));

            try (Node restored = standalone("restored", FROM_BUCKET).start().awaitReady()) {
                assertThat(new BackupClient(restored.api()).rows()).isEqualTo(2);
            }

            Files.createFile(clone.dataDirectory().resolve(TAKEOVER));
            EqualCluster.awaitStatus(
                    node,
                    status ->
                            status.at("/object_store/last_error").asString("").contains(TAKEOVER));
            production.write(2, 3);
            assertThat(production.error("create", named("superseded")))
                    .contains("copy of this data directory");
        }
    }

    @Test
    void aClusterIsRestoredWithoutALostBlockWhileItsLeadersFail() throws IOException {
        try (var cluster = cluster(3)) {
            var client = new BackupClient(cluster.start().node(0).api());
            load(client);
            Files.delete(find(store, "/blocks/.*seg").getFirst());
            assertThat(client.run("create", named("incomplete")).path("missing")).hasSize(1);
            for (Node node : cluster.nodes()) node.kill();
            for (Node node : cluster.nodes())
                FileSystemUtils.deleteRecursively(node.dataDirectory());

            cluster.withStore(Map.of("LYNSE_RESTORE_FROM_BUCKET", "true"));
            for (Node node : cluster.nodes()) node.start();
            await().atMost(Server.TIMEOUT)
                    .until(() ->
                            cluster.nodes().stream()
                                    .anyMatch(node ->
                                            !node.isAlive() && node.output().contains(ACCEPT)));
            for (Node node : cluster.nodes()) node.kill();

            cluster.withStore(Map.of("LYNSE_ACCEPT_DATA_LOSS", "true"));
            for (Node node : cluster.nodes()) node.start();
            Node first = awaitLeader(cluster);
            // A restore begins when a coordinator gets the lease.
            first.kill();
            first.start();
            cluster.nodes().forEach(Node::awaitReady);
            Node leader = awaitLeader(cluster);
            leader.kill();
            leader.start().awaitReady();
            EqualCluster.awaitHealthy(leader, 3);
            for (Node node : cluster.nodes()) {
                await().atMost(Server.TIMEOUT)
                        .untilAsserted(() -> assertHasAllButTheListedEvents(node));
            }
            assertThat(client.rows()).isEqualTo(100);
            client.write(EVENTS, EVENTS + 10);
            assertThat(client.rows()).isEqualTo(110);
        }
    }

    @Test
    void aCorruptLocalSegmentStopsNoBackup() throws IOException {
        try (Node node =
                standalone("production")
                        .withVariables(Map.of("LYNSE_STORAGE_UPLOAD_INTERVAL", "1h"))
                        .start()
                        .awaitReady()) {
            var client = new BackupClient(node.api());
            client.createCollection();
            client.run("create", named("empty"));
            client.write(0, 100);
            new NumberedEvents(node.api(), "other").send(0, 100, null).orFail("ingest");
            node.stop();
            // The next start must not find an intact copy in the store.
            FileSystemUtils.deleteRecursively(store);
            corrupt(find(node.dataDirectory(), "/collections/.*seg").getFirst());
            node.start().awaitReady();
            assertThat(client.run("create", named("b")).path("missing")).hasSize(1);
        }
        try (Node node = standalone("refused", "--restore-from-backup", "b").start()) {
            assertThat(node.awaitExit()).isOne();
            assertThat(node.output()).contains(ACCEPT);
        }
        try (Node node =
                standalone("restored", "--restore-from-backup", "b", ACCEPT).start().awaitReady()) {
            var client = new BackupClient(node.api());
            assertThat(client.rows()).isEqualTo(100);
            assertThat(missing(node))
                    .singleElement()
                    .asString()
                    .contains("100 events of log stream");
            assertThat(client.events().count() + new NumberedEvents(node.api(), "other").count())
                    .isEqualTo(100);
        }
    }

    @Test
    void aCorruptBlockALostCollectionFileAndALostLogAreLeftOut() throws IOException {
        try (Node node = standalone("production").start().awaitReady()) {
            load(new BackupClient(node.api()));
        }
        corrupt(find(store, "/blocks/.*seg").getFirst());
        var reader = new BucketReader(new DirectoryObjectStore(store));
        for (ManifestFile file :
                reader.restorePoint(reader.clusterIds().getFirst(), BucketLayout.STANDALONE_GROUP)
                        .orElseThrow()
                        .files()) {
            if (file.file().path().matches(".*(segments_.*|wal)"))
                Files.deleteIfExists(store.resolve(file.key()));
        }
        try (Node node = standalone("restored", FROM_BUCKET, ACCEPT).start().awaitReady()) {
            var client = new BackupClient(node.api());
            assertHasAllButTheListedEvents(node);
            assertThat(missing(node))
                    .anyMatch(loss -> loss.contains("all data of collection shop/items"));
            assertThat(client.rows()).isZero();
            client.write(EVENTS, EVENTS + 10);
            long events = client.events().count();
            assertThat(client.run("create", named("after")).has("missing")).isFalse();
            node.kill();
            node.start().awaitReady();
            assertThat(client.rows()).isEqualTo(10);
            assertThat(client.events().count()).isEqualTo(events);
        }
    }

    private static Node awaitLeader(EqualCluster cluster) {
        return await().atMost(Server.TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions()
                .until(
                        () ->
                                cluster.nodes().stream()
                                        .filter(RestoreMistakesE2E::leads)
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static boolean leads(Node node) {
        try {
            return node.api().coordinatorStatus().path("role").asString("").equals("leader");
        } catch (IOException notListening) {
            return false;
        }
    }

    private static void assertHasAllButTheListedEvents(Node node) throws IOException {
        Pattern count = Pattern.compile("(\\d+) events of log stream app from");
        long lost =
                missing(node).stream()
                        .flatMap(loss -> count.matcher(loss).results())
                        .mapToLong(found -> Long.parseLong(found.group(1)))
                        .sum();
        assertThat(lost).isPositive().isLessThan(EVENTS);
        assertThat(new BackupClient(node.api()).events().stored()).hasSize((int) (EVENTS - lost));
    }

    private static List<String> missing(Node node) throws IOException {
        return EqualCluster.status(node)
                .at("/restore/missing")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    /** Returns once the sealed blocks are in the store, and the restore points have all data. */
    private void load(BackupClient client) throws IOException {
        client.createCollection();
        client.write(0, 100);
        String padding = "x".repeat(1000);
        for (int from = 100; from < EVENTS; from += BATCH_EVENTS) {
            List<String> lines =
                    NumberedEvents.numbers(from, from + BATCH_EVENTS).stream()
                            .map(n -> "n=%d host=web-%d %s".formatted(n, n % 16, padding))
                            .toList();
            client.events().sendLines(lines, null).orFail("ingest");
        }
        await().atMost(Server.TIMEOUT)
                .until(() ->
                        !find(store, "/blocks/.*seg").isEmpty()
                                && client.api()
                                                .get("/api/v1/cluster/status")
                                                .json()
                                                .at("/data/pending_uploads")
                                                .asInt(-1)
                                        == 0);
        client.run("create", named("loaded"));
    }

    private Map<String, String> storeVariables() {
        return Map.of(
                "LYNSE_STORAGE_OBJECT_STORE_DIR",
                store.toString(),
                "LYNSE_STORAGE_UPLOAD_INTERVAL",
                "1s",
                "LYNSE_STORAGE_FLUSH_THRESHOLD",
                "1mb");
    }

    private Node standalone(String name, String... flags) {
        return Node.shard(name, FreePorts.find(1).getFirst(), directory, flags)
                .withVariables(storeVariables());
    }

    private EqualCluster cluster(int nodes) throws IOException {
        return new EqualCluster(directory, nodes, 2, Node.FAST_START_ENVIRONMENT)
                .withStore(storeVariables());
    }

    private static List<Path> find(Path root, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().matches(".*" + suffix)).sorted().toList();
        }
    }

    private static void corrupt(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }
}
