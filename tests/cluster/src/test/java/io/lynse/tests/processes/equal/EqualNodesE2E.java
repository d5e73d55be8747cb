package io.lynse.tests.processes.equal;

import static io.lynse.testkit.process.EqualCluster.awaitHealthy;
import static io.lynse.testkit.process.EqualCluster.awaitStatus;
import static io.lynse.testkit.process.EqualCluster.isHealthy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.ObservedRow;
import io.lynse.tests.ledger.Version;
import io.lynse.tests.processes.Ingest;
import io.lynse.tests.processes.Traffic;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;

/**
 * Restarts, kills and adds equal nodes while clients write and search. The tests share one cluster.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EqualNodesE2E {

    private static final int GROUPS = 4;
    private static final int ALL_ROWS = 10_000_000;
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(200);
    private static final Map<String, ?> ROWS =
            Map.of("database_name", "db", "collection_name", "rows");
    private static final Map<String, ?> POINTS =
            Map.of("database_name", "db", "collection_name", "points");

    private final Ledger ledger = new Ledger();
    private EqualCluster cluster;
    private int run;

    private interface Steps {
        void run() throws IOException;
    }

    @BeforeAll
    void start() throws IOException {
        cluster = new EqualCluster("equal-nodes", 3, GROUPS, "--max-top-k", "0");
        cluster.start();
        cluster.node(0).api().callWithRetry("/create_database", Map.of("database_name", "db"));
        cluster.node(1)
                .api()
                .callWithRetry(
                        "/required_collection",
                        RequestBodies.merge(ROWS, Map.of("dim", Version.DIMENSION)));
        cluster.node(2)
                .api()
                .callWithRetry(
                        "/required_collection", RequestBodies.merge(POINTS, Map.of("dim", 2)));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void everyNodeReadsWhatAnotherNodeWrote() throws IOException {
        for (int writer = 0; writer < 3; writer++) {
            List<Integer> ids = List.of(1_000_000 + writer);
            cluster.node(writer)
                    .api()
                    .call(
                            "/upsert",
                            RequestBodies.merge(
                                    POINTS, Map.of("ids", ids, "vectors", List.of(List.of(0, 0)))));
            JsonNode shape = cluster.node((writer + 1) % 3).api().call("/collection_shape", POINTS);
            assertThat(shape.at("/shape/0").asInt()).isEqualTo(writer + 1);
        }
    }

    @Test
    @Order(2)
    void aRollingRestartBehindNginxFailsNoRequest() throws IOException {
        assumeTrue(Files.isExecutable(Nginx.PROGRAM), "nginx is not installed");
        List<Node> nodes = List.of(cluster.node(0), cluster.node(1), cluster.node(2));
        try (Nginx nginx = Nginx.start(cluster.directory(), nodes)) {
            withoutFailedRequests(
                    nginx.api(),
                    () -> {
                        for (Node node : nodes) {
                            node.stop();
                            assertReadableLog(node);
                            awaitHealthy(node.start().awaitReady(), 3);
                        }
                    });
        }
        nodes.forEach(EqualNodesE2E::assertReadableLog);
    }

    private static void assertReadableLog(Node node) {
        List<String> lines = node.output().lines().toList();
        assertThat(lines)
                .noneMatch(line ->
                        line.contains("\"stack_trace\"") || line.contains("io.grpc.Context"));
        assertThat(lines)
                .filteredOn(line -> line.contains("node state changed"))
                .isNotEmpty()
                .noneMatch(
                        line -> line.contains("\"suspect\"") || line.contains("\"node\":\"grpc"));
    }

    @Test
    @Order(3)
    void writesAreRejectedWithoutAQuorumAndResumeWhenANodeReturns() throws IOException {
        Api survivor = cluster.node(0).api();
        Map<String, ?> write =
                RequestBodies.merge(
                        POINTS,
                        Map.of("ids", List.of(1_000_000), "vectors", List.of(List.of(0, 0))));
        cluster.node(1).kill();
        cluster.node(2).kill();
        awaitStatus(cluster.node(0), status -> status.path("status").asString().equals("down"));

        long begun = System.nanoTime();
        ApiResponse rejected = survivor.post("/upsert", write);
        System.out.printf(
                "write without a quorum: %d after %d ms%n",
                rejected.status(), Duration.ofNanos(System.nanoTime() - begun).toMillis());
        assertThat(rejected.status()).as(rejected.text()).isEqualTo(503);

        cluster.node(1).start().awaitReady();
        await().atMost(Duration.ofMinutes(3))
                .until(() -> survivor.post("/upsert", write).status() == 200);
        assertNoAcknowledgedWriteIsLost(survivor);
        awaitHealthy(cluster.node(2).start().awaitReady(), 3);
    }

    @Test
    @Order(4)
    void replicasRebalanceWhenANodeJoinsAndWhenANodeIsKilled() throws IOException {
        Node observer = cluster.node(0);
        withoutFailedRequests(
                observer.api(),
                () -> {
                    cluster.addNode().start().awaitReady();
                    awaitStatus(observer, status -> isHealthy(status, 4) && isBalanced(status));
                    cluster.node(1).kill();
                    awaitStatus(observer, status -> isHealthy(status, 3) && isBalanced(status));
                });
    }

    @Test
    @Order(5)
    void anOperatorForgetsADeadNodeAndDrainsALiveOne() throws IOException {
        Node observer = cluster.node(0);
        withoutFailedRequests(
                observer.api(),
                () -> {
                    runCommand("forget", "node-2");
                    cluster.addNode().start().awaitReady();
                    awaitHealthy(observer, 4);
                    runCommand("drain", "node-3");
                    cluster.node(2).stop();
                    JsonNode status =
                            awaitStatus(observer, now -> isHealthy(now, 3) && isBalanced(now));
                    assertThat(
                                    status.path("nodes")
                                            .valueStream()
                                            .map(node -> node.path("id").asString()))
                            .containsExactlyInAnyOrder("node-1", "node-3", "node-4", "node-5");
                });
    }

    private void runCommand(String command, String node) throws IOException {
        List<String> arguments = List.of("cluster", command, node, "--url", cluster.node(0).uri());
        try (var process = LynseProcess.start(command, cluster.directory(), Map.of(), arguments)) {
            assertThat(process.awaitExit()).as(process::output).isZero();
        }
    }

    /**
     * Returns whether the running nodes host all members, and their counts differ by at most one.
     */
    private static boolean isBalanced(JsonNode status) {
        IntSummaryStatistics members =
                status.path("nodes")
                        .valueStream()
                        .filter(node -> node.path("state").asString().equals("up"))
                        .mapToInt(node ->
                                node.path("primaries").asInt() + node.path("replicas").asInt())
                        .summaryStatistics();
        return members.getSum() == 3 * GROUPS && members.getMax() - members.getMin() <= 1;
    }

    /**
     * Runs the steps under load. Some batches of {@link Ingest} are invalid on purpose, and get a
     * 400 or a partial write with nothing unknown.
     */
    private void withoutFailedRequests(Api api, Steps steps) throws IOException {
        long before = ledger.acknowledgedRows();
        Ingest ingest = Ingest.start(List.of(api), WRITE_INTERVAL, "db", "rows", ledger, run++, 1);
        try (ingest;
                var _ = new Traffic(() -> api, POINTS)) {
            steps.run();
        }
        assertThat(ledger.acknowledgedRows()).isGreaterThan(before);
        assertThat(ingest.failures())
                .filteredOn(failure -> !failure.text().contains("already exists"))
                .isEmpty();
        assertNoAcknowledgedWriteIsLost(api);
    }

    private void assertNoAcknowledgedWriteIsLost(Api api) throws IOException {
        JsonNode rows =
                api.callWithRetry("/head", RequestBodies.merge(ROWS, Map.of("n", ALL_ROWS)))
                        .get("head");
        List<ObservedRow> found =
                ObservedRow.of(rows, api.callWithRetry("/list_deleted_ids", ROWS).get("ids"));
        assertThat(ledger.problems(found)).isEmpty();
        ledger.resolveInDoubt(found);
    }
}
