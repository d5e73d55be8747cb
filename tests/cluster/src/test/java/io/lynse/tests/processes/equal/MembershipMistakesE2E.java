package io.lynse.tests.processes.equal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.tests.streams.NumberedEvents;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Drains, forgets and wipes voters and seeds. Every acknowledged row and event must stay readable.
 */
class MembershipMistakesE2E {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int BATCH = 20;
    private static final Map<String, ?> POINTS =
            Map.of("database_name", "db", "collection_name", "points");

    private record Result(int exitCode, String output) {}

    private int written;
    private int commands;

    @Test
    void theOnlyVoterIsNotDrainedAndItsLossIsRecovered() throws IOException {
        try (var cluster = new EqualCluster("membership-only-voter", 3, 2)) {
            Node voter = cluster.node(0);
            Node data = cluster.node(1);
            setRoles(cluster, voter, "meta");
            setRoles(cluster, data, "ingest, query");
            setRoles(cluster, cluster.node(2), "ingest, query");
            startAll(cluster.nodes());
            write(data);

            Result drain = lynse(cluster, "cluster", "drain", voter.name(), "--url", data.uri());
            assertThat(drain.exitCode()).as(drain.output()).isEqualTo(1);
            assertThat(drain.output()).contains("cluster.roles").doesNotContain("is drained");
            assertThat(recover(cluster, data, "--confirm-cluster", clusterId(data)).exitCode())
                    .isEqualTo(1);

            cluster.nodes().forEach(Node::kill);
            wipe(voter);
            startWithoutQuorum(data, cluster.node(2));
            recoverFrom(cluster, data, false);
            assertReadableAndWritable(data);

            voter.start().awaitReady();
            awaitVoters(data, voter);
            assertReadableAndWritable(cluster.node(2));
        }
    }

    @Test
    void theLastSeedHandsOverItsVoteAndIsNotNeededForARestart() throws IOException {
        try (var cluster = new EqualCluster("membership-last-seed", 1, 2)) {
            Node seed = cluster.node(0);
            setRoles(cluster, seed, "meta");
            Node data = cluster.addNode();
            startAll(cluster.nodes());
            write(data);

            Result drain = lynse(cluster, "cluster", "drain", seed.name(), "--url", data.uri());
            assertThat(drain.exitCode()).as(drain.output()).isZero();
            seed.kill();
            wipe(seed);
            eventually(() -> data.api().call("/cluster/forget", Map.of("node", seed.name())));
            data.kill();

            assertReadableAndWritable(data.start().awaitReady());
        }
    }

    @Test
    void aWipedSoleSeedLeavesItsEmptyClusterButKeepsOneWithData() throws IOException {
        try (var cluster = new EqualCluster("membership-wiped-seed", 1, 2)) {
            Node seed = cluster.node(0);
            List<Node> others = List.of(cluster.addNode(), cluster.addNode());
            startAll(cluster.nodes());
            awaitVoters(seed, seed, others.getFirst(), others.getLast());
            write(seed);
            String original = clusterId(seed);

            cluster.nodes().forEach(Node::kill);
            wipe(seed);
            assertThat(clusterId(seed.start().awaitReady())).isNotEqualTo(original);
            startAll(others);
            eventually(() -> assertThat(clusterId(seed)).isEqualTo(original));
            awaitVoters(seed, seed, others.getFirst(), others.getLast());
            assertReadableAndWritable(seed);
            eventually(() ->
                    assertThat(EqualCluster.isHealthy(EqualCluster.status(seed), 3)).isTrue());

            cluster.nodes().forEach(Node::kill);
            wipe(seed);
            var second = new NumberedEvents(seed.start().awaitReady().api(), "second");
            eventually(() -> second.send(0, BATCH, "second").orFail("ingest"));
            startAll(others);
            assertReadableAndWritable(others.getFirst());
            eventually(() -> assertThat(seed.api().get("/readyz").status()).isEqualTo(503));
            ApiResponse rejected = second.send(BATCH, BATCH + 1, null);
            assertThat(rejected.status()).isEqualTo(503);
            assertThat(EqualCluster.status(seed).path("nodes"))
                    .as("the second cluster's nodes")
                    .hasSize(1);
            assertThat(rejected.text()).contains(original, "cluster adopt");
            assertThat(second.stored()).isEqualTo(NumberedEvents.numbers(0, BATCH));

            Node first = others.getFirst();
            Result merge = lynse(cluster, "cluster", "adopt", seed.uri(), "--url", first.uri());
            assertThat(merge.exitCode()).as(merge.output()).isZero();
            seed.kill();
            assertReadableAndWritable(wipe(seed).start().awaitReady());
            assertThat(clusterId(seed)).isEqualTo(original);
            assertThat(new NumberedEvents(seed.api(), "second").stored())
                    .isEqualTo(NumberedEvents.numbers(0, BATCH));
        }
    }

    @Test
    void aWipedSoleSeedKeepsAClusterThatHasOnlyASavedQuery() throws Exception {
        try (var cluster = new EqualCluster("membership-saved-query", 1, 1)) {
            Node seed = cluster.node(0);
            List<Node> others = List.of(cluster.addNode(), cluster.addNode());
            startAll(cluster.nodes());
            awaitVoters(seed, seed, others.getFirst(), others.getLast());
            for (Node node : others) node.pause();
            seed.kill();
            EqualCluster.awaitHealthy(wipe(seed).start().awaitReady(), 1);
            Map<String, ?> query = Map.of("name", "errors", "q", "level=error");
            assertThat(seed.api().post("/api/v1/queries", query).status()).isEqualTo(201);

            for (Node node : others) node.resume();

            Path conflict = seed.dataDirectory().resolve("second-cluster");
            eventually(() -> assertThat(conflict).content().contains("cluster adopt"));
            assertThat(seed.api().get("/api/v1/queries").text()).contains("level=error");
        }
    }

    @Test
    void twoOfThreeDisksAreLostAndReplaced() throws IOException {
        try (var cluster = new EqualCluster("membership-two-disks", 3, 2)) {
            Node survivor = cluster.node(2);
            startAll(cluster.nodes());
            write(survivor);
            Result set =
                    lynse(cluster, "retention", "set", "90d", "--yes", "--url", survivor.uri());
            assertThat(set.exitCode()).as(set.output()).isZero();
            eventually(() -> assertThat(retention(survivor)).isEqualTo("90d"));
            cluster.nodes().forEach(Node::kill);
            for (Node lost : cluster.nodes().subList(0, 2)) wipe(lost).start();
            startWithoutQuorum(survivor);
            recoverFrom(cluster, survivor, true);

            assertReadableAndWritable(survivor);
            awaitVoters(survivor, cluster.nodes().toArray(Node[]::new));
            assertReadableAndWritable(cluster.node(0).awaitReady());
            assertThat(retention(cluster.node(0))).isEqualTo("90d");
        }
    }

    @Test
    void votersThatReturnAfterARecoveryAreFencedAndKeepTheirMembers() throws IOException {
        try (var cluster = new EqualCluster("membership-returning-voters", 3, 2)) {
            Node survivor = cluster.node(2);
            List<Node> absent = cluster.nodes().subList(0, 2);
            startAll(cluster.nodes());
            write(survivor);
            List<Path> members;
            try (Stream<Path> entries =
                    Files.list(absent.getFirst().dataDirectory().resolve("members"))) {
                members = entries.toList();
            }

            absent.forEach(Node::kill);
            recoverFrom(cluster, survivor, true);
            assertReadableAndWritable(survivor);
            startAll(absent);

            awaitVoters(survivor, cluster.nodes().toArray(Node[]::new));
            for (Node node : absent) {
                assertReadableAndWritable(node);
                assertThat(node.dataDirectory().resolve("metadata.superseded"))
                        .isNotEmptyDirectory();
                assertThat(node.dataDirectory().resolve("keep-members")).exists();
            }
            assertThat(members).hasSize(2).allMatch(Files::isDirectory);
        }
    }

    /** Reads the plan, which must change nothing, and then confirms it. */
    private void recoverFrom(EqualCluster cluster, Node node, boolean mayLoseWrites)
            throws IOException {
        String clusterId = clusterId(node);
        eventually(() ->
                assertThat(node.api().coordinatorStatus().at("/metadata/decides").asBoolean())
                        .isFalse());
        Result plan = recover(cluster, node);
        assertThat(plan.exitCode()).as(plan.output()).isEqualTo(2);
        assertThat(plan.output()).contains("--confirm-cluster " + clusterId);
        assertThat(plan.output().contains("--accept-data-loss"))
                .as(plan.output())
                .isEqualTo(mayLoseWrites);
        Result recovery = recover(cluster, node, "--confirm-cluster", clusterId);
        if (mayLoseWrites) {
            assertThat(recovery.exitCode()).as(recovery.output()).isEqualTo(2);
            recovery = recover(cluster, node, "--confirm-cluster", clusterId, "--accept-data-loss");
        }
        assertThat(recovery.exitCode()).as(recovery.output()).isZero();
    }

    private Result recover(EqualCluster cluster, Node node, String... flags) throws IOException {
        Stream<String> command =
                Stream.of("metadata", "recover", "--config", cluster.configFile(node).toString());
        return lynse(cluster, Stream.concat(command, Stream.of(flags)).toArray(String[]::new));
    }

    private Result lynse(EqualCluster cluster, String... arguments) throws IOException {
        try (var process =
                LynseProcess.start(
                        "command-" + ++commands,
                        cluster.directory(),
                        Node.FAST_START_ENVIRONMENT,
                        List.of(arguments))) {
            return new Result(process.awaitExit(), process.output());
        }
    }

    private void write(Node node) {
        Api api = node.api();
        if (written == 0) {
            eventually(() -> assertThat(EqualCluster.status(node).path("moves")).isEmpty());
            api.callWithRetry("/create_database", Map.of("database_name", "db"));
            api.callWithRetry(
                    "/required_collection", RequestBodies.merge(POINTS, Map.of("dim", 2)));
        }
        List<Long> ids = NumberedEvents.numbers(written, written + BATCH);
        Map<String, ?> rows =
                Map.of("ids", ids, "vectors", ids.stream().map(id -> List.of(id, 1L)).toList());
        eventually(() -> api.call("/upsert", RequestBodies.merge(POINTS, rows)));
        eventually(() ->
                new NumberedEvents(api, "app")
                        .send(written, written + BATCH, "batch-" + written)
                        .orFail("ingest"));
        written += BATCH;
    }

    private void assertReadableAndWritable(Node node) throws IOException {
        write(node);
        Api api = node.api();
        assertThat(api.callWithRetry("/collection_shape", POINTS).at("/shape/0").asInt())
                .isEqualTo(written);
        eventually(() ->
                assertThat(new NumberedEvents(api, "app").stored())
                        .isEqualTo(NumberedEvents.numbers(0, written)));
        api.callWithRetry("/create_database", Map.of("database_name", "db" + written));
    }

    private static void awaitVoters(Node node, Node... voters) {
        eventually(() -> {
            assertThat(EqualCluster.status(node).path("nodes").values())
                    .filteredOn(each -> each.path("voter").asBoolean())
                    .map(each -> each.path("id").asString())
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.of(voters).map(Node::name).toList());
            assertThat(node.api().coordinatorStatus().at("/metadata/healthy_owners").asInt())
                    .isEqualTo(voters.length);
        });
    }

    private static String retention(Node node) throws IOException {
        return node.api().get("/api/v1/cluster/retention").json().at("/data/retention").asString();
    }

    private static String clusterId(Node node) throws IOException {
        return node.api().clusterInfo().required("cluster_id").asString();
    }

    private static void startAll(List<Node> nodes) throws IOException {
        for (Node node : nodes) node.start();
        nodes.forEach(Node::awaitReady);
    }

    private static void startWithoutQuorum(Node... nodes) throws IOException {
        for (Node node : nodes) node.start();
        for (Node node : nodes) eventually(() -> clusterId(node));
    }

    private static Node wipe(Node node) throws IOException {
        assertThat(FileSystemUtils.deleteRecursively(node.dataDirectory())).isTrue();
        return node;
    }

    private static void setRoles(EqualCluster cluster, Node node, String roles) throws IOException {
        Path file = cluster.configFile(node);
        Files.writeString(file, Files.readString(file).replace("meta, ingest, query", roles));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
