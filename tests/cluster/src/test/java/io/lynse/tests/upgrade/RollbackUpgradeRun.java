package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.model.version.FormatLevel;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.upgrade.NumberedLogs.Protocol;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Upgrades release 0.4.0 with Loki pushes and an object store, rolls it back, upgrades it again and
 * finalizes the upgrade. Run it with {@code .ci/full upgrade}.
 */
class RollbackUpgradeRun {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int NODES = 3;
    private static final String FINALIZE = "/cluster/finalize-upgrade";

    private final Path previous =
            Path.of(
                    Objects.requireNonNull(
                            System.getProperty("lynse.release-0.4.0"),
                            "lynse.release-0.4.0 is not set; run .ci/full upgrade"));
    private final Path current = Repository.root();
    private final RoundRobin balancer = new RoundRobin(List.of());
    private final NumberedRows rows = new NumberedRows(balancer, "flat", "FLAT-L2");
    private final NumberedLogs pushed = new NumberedLogs(balancer, Protocol.LOKI);

    @Test
    void equalNodesFailNoRequestAndLoseNoData() throws IOException {
        try (var cluster =
                new EqualCluster(
                        "upgrade-rollback",
                        NODES,
                        3,
                        "--storage-flush-threshold=8kb",
                        "--storage-upload-interval=5s")) {
            Path directory = cluster.directory();
            cluster.withStore(storeIn(directory));
            Node first = cluster.node(0);
            for (Node node : cluster.nodes()) node.startFrom(previous);
            for (Node node : cluster.nodes()) balancer.add(node.awaitReady().api());
            awaitHealthy(cluster);
            rows.create(first.api(), 200);
            pushed.ingest(500);
            await().atMost(TIMEOUT)
                    .until(() -> first.api().clusterInfo().path("format_level").asInt(0) > 0);

            try (var load =
                    new ContinuousLoad(
                            List.of(
                                    () -> rows.add(4),
                                    rows::read,
                                    rows::search,
                                    this::pushTwice,
                                    pushed::queryLogQl))) {
                restart(cluster, current, load, 0);
                ApiResponse refusal = first.api().post(FINALIZE, Map.of());
                assertThat(refusal.status()).isEqualTo(503);
                assertThat(refusal.error()).contains(cluster.node(1).uri(), cluster.node(2).uri());

                restart(cluster, current, load, 1, 2);
                RemoteBlocks.awaitMore(cluster, directory.resolve("store"));
                backUp(first, directory, "upgraded");
                assertThat(hasPacks(directory)).isFalse();
                assertOldestRelease(first, "0.4.0");

                restart(cluster, previous, load, 0, 1, 2);
                assertUsesTheStore(first, directory);

                restart(cluster, current, load, 0, 1, 2);
                assertOldestRelease(first, "0.4.0");
                run(first, directory, "cluster", "finalize-upgrade");
                await().atMost(TIMEOUT)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> hasPacks(directory));
                load.awaitProgress();
                for (Node node : cluster.nodes())
                    assertOldestRelease(node, FormatLevel.CURRENT.release());
                System.out.printf(
                        "upgrade, rollback and finalization: %d requests%n", load.requests());
            }
            verifyAll();

            balancer.remove(first.api());
            first.stop();
            assertThat(first.startFrom(previous).awaitExit()).as("a late rollback").isNotZero();
            verifyAll();
        }
    }

    @Test
    void standaloneNodeRollsBackUntilItIsFinalized() throws IOException {
        Path directory = Repository.freshDirectory("upgrade-rollback-standalone");
        try (Node node =
                Node.shard("a", FreePorts.find(1).getFirst(), directory)
                        .withVariables(storeIn(directory))) {
            balancer.add(node.startFrom(previous).awaitReady().api());
            rows.create(node.api(), 200);
            pushTwice();

            restartAndWrite(node, current);
            backUp(node, directory, "upgraded");
            assertThat(hasPacks(directory)).isFalse();
            assertOldestRelease(node, "0.4.0");

            restartAndWrite(node, previous);
            assertUsesTheStore(node, directory);

            restartAndWrite(node, current);
            run(node, directory, "cluster", "finalize-upgrade");
            rows.add(4);
            backUp(node, directory, "finalized");
            assertThat(hasPacks(directory)).isTrue();
            assertOldestRelease(node, FormatLevel.CURRENT.release());
            verifyAll();
        }
    }

    /** Release 0.4.0 has started the content ids, so every phase must store a retry once. */
    private void pushTwice() throws IOException {
        pushed.ingest(4);
        pushed.push(pushed.count() - 4, pushed.count());
    }

    private void verifyAll() throws IOException {
        rows.verifyAll();
        pushed.verifyAll();
    }

    private void restartAndWrite(Node node, Path release) throws IOException {
        node.stop();
        node.startFrom(release).awaitReady();
        rows.add(50);
        pushTwice();
        verifyAll();
    }

    private void restart(EqualCluster cluster, Path release, ContinuousLoad load, int... indexes)
            throws IOException {
        for (int index : indexes) {
            Node node = cluster.node(index);
            System.out.printf("restarting %s from %s%n", node.name(), release);
            balancer.remove(node.api());
            node.stop();
            node.startFrom(release).awaitReady();
            awaitHealthy(cluster);
            balancer.add(node.api());
            load.awaitProgress();
        }
    }

    private static void awaitHealthy(EqualCluster cluster) {
        for (Node node : cluster.nodes()) EqualCluster.awaitHealthy(node, NODES);
    }

    private static void assertOldestRelease(Node node, String version) throws IOException {
        assertThat(EqualCluster.status(node).requiredAt("/upgrade/oldest_release").asString())
                .isEqualTo(version);
    }

    /** The older release must read the newer release's objects, and continue to upload. */
    private static void assertUsesTheStore(Node node, Path directory) throws IOException {
        backUp(node, directory, "rolled-back");
        run(node, directory, "backup", "sweep");
        run(node, directory, "backup", "verify", "upgraded");
    }

    private static void backUp(Node node, Path directory, String name) throws IOException {
        run(node, directory, "backup", "create", name);
    }

    private static void run(Node node, Path directory, String... words) throws IOException {
        var arguments = new ArrayList<>(List.of(words));
        arguments.add("--url=" + node.uri());
        try (var command =
                LynseProcess.start(String.join("-", words), directory, Map.of(), arguments)) {
            assertThat(command.awaitExit()).as(command::output).isZero();
        }
    }

    private static Map<String, String> storeIn(Path directory) {
        return Map.of("LYNSE_STORAGE_OBJECT_STORE_DIR", directory.resolve("store").toString());
    }

    private static boolean hasPacks(Path directory) {
        return RemoteBlocks.hasPacks(directory.resolve("store"));
    }
}
