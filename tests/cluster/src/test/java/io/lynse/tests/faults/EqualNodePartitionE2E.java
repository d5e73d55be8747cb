package io.lynse.tests.faults;

import static io.lynse.testkit.process.EqualCluster.awaitHealthy;
import static io.lynse.testkit.process.EqualCluster.awaitStatus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.ObservedRow;
import io.lynse.tests.ledger.Version;
import io.lynse.tests.processes.Ingest;
import io.lynse.tests.processes.Traffic;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * Isolates the leader of three equal nodes from the other two, while clients can reach every node.
 * Packets are dropped silently, inside the node's own network namespace. Requires root.
 */
class EqualNodePartitionE2E {

    private static final int NODES = 3;
    private static final int GROUPS = 3;
    private static final int ALL_ROWS = 10_000_000;
    private static final int NO_RESPONSE = 0;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(200);
    private static final Map<String, ?> ROWS = collection("rows");
    private static final Map<String, ?> POINTS = collection("points");
    private static final Map<String, ?> PROBES = collection("probes");

    private final Ledger ledger = new Ledger();

    @Test
    void theMinorityAcknowledgesNoWriteAndRejoinsWhileTheMajorityContinues() throws IOException {
        try (NamespaceNetwork network = openNetwork();
                var cluster =
                        new EqualCluster(
                                "equal-partition",
                                IntStream.range(0, NODES).mapToObj(network::nodeAddress).toList(),
                                GROUPS,
                                "--max-top-k",
                                "0")) {
            createCollections(cluster.start().node(0).api());
            List<Node> nodes = IntStream.range(0, NODES).mapToObj(cluster::node).toList();
            int leader = leaderIndex(nodes);
            List<Integer> others = List.of((leader + 1) % NODES, (leader + 2) % NODES);
            Node minority = nodes.get(leader);
            Node majority = nodes.get(others.getFirst());
            List<Api> endpoints =
                    nodes.stream().map(node -> node.api().withTimeout(CLIENT_TIMEOUT)).toList();

            try (var _ = Ingest.start(endpoints, WRITE_INTERVAL, "db", "rows", ledger, 0, 1);
                    var traffic = new Traffic(majority, POINTS)) {
                awaitProgress(traffic);
                network.partition(
                        leader, new Partition(others, false, Partition.Direction.BOTH, false));

                // The node has not detected the partition yet, and still acts as a primary.
                assertThat(writeProbes(endpoints.get(leader), 0)).isSubsetOf(NO_RESPONSE, 503, 504);
                awaitStatus(minority, status -> status.path("status").asString().equals("down"));
                assertThat(writeProbes(minority.api(), 100)).containsOnly(503);

                awaitStatus(
                        majority, status -> status.path("status").asString().equals("degraded"));
                awaitProgress(traffic);
                majority.api()
                        .callWithRetry(
                                "/required_collection",
                                RequestBodies.merge(collection("later"), Map.of("dim", 2)));

                network.heal(leader);
                nodes.forEach(node -> awaitHealthy(node, NODES));
                awaitProgress(traffic);
            }

            assertThat(writeProbes(minority.api(), 200)).containsOnly(200);
            assertThat(head(minority.api(), PROBES).get(1).valueStream().map(JsonNode::asInt))
                    .contains(200)
                    .noneMatch(id -> id >= 100 && id < 200);
            assertThat(minority.api().post("/collection_shape", collection("later")).status())
                    .isEqualTo(200);
            for (Node node : nodes) assertNoAcknowledgedWriteIsLost(node.api());
        }
    }

    private static NamespaceNetwork openNetwork() {
        try {
            return NamespaceNetwork.open(NODES);
        } catch (IOException unsupported) {
            return abort("cannot create network namespaces: " + unsupported.getMessage());
        }
    }

    private static Map<String, ?> collection(String name) {
        return Map.of("database_name", "db", "collection_name", name);
    }

    private static void createCollections(Api api) {
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        Map.of(ROWS, Version.DIMENSION, POINTS, 2, PROBES, 2)
                .forEach((collection, dimension) ->
                        api.callWithRetry(
                                "/required_collection",
                                RequestBodies.merge(collection, Map.of("dim", dimension))));
    }

    private static int leaderIndex(List<Node> nodes) {
        JsonNode status =
                awaitStatus(
                        nodes.getFirst(),
                        now -> now.findValues("leader").stream().anyMatch(JsonNode::asBoolean));
        String name =
                status.path("nodes")
                        .valueStream()
                        .filter(node -> node.path("leader").asBoolean())
                        .findFirst()
                        .orElseThrow()
                        .path("id")
                        .asString();
        return nodes.stream().map(Node::name).toList().indexOf(name);
    }

    /**
     * Waits for more acknowledged writes and searches. Failed traffic reports its error on close.
     */
    private void awaitProgress(Traffic traffic) {
        long rows = ledger.acknowledgedRows();
        int requests = traffic.requests();
        await().atMost(TIMEOUT)
                .until(() ->
                        (ledger.acknowledgedRows() > rows + 100
                                        && traffic.requests() > requests + 40)
                                || !traffic.isAlive());
    }

    /**
     * Sends concurrent writes of one row, enough to reach every group, and returns their statuses.
     */
    private static List<Integer> writeProbes(Api api, int firstId) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<Integer>> writes =
                    IntStream.range(firstId, firstId + 8 * GROUPS)
                            .mapToObj(id ->
                                    CompletableFuture.supplyAsync(() -> write(api, id), threads))
                            .toList();
            return writes.stream().map(CompletableFuture::join).toList();
        }
    }

    private static int write(Api api, int id) {
        Map<String, ?> row = Map.of("ids", List.of(id), "vectors", List.of(List.of(id, 1)));
        try {
            return api.post("/upsert", RequestBodies.merge(PROBES, row)).status();
        } catch (IOException timedOut) {
            return NO_RESPONSE;
        }
    }

    private static JsonNode head(Api api, Map<String, ?> collection) {
        return api.callWithRetry("/head", RequestBodies.merge(collection, Map.of("n", ALL_ROWS)))
                .get("head");
    }

    private void assertNoAcknowledgedWriteIsLost(Api api) {
        JsonNode deleted = api.callWithRetry("/list_deleted_ids", ROWS).get("ids");
        assertThat(ledger.problems(ObservedRow.of(head(api, ROWS), deleted))).isEmpty();
    }
}
