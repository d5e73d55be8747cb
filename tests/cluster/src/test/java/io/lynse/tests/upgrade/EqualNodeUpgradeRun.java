package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.upgrade.NumberedLogs.Protocol;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Upgrades three equal nodes of release 0.2.0 under load, as {@code docs/operations/upgrade.md}
 * describes. Run it with {@code .ci/full upgrade}.
 */
class EqualNodeUpgradeRun {
    private static final int NODES = 3;

    private final Path previous =
            Path.of(
                    Objects.requireNonNull(
                            System.getProperty("lynse.release-0.2.0"),
                            "lynse.release-0.2.0 is not set; run .ci/full upgrade"));
    private final Path current = Repository.root();
    private final EqualCluster cluster =
            new EqualCluster(
                    "upgrade-equal-nodes",
                    NODES,
                    3,
                    "--storage-flush-threshold=8kb",
                    "--storage-upload-interval=5s");
    private final Path store = cluster.directory().resolve("store");
    private final RoundRobin balancer =
            new RoundRobin(cluster.nodes().stream().map(Node::api).toList());
    private final NumberedRows rows = new NumberedRows(balancer, "flat", "FLAT-L2");
    private final NumberedLogs raw = new NumberedLogs(balancer, Protocol.RAW);
    private final NumberedLogs bulk = new NumberedLogs(balancer, Protocol.BULK);

    EqualNodeUpgradeRun() throws IOException {}

    @AfterEach
    void stopNodes() {
        cluster.close();
    }

    @Test
    void aRollingUpgradeWithARollbackFailsNoRequest() throws IOException {
        cluster.withStore(Map.of("LYNSE_STORAGE_OBJECT_STORE_DIR", store.toString()));
        for (Node node : cluster.nodes()) node.startFrom(previous);
        cluster.nodes().forEach(Node::awaitReady);
        awaitHealthy();
        rows.create(cluster.node(0).api(), 200);
        raw.ingest(500);
        bulk.ingest(500);

        int rowsInBackup;
        int eventsInBackup;
        try (var load = new ContinuousLoad(List.of(rows), List.of(raw, bulk))) {
            load.awaitProgress();
            restart(0, current, load);
            // Each restart hands roles to the others, so the upgraded node leads some groups.
            restart(1, current, load);
            RemoteBlocks.awaitMore(cluster, store);
            rowsInBackup = rows.count();
            eventsInBackup = Math.min(raw.count(), bulk.count());
            backUp("mixed");

            restart(0, previous, load);
            backUp("rolled-back");
            restart(0, current, load);
            restart(2, current, load);
            RemoteBlocks.awaitMore(cluster, store);
            backUp("upgraded");
            load.awaitProgress();
            System.out.printf("rolling upgrade of equal nodes: %d requests%n", load.requests());
        }

        assertRepeatedRequestsAreStoredOnce();
        verifyAll();
        // The replicas that take over must have everything too.
        balancer.remove(cluster.node(0).api());
        cluster.node(0).stop();
        verifyAll();

        restore("mixed");
        rows.verifyFirst(rowsInBackup);
        raw.verifyFirst(eventsInBackup);
        bulk.verifyFirst(eventsInBackup);
    }

    private void restart(int index, Path release, ContinuousLoad load) throws IOException {
        Node node = cluster.node(index);
        System.out.printf("restarting %s from %s%n", node.name(), release);
        balancer.remove(node.api());
        node.stop();
        node.startFrom(release).awaitReady();
        awaitHealthy();
        balancer.add(node.api());
        load.awaitProgress();
    }

    private void awaitHealthy() {
        for (Node node : cluster.nodes()) EqualCluster.awaitHealthy(node, NODES);
    }

    /** Creates a backup through the first node, and verifies it through the last. */
    private void backUp(String name) throws IOException {
        System.out.printf("creating the backup %s%n", name);
        runBackupCommand("create", name, cluster.node(0));
        runBackupCommand("verify", name, cluster.node(NODES - 1));
    }

    private void runBackupCommand(String verb, String name, Node node) throws IOException {
        List<String> arguments = List.of("backup", verb, name, "--url", node.uri());
        try (var command = LynseProcess.start(verb, cluster.directory(), Map.of(), arguments)) {
            assertThat(command.awaitExit()).as(command::output).isZero();
        }
    }

    private void assertRepeatedRequestsAreStoredOnce() throws IOException {
        bulk.ingest(10);
        raw.ingest(10);
        for (int node = 0; node < NODES; node++) {
            assertThat(bulk.sendBulk(bulk.count() - 10, bulk.count())).containsOnly(200);
        }
        for (int node = 0; node < NODES; node++) {
            raw.sendRaw(raw.count() - 10, raw.count());
            raw.sendRaw(0, 500); // Release 0.2.0 recorded this key.
        }
    }

    private void verifyAll() throws IOException {
        rows.verifyAll();
        raw.verifyAll();
        bulk.verifyAll();
    }

    private void restore(String backup) throws IOException {
        cluster.close();
        FileSystemUtils.deleteRecursively(cluster.directory().resolve("data"));
        cluster.withStore(Map.of("LYNSE_RESTORE_FROM_BACKUP", backup)).start();
        awaitHealthy();
    }
}
