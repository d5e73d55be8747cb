package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.model.FormatLevel;
import io.lynse.model.Release;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.alerts.Webhook;
import io.lynse.tests.upgrade.NumberedLogs.Protocol;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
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

    AllFeaturesUpgradeRun(TestInfo test) throws IOException {
        cluster =
                new EqualCluster(
                        "upgrade-all-features-" + test.getTestMethod().orElseThrow().getName(),
                        NODES,
                        3,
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
        upgrade(Release.V0_3, AddedFeatures.NONE);
    }

    @Test
    void fromRelease040() throws IOException {
        cluster.withStore(Release040Features.VARIABLES);
        Files.writeString(keysFile, Tenant.KEYS_FILE_LINE, StandardOpenOption.APPEND);
        upgrade(Release.V0_4, new Release040Features(cluster, balancer, qdrantBalancer, alerts));
    }

    private void upgrade(Release release, AddedFeatures added) throws IOException {
        Path previous = installation(release);
        startAll(previous);
        createData();
        added.create();
        awaitGraphs();

        try (ContinuousLoad load = startLoad(added)) {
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
            cluster.node(0).api().callWithRetry("/cluster/finalize-upgrade", Map.of());
            await().atMost(TIMEOUT).until(() -> formatLevel() == FormatLevel.CURRENT);
            added.continueAfterFinalization();
            await("a restore point with packs")
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> RemoteBlocks.hasPacks(store));
            load.awaitProgress();
            RemoteBlocks.awaitMore(cluster, store);
            System.out.printf("upgrade with all features: %d requests%n", load.requests());
        }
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

    private static Path installation(Release release) {
        String property = "lynse.release-" + release.version();
        return Path.of(
                Objects.requireNonNull(
                        System.getProperty(property),
                        property + " is not set; run .ci/full upgrade"));
    }

    private void startAll(Path previous) throws IOException {
        cluster.withStore(Map.of("LYNSE_STORAGE_OBJECT_STORE_DIR", store.toString()));
        for (int i = 0; i < NODES; i++) {
            var port = Map.of("LYNSE_QDRANT_HTTP_PORT", qdrantPorts.get(i).toString());
            cluster.withEnvironment(i, port).startFrom(previous);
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

    private ContinuousLoad startLoad(AddedFeatures added) {
        Stream<ContinuousLoad.Operation> common =
                Stream.of(
                        () -> {
                            flat.add(4);
                            graph.add(4);
                            points.add(4);
                        },
                        () -> {
                            flat.search();
                            graph.read();
                            graph.search();
                            points.read();
                        },
                        () -> raw.ingest(4),
                        () -> pushed.ingest(4),
                        () -> {
                            raw.query();
                            pushed.query();
                            pushed.queryLogQl();
                        });
        return new ContinuousLoad(Stream.concat(common, added.operations().stream()).toList());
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

    private void assertCanRollBackTo(Release release) throws IOException {
        assertThat(Release.oldestWith(formatLevel())).isLessThanOrEqualTo(release);
        assertThat(RemoteBlocks.hasPacks(store)).as("packs before the finalization").isFalse();
    }

    private int formatLevel() throws IOException {
        return cluster.node(0).api().clusterInfo().required("format_level").asInt();
    }

    private void restart(int index, Path release, ContinuousLoad load) throws IOException {
        Node node = cluster.node(index);
        System.out.printf("restarting %s from %s%n", node.name(), release);
        stop(index);
        node.startFrom(release).awaitReady();
        awaitHealthy();
        balancer.add(node.api());
        qdrantBalancer.add(qdrantApi(index));
        alerts.fireNext();
        load.awaitProgress();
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
