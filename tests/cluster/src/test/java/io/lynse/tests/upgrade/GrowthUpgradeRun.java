package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.upgrade.NumberedLogs.Protocol;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

/**
 * Upgrades three equal nodes of release 0.3.0 under load. Resharding and a change of the
 * replication factor must be refused until the last node is upgraded. Run it with {@code .ci/full
 * upgrade}.
 */
class GrowthUpgradeRun {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int NODES = 3;

    /** A request with this many events of one host is spread over the groups. */
    private static final int BUSY_BATCH = 60;

    private static final List<String> RESHARD = List.of("reshard", "shop/flat", "--shards", "3");
    private static final List<String> SET_FACTOR = List.of("set-replication-factor", "2", "--yes");

    private final Path previous =
            Path.of(
                    Objects.requireNonNull(
                            System.getProperty("lynse.release-0.3.0"),
                            "lynse.release-0.3.0 is not set; run .ci/full upgrade"));
    private final EqualCluster cluster = new EqualCluster("upgrade-growth", NODES, 3);
    private final RoundRobin balancer =
            new RoundRobin(cluster.nodes().stream().map(Node::api).toList());
    private final NumberedRows rows = new NumberedRows(balancer, "flat", "FLAT-L2");
    private final NumberedLogs busyHost = new NumberedLogs(balancer, Protocol.RAW, 1);
    private final NumberedLogs bulk = new NumberedLogs(balancer, Protocol.BULK, 1);
    private final List<Node> upgraded = new ArrayList<>();
    private int commands;

    GrowthUpgradeRun() throws IOException {}

    @AfterEach
    void stopNodes() {
        cluster.close();
    }

    @Test
    void theNewOperationsAreRefusedUntilTheLastNodeIsUpgraded() throws IOException {
        for (Node node : cluster.nodes()) node.startFrom(previous);
        cluster.nodes().forEach(Node::awaitReady);
        awaitHealthy();
        cluster.node(0).api().callWithRetry("/create_database", Map.of("database_name", "shop"));
        cluster.node(0)
                .api()
                .callWithRetry(
                        "/required_collection", rows.request(Map.of("dim", 16, "shards", 1)));
        rows.create(cluster.node(0).api(), 200);
        busyHost.ingest(BUSY_BATCH);
        bulk.ingest(BUSY_BATCH);

        try (var load =
                new ContinuousLoad(
                        List.of(
                                () -> rows.add(4),
                                rows::read,
                                rows::search,
                                this::readFromReplicas,
                                this::ingest,
                                busyHost::query,
                                bulk::query))) {
            load.awaitProgress();
            upgradeAllButTheLeader(load);
            Node outdated = leader();
            assertRefused(outdated);
            load.awaitProgress();

            // A stopped node hands over the lease, and does not take it back.
            restart(outdated, previous, load);
            assertThat(leader()).isIn(upgraded);
            assertRefused(outdated);
            load.awaitProgress();

            restart(outdated, Repository.root(), load);
            assertBothOperationsSucceed(load);
        }
        // Release 0.3.0 recorded this key.
        for (int node = 0; node < NODES; node++) busyHost.sendRaw(0, BUSY_BATCH);
        rows.verifyAll();
        busyHost.verifyAll();
        bulk.verifyAll();
    }

    /** Repeats each request, usually through a node of the other release. */
    private void ingest() throws IOException {
        busyHost.ingest(BUSY_BATCH);
        busyHost.sendRaw(busyHost.count() - BUSY_BATCH, busyHost.count());
        bulk.ingest(BUSY_BATCH);
        assertThat(bulk.sendBulk(bulk.count() - BUSY_BATCH, bulk.count())).containsOnly(200);
        // The verification reads at most 50,000 events.
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    }

    /** Release 0.3.0 reads from replicas only on request. */
    private void readFromReplicas() throws IOException {
        int acknowledged = rows.count();
        JsonNode count = balancer.call("/count", rows.request(Map.of("read_from", "any")));
        assertThat(count.required("count").asInt()).isGreaterThanOrEqualTo(acknowledged);
    }

    private void upgradeAllButTheLeader(ContinuousLoad load) throws IOException {
        Node leader = leader();
        for (Node node : cluster.nodes()) {
            if (node == leader) continue;
            restart(node, Repository.root(), load);
            upgraded.add(node);
        }
        assertThat(leader()).as("the leader after the restarts of the others").isSameAs(leader);
    }

    private void assertRefused(Node outdated) throws IOException {
        for (Node node : upgraded) {
            assertNames(
                    outdated,
                    node.api().post("/cluster/reshard", rows.request(Map.of("shards", 3))));
            assertNames(
                    outdated,
                    node.api()
                            .post(
                                    "/cluster/set-replication-factor",
                                    Map.of("replication_factor", 2, "confirm", true)));
        }
        // The outdated node has neither route, so only the commands can explain its response.
        for (Node node : List.of(outdated, upgraded.getFirst())) {
            assertNames(outdated, runCommand(RESHARD, node, 1));
            assertNames(outdated, runCommand(SET_FACTOR, node, 1));
        }
        assertThat(groupsOfCollection()).isOne();
        assertThat(cluster.node(0).api().clusterInfo().at("/topology/replication_factor").asInt())
                .isEqualTo(3);
    }

    private static void assertNames(Node outdated, ApiResponse refusal) {
        assertThat(refusal.status()).as(refusal::text).isEqualTo(503);
        assertNames(outdated, refusal.error());
    }

    private static void assertNames(Node outdated, String message) {
        assertThat(message)
                .containsIgnoringCase("upgrade")
                .containsAnyOf(
                        outdated.name(),
                        ":" + outdated.port(),
                        ":" + EqualCluster.clusterPort(outdated.port()));
    }

    private void assertBothOperationsSucceed(ContinuousLoad load) throws IOException {
        runCommand(RESHARD, cluster.node(0), 0);
        assertThat(groupsOfCollection()).isEqualTo(3);
        load.awaitProgress();
        runCommand(SET_FACTOR, cluster.node(1), 0);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(cluster.node(0).api().clusterInfo().required("shard_groups"))
                                .allSatisfy(group ->
                                        assertThat(group.required("replicas")).hasSize(1)));
        awaitHealthy();
        load.awaitProgress();
    }

    private String runCommand(List<String> words, Node node, int exitCode) throws IOException {
        var arguments = new ArrayList<>(List.of("cluster"));
        arguments.addAll(words);
        arguments.add("--url=" + node.uri());
        try (var command =
                LynseProcess.start(
                        "command-" + ++commands, cluster.directory(), Map.of(), arguments)) {
            assertThat(command.awaitExit()).as(command::output).isEqualTo(exitCode);
            System.out.printf("%s: %s%n", arguments, command.output().strip());
            return command.output();
        }
    }

    private int groupsOfCollection() throws IOException {
        return cluster.node(0)
                .api()
                .get("/api/v1/collections")
                .orFail("collections")
                .json()
                .requiredAt("/data/collections/0/groups")
                .size();
    }

    private Node leader() throws IOException {
        String uri =
                cluster.node(0)
                        .api()
                        .coordinatorStatus()
                        .requiredAt("/leader/leader_uri")
                        .asString();
        return cluster.nodes().stream()
                .filter(node -> node.uri().equals(uri))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no node has the address " + uri));
    }

    private void restart(Node node, Path release, ContinuousLoad load) throws IOException {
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
}
