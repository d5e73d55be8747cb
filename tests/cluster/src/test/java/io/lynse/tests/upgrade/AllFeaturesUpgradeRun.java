package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.model.version.FormatLevel;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.alerts.Webhook;
import io.lynse.tests.backup.BackupClient;
import io.lynse.tests.upgrade.NumberedLogs.Protocol;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Upgrades three equal nodes under load, and finalizes the upgrade. The cluster has a keys file,
 * exact and HNSW collections, a Qdrant collection, native and pushed logs, an alert rule, blocks
 * that are only in the object store, and the {@link AddedFeatures} of its release. No request may
 * fail, and all data must open after a kill. Run it with {@code .ci/full upgrade}.
 */
class AllFeaturesUpgradeRun {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int NODES = 3;
    private static final String ADMIN_KEY = "admin-key-of-the-upgrade";

    /** A shard builds no graph for fewer than 2,048 rows. */
    private static final int GRAPH_ROWS = 4_600;

    private static final int GRAPH_SHARDS = 2;

    /** Keeps a long run within the deduplication window, and within one page of events. */
    private static final Duration LONG_RUN_PAUSE = Duration.ofMillis(200);

    private final Path current = Repository.root();
    private final Webhook webhook = new Webhook();
    private final EqualCluster cluster;
    private final Path store;
    private final Path keysFile;
    private final List<Integer> qdrantPorts = FreePorts.find(NODES);
    private final RoundRobin balancer = new RoundRobin(List.of());
    private final RoundRobin qdrantBalancer =
            new RoundRobin(IntStream.range(0, NODES).mapToObj(this::qdrantApi).toList());
    private final NumberedRows flat = new NumberedRows(balancer, "flat", "FLAT-L2");
    private final NumberedRows graph = new NumberedRows(balancer, "graph", "HNSW-L2");
    private final NumberedPoints points = new NumberedPoints(qdrantBalancer);
    private final NumberedLogs raw = new NumberedLogs(balancer, Protocol.RAW);
    private final NumberedLogs pushed = new NumberedLogs(balancer, Protocol.LOKI);
    private final NumberedAlerts alerts = new NumberedAlerts(balancer, webhook);
    private final Map<String, List<ContinuousLoad.Operation>> checksByBackup = new HashMap<>();

    AllFeaturesUpgradeRun(TestInfo test) throws IOException {
        String name = test.getTestMethod().orElseThrow().getName();
        // Release 0.7.0 is the last one whose default is a fixed number of groups.
        int groups = name.equals("fromRelease070") ? EqualCluster.GROWING : 3;
        cluster =
                new EqualCluster(
                        "upgrade-all-features-" + name,
                        NODES,
                        groups,
                        "--storage-flush-threshold=8kb",
                        "--storage-upload-interval=5s",
                        "--alerts-webhook-url=http://" + webhook.address());
        store = cluster.directory().resolve("store");
        keysFile =
                Files.writeString(
                        cluster.directory().resolve("keys.txt"),
                        "operator admin " + ADMIN_KEY + "\n");
        cluster.withStore(
                Map.of(
                        "LYNSE_API_KEYS_FILE",
                        keysFile.toString(),
                        "LYNSE_API_KEY",
                        "process-key-of-the-upgrade",
                        Node.CLIENT_KEY,
                        ADMIN_KEY));
        for (Node node : cluster.nodes()) balancer.add(node.api());
    }

    @AfterEach
    void stopNodes() {
        cluster.close();
        webhook.close();
    }

    @Test
    void fromRelease030() throws IOException {
        upgrade("0.3.0", AddedFeatures.NONE);
    }

    @Test
    void fromRelease040() throws IOException {
        upgrade("0.4.0", configureRelease040Features());
    }

    @Test
    void fromRelease050() throws IOException {
        AddedFeatures added = configureRelease050Features("0.5.0");
        startWithData(installation("0.5.0"), added);
        upgradeAndRollBack("0.5.0", added);
    }

    /** Also restores the backups from before the upgrade, and those of the mixed cluster. */
    @Test
    void fromRelease060() throws IOException {
        Path previous = installation("0.6.0");
        var newFormats = new Release070Formats(cluster, store, balancer);
        var added =
                new CombinedFeatures(
                        List.of(
                                configureRelease060Features("0.6.0", FormatLevel.LOG_LAYOUT),
                                newFormats));
        startWithData(previous, added);
        backUp("original", added);
        upgradeAndRollBack("0.6.0", added);
        // The cluster now runs on the restored backup of the finalized cluster.
        newFormats.exceedOriginalStreamLimit();

        restoreEarlierBackups(previous);
    }

    @Test
    void fromRelease070() throws IOException {
        Path previous = installation("0.7.0");
        var formats = new Release070Formats(cluster, store, balancer);
        var added =
                new CombinedFeatures(
                        List.of(
                                configureRelease060Features("0.7.0", FormatLevel.LONG_SLICES),
                                new Release070Features(cluster, balancer, formats)));
        startWithData(previous, added);
        backUp("original", added);
        upgradeAndRollBack("0.7.0", added);
        restoreEarlierBackups(previous);
    }

    private void restoreEarlierBackups(Path previous) throws IOException {
        // The previous release uploads nothing while the store has this cluster's restore plan.
        String restored = cluster.node(0).api().clusterInfo().required("cluster_id").asString();
        cluster.close();
        FileSystemUtils.deleteRecursively(store.resolve(restored));
        restore("upgrading", previous);
        for (String backup : List.of("original", "rolling-back", "upgrading-again"))
            restore(backup, current);
    }

    /** Also rolls back every node, and restores backups across the two releases. */
    private void upgradeAndRollBack(String release, AddedFeatures added) throws IOException {
        Path previous = installation(release);
        try (ContinuousLoad load = startLoad(added, LONG_RUN_PAUSE)) {
            alerts.fireNext();
            restartAll(current, "upgrading", added, load);
            added.continueAfterUpgrade();
            backUp("upgraded", added);
            assertCanRollBackTo(release);

            restartAll(previous, "rolling-back", added, load);
            added.continueAfterRollback();
            backUp("rolled-back", added);
            sweepAndVerifyBackups();

            restartAll(current, "upgrading-again", added, load);
            added.continueAfterUpgrade();
            assertCanRollBackTo(release);
            finalizeUpgrade(added, load);
            added.useNewFormats();
        }
        backUp("finalized", added);
        sweepAndVerifyBackups();
        verifyAfterFailures(added);
        assertThat(cluster.node(0).startFrom(previous).awaitExit())
                .as("a late rollback")
                .isNotZero();

        addToBalancers(0);
        restore("upgraded", previous);
        restore("rolled-back", current);
        restore("finalized", current);
    }

    private Release060Features configureRelease060Features(String release, FormatLevel level)
            throws IOException {
        return new Release060Features(
                cluster, balancer, qdrantBalancer, configureRelease050Features(release), level);
    }

    private Release050Features configureRelease050Features(String previousRelease)
            throws IOException {
        return new Release050Features(
                cluster, balancer, qdrantBalancer, configureRelease040Features(), previousRelease);
    }

    private Release040Features configureRelease040Features() throws IOException {
        cluster.withStore(Release040Features.VARIABLES);
        Files.writeString(keysFile, Tenant.KEYS_FILE_LINE, StandardOpenOption.APPEND);
        return new Release040Features(cluster, balancer, qdrantBalancer, alerts);
    }

    private void upgrade(String release, AddedFeatures added) throws IOException {
        Path previous = installation(release);
        startWithData(previous, added);

        try (ContinuousLoad load = startLoad(added, Duration.ZERO)) {
            alerts.fireNext();
            RemoteBlocks.awaitMore(cluster, store);
            restart(0, current, load);
            restart(1, current, load);
            RemoteBlocks.awaitMore(cluster, store);
            // While one node is outdated, no feature may write a format that prevents a rollback.
            restart(0, previous, load);
            restart(0, current, load);
            assertCanRollBackTo(release);

            restart(2, current, load);
            assertCanRollBackTo(release);
            restart(2, previous, load);
            restart(2, current, load);
            finalizeUpgrade(added, load);
        }
        verifyAfterFailures(added);
    }

    private void startWithData(Path previous, AddedFeatures added) throws IOException {
        startAll(previous);
        createData();
        added.create();
        awaitGraphs();
    }

    private void finalizeUpgrade(AddedFeatures added, ContinuousLoad load) throws IOException {
        List<Path> idle = added.hasIdleStreams() ? RemoteBlocks.localSegments(cluster) : List.of();
        cluster.node(0).api().callWithRetry("/cluster/finalize-upgrade", Map.of());
        for (Node node : cluster.nodes())
            await().atMost(TIMEOUT).until(() -> formatLevel(node) == FormatLevel.CURRENT.number());
        added.continueAfterFinalization();
        await("a compressed restore point with packs")
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() ->
                        RemoteBlocks.hasPacks(store) && RemoteBlocks.hasCompressedManifest(store));
        load.awaitProgress();
        RemoteBlocks.awaitMore(cluster, store, idle);
        System.out.printf("upgrade with all features: %d requests%n", load.requests());
    }

    /** Verifies all data, also after a kill and without the first node, which stays stopped. */
    private void verifyAfterFailures(AddedFeatures added) throws IOException {
        alerts.assertNoEvaluationFailed();
        pushed.ingest(10);
        verifyAll(added);

        for (Node node : cluster.nodes()) node.kill();
        cluster.start();
        awaitHealthy();
        alerts.fireNext();
        verifyAll(added);
        awaitGraphs();

        // The replicas that take over must have everything too.
        stop(0);
        verifyAll(added);
        alerts.verifyAndResolve();
    }

    private static Path installation(String release) {
        String property = "lynse.release-" + release;
        return Path.of(
                Objects.requireNonNull(
                        System.getProperty(property),
                        property + " is not set; run .ci/full upgrade"));
    }

    private void startAll(Path release) throws IOException {
        cluster.withStore(Map.of("LYNSE_STORAGE_OBJECT_STORE_DIR", store.toString()));
        for (int i = 0; i < NODES; i++) {
            var port = Map.of("LYNSE_QDRANT_HTTP_PORT", qdrantPorts.get(i).toString());
            cluster.withEnvironment(i, port).startFrom(release);
        }
        cluster.nodes().forEach(Node::awaitReady);
        awaitHealthy();
    }

    private void createData() throws IOException {
        Api api = cluster.node(0).api();
        flat.create(api, 200);
        api.callWithRetry(
                "/required_collection",
                graph.request(Map.of("dim", NumberedRows.DIMENSION, "shards", GRAPH_SHARDS)));
        graph.create(api, GRAPH_ROWS);
        points.create(200);
        raw.ingest(500);
        pushed.ingest(500);
        alerts.createRule();
    }

    private ContinuousLoad startLoad(AddedFeatures added, Duration pause) {
        Stream<ContinuousLoad.Operation> common =
                Stream.of(
                        () -> {
                            flat.add(4);
                            graph.add(4);
                            points.add(4);
                            points.read(); // on another node, directly after the acknowledgement
                        },
                        () -> {
                            flat.search();
                            graph.read();
                            graph.search();
                            points.read();
                        },
                        () -> raw.ingest(4),
                        () -> {
                            pushed.ingest(4);
                            pushed.queryLogQl();
                        },
                        () -> {
                            raw.query();
                            pushed.query();
                            pushed.queryLogQl();
                        });
        return new ContinuousLoad(
                Stream.concat(common, added.operations().stream())
                        .map(each -> each.thenPause(pause))
                        .toList());
    }

    private void verifyAll(AddedFeatures added) throws IOException {
        // Each node must recognize a repeated request. The old release recorded the raw one's key.
        for (int node = 0; node < NODES; node++) raw.sendRaw(0, 500);
        for (int node = 0; node < NODES; node++) pushed.push(pushed.count() - 10, pushed.count());
        flat.verifyAll();
        graph.verifyAll();
        points.verifyAll();
        raw.verifyAll();
        pushed.verifyAll();
        pushed.queryLogQl();
        added.verifyAll();
    }

    /** Waits until each node has the first rows in graphs. A scan would find the rows too. */
    private void awaitGraphs() {
        for (Node node : cluster.nodes()) {
            await(node.name() + " has its graphs")
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> linkedRows(node), rows -> rows >= GRAPH_ROWS);
        }
    }

    private static double linkedRows(Node node) throws IOException {
        return node.api()
                .get("/metrics")
                .orFail("/metrics")
                .text()
                .lines()
                .filter(line -> line.matches("lynse_index_linked_rows\\{.*collection=\"graph\".*"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private void assertCanRollBackTo(String release) throws IOException {
        List<String> releases = FormatLevel.releases();
        List<String> supported = releases.subList(0, releases.indexOf(release) + 1);
        assertThat(FormatLevel.oldestRelease(formatLevel(cluster.node(0)))).isIn(supported);
        assertThat(RemoteBlocks.hasPacks(store))
                .as("packs before the finalization")
                .isEqualTo(supported.contains(FormatLevel.PACKS.release()));
        assertThat(RemoteBlocks.hasCompressedManifest(store))
                .as("compressed manifests before the finalization")
                .isEqualTo(supported.contains(FormatLevel.MANY_COLLECTIONS.release()));
    }

    private static int formatLevel(Node node) throws IOException {
        return node.api().clusterInfo().required("format_level").asInt();
    }

    private void restart(int index, Path release, ContinuousLoad load) throws IOException {
        Node node = cluster.node(index);
        System.out.printf("restarting %s from %s%n", node.name(), release);
        stop(index);
        node.startFrom(release).awaitReady();
        awaitHealthy();
        addToBalancers(index);
        alerts.fireNext();
        load.awaitProgress();
    }

    /** Restarts each node in turn, and creates a backup while the releases are mixed. */
    private void restartAll(Path release, String backup, AddedFeatures added, ContinuousLoad load)
            throws IOException {
        for (int index = 0; index < NODES; index++) {
            restart(index, release, load);
            added.continueAfterRestart();
            if (index == 1) backUp(backup, added);
        }
    }

    private void backUp(String name, AddedFeatures added) throws IOException {
        var checks = new ArrayList<>(added.backupChecks());
        for (NumberedRows rows : List.of(flat, graph)) {
            int count = rows.count();
            checks.add(() -> rows.verifyFirst(count));
        }
        for (NumberedLogs logs : List.of(raw, pushed)) {
            int count = logs.count();
            checks.add(() -> logs.verifyFirst(count));
        }
        int count = points.count();
        checks.add(() -> points.verifyFirst(count));
        backups().run("create", Map.of("name", name));
        checksByBackup.put(name, checks);
    }

    private void sweepAndVerifyBackups() throws IOException {
        backups().run("sweep", Map.of());
        List<String> names = backups().names();
        assertThat(names).contains("upgrading", "upgraded");
        for (String name : names) backups().run("verify", Map.of("name", name));
    }

    private void restore(String backup, Path release) throws IOException {
        System.out.printf("restoring the backup %s on %s%n", backup, release);
        cluster.close();
        FileSystemUtils.deleteRecursively(cluster.directory().resolve("data"));
        cluster.withStore(Map.of("LYNSE_RESTORE_FROM_BACKUP", backup));
        startAll(release);
        for (ContinuousLoad.Operation check : Objects.requireNonNull(checksByBackup.get(backup)))
            check.run();
    }

    private BackupClient backups() {
        return new BackupClient(cluster.node(0).api());
    }

    private void addToBalancers(int index) {
        balancer.add(cluster.node(index).api());
        qdrantBalancer.add(qdrantApi(index));
    }

    private void stop(int index) {
        balancer.remove(cluster.node(index).api());
        qdrantBalancer.remove(qdrantApi(index));
        cluster.node(index).stop();
    }

    private Api qdrantApi(int index) {
        return Api.at(qdrantPorts.get(index)).withKey(ADMIN_KEY);
    }

    private void awaitHealthy() {
        for (Node node : cluster.nodes()) EqualCluster.awaitHealthy(node, NODES);
    }
}
