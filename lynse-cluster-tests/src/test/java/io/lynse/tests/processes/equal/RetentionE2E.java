package io.lynse.tests.processes.equal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.faults.WallClock;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** No single file or clock deletes log events, and deliberate changes still do. */
class RetentionE2E {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration YEAR = Duration.ofDays(365);
    private static final int EVENTS = 100;

    @Test
    void oneNodesFileChangesNothingAndAllFilesTogetherChangeTheRetention() throws Exception {
        try (var cluster = new EqualCluster("retention-files", 3, 2)) {
            for (Node node : cluster.nodes()) configure(cluster, node, "retention: 30d");
            cluster.start();
            ingest(cluster.node(0));
            long sameGroups = eventsOfFirstGroup(cluster.node(0));

            Node odd = cluster.node(2);
            configure(cluster, odd, "  partition_count: 1\nretention: 1s");
            restart(odd);
            assertThat(awaitProblem(cluster.node(0), "retention_mismatch").path("cause").asString())
                    .contains("node-3", "1s", "30d");
            awaitProblem(cluster.node(0), "partition_count_mismatch");
            ingest(odd);
            assertThat(eventsOfFirstGroup(odd)).isEqualTo(2 * sameGroups);
            makeLeader(cluster, odd);
            assertKept(odd, 2 * EVENTS);

            configure(cluster, cluster.node(0), "retention: 1s");
            restart(cluster.node(0));
            cluster.node(1).stop();
            assertKept(odd, 2 * EVENTS);

            configure(cluster, cluster.node(1), "retention: 1s");
            cluster.node(1).start().awaitReady();
            awaitCount(odd, 0);
        }
    }

    @Test
    void oneWrongClockNeitherExpiresEventsNorMakesThemOld() throws Exception {
        try (var cluster = new EqualCluster("retention-clock", 3, 1, "--retention", "1h")) {
            WallClock clock = clockIn(cluster.directory());
            Node odd = cluster.withEnvironment(2, clock.environment());
            cluster.start();
            makeLeader(cluster, odd);

            clock.set(YEAR.negated());
            assertThat(awaitProblem(odd, "clock_skew").path("subject").asString())
                    .isEqualTo("node-3");
            ingest(odd);
            clock.set(YEAR);

            assertKept(odd, EVENTS);
            JsonNode preview =
                    odd.api().callWithRetry("/cluster/set-retention", Map.of("accept_clock", true));
            assertThat(preview.at("/deletes/events").asLong(-1)).isZero();
        }
    }

    @Test
    void aCommandShowsWhatItDeletesAndOutlastsTheFilesAndARestore() throws Exception {
        Map<String, String> store = storeIn(Repository.freshDirectory("retention-store"));
        try (var cluster =
                new EqualCluster("retention-command", 1, 2, "--retention", "30d")
                        .withStore(store)
                        .start()) {
            Node node = cluster.node(0);
            ingest(node);
            assertThat(lynse(node, 1, "set", "1ms")).contains("Would delete " + EVENTS + " events");
            lynse(node, 1, "set", "30");
            lynse(node, 0, "set", "90d", "--yes");
            assertThat(node.output()).contains("set_retention");
            restart(node);
            assertKept(node, EVENTS);
            assertThat(lynse(node, 0)).contains("Retention: 90d", "node-1 sets 30d");
            backUp(node);
        }
        try (var cluster =
                new EqualCluster("retention-restored", 1, 2, "--restore-from-backup", "b")
                        .withStore(store)
                        .start()) {
            Node node = cluster.node(0);
            assertKept(node, EVENTS);
            assertThat(retention(node)).isEqualTo("90d");
            lynse(node, 0, "set", "1s", "--yes");
            awaitCount(node, 0);
        }
    }

    @Test
    void aStandaloneNodeSurvivesAClockJumpAndItsBackupHasTheRetention() throws Exception {
        Path directory = Repository.freshDirectory("retention-standalone");
        WallClock clock = clockIn(directory);
        List<Integer> ports = FreePorts.find(2);
        Map<String, String> store = storeIn(directory);
        try (Node node =
                Node.shard("a", ports.get(0), directory, "--retention", "30d")
                        .withVariables(store)
                        .withVariables(clock.environment())) {
            node.start().awaitReady();
            ingest(node);
            backUp(node);
            node.kill();
            clock.set(YEAR);
            node.start().awaitReady();
            awaitProblem(node, "clock_jump");
            lynse(node, 0, "set", "29d", "--yes");
            assertKept(node, EVENTS);

            assertThat(lynse(node, 1, "accept-clock"))
                    .contains("Would delete " + EVENTS + " events");
            lynse(node, 0, "accept-clock", "--yes");
            awaitCount(node, 0);
            node.kill();
            node.start().awaitReady();
            assertThat(retention(node)).isEqualTo("29d");
        }
        clock.set(Duration.ofDays(10));
        try (Node node =
                Node.shard("b", ports.get(1), directory, "--restore-from-backup", "b")
                        .withVariables(store)
                        .withVariables(clock.environment())) {
            node.start().awaitReady();
            awaitProblem(node, "clock_jump");
            lynse(node, 0, "accept-clock", "--yes");
            assertKept(node, EVENTS);
            assertThat(retention(node)).isEqualTo("30d");
        }
    }

    @Test
    void aStoppedCoordinatorHasNotAgreed() throws Exception {
        try (Cluster cluster =
                Cluster.builder("retention-coordinators")
                        .group("a")
                        .metadataOwners("a")
                        .coordinators("c1", "c2")
                        .environment(Map.of("LYNSE_RETENTION", "30d"))
                        .build()) {
            cluster.start().awaitServing();
            ingest(cluster.node("c1"));
            await().atMost(TIMEOUT)
                    .until(
                            () ->
                                    cluster.api()
                                                    .clusterInfo()
                                                    .findPath("coordinator_count")
                                                    .asInt(0)
                                            == 2);
            cluster.coordinators().forEach(Node::stop);

            Node first =
                    cluster.reconfigure("c1", Map.of("LYNSE_RETENTION", "1s")).start().awaitReady();
            awaitProblem(first, "retention_mismatch");
            assertKept(first, EVENTS);

            cluster.reconfigure("c2", Map.of("LYNSE_RETENTION", "1s")).start().awaitReady();
            awaitCount(first, 0);
        }
    }

    /** Replaces the lines after those of the fixture, which end within the cluster block. */
    private static void configure(EqualCluster cluster, Node node, String lines)
            throws IOException {
        Path file = cluster.configFile(node);
        Files.writeString(
                file,
                Files.readString(file).replaceAll("(?s)# test.*", "") + "# test\n" + lines + "\n");
    }

    private static void restart(Node node) throws IOException {
        node.stop();
        node.start().awaitReady();
        EqualCluster.awaitStatus(
                node, status -> status.path("status").asString().equals("healthy"));
    }

    private static void makeLeader(EqualCluster cluster, Node wanted) throws IOException {
        for (int round = 0; round < 20; round++) {
            String uri =
                    await().atMost(TIMEOUT)
                            .ignoreExceptions()
                            .until(
                                    () ->
                                            wanted.api()
                                                    .coordinatorStatus()
                                                    .at("/leader/leader_uri")
                                                    .asString(""),
                                    found -> !found.isEmpty());
            if (uri.equals(wanted.uri())) return;
            restart(
                    cluster.nodes().stream()
                            .filter(node -> node.uri().equals(uri))
                            .findFirst()
                            .orElseThrow());
        }
        throw new AssertionError(wanted.name() + " never became the leader");
    }

    private static WallClock clockIn(Path directory) throws IOException {
        return WallClock.of(WallClock.compile(directory), directory, "odd");
    }

    private static Map<String, String> storeIn(Path directory) throws IOException {
        return Map.of(
                "LYNSE_STORAGE_OBJECT_STORE_DIR",
                Files.createDirectories(directory.resolve("store")).toString());
    }

    private static void backUp(Node node) throws IOException {
        String job =
                node.api()
                        .call("/cluster/backup/create", Map.of("name", "b"))
                        .path("job")
                        .asString();
        await().atMost(TIMEOUT)
                .until(
                        () ->
                                node.api()
                                        .call("/cluster/backup/progress", Map.of("job", job))
                                        .path("state")
                                        .asString()
                                        .equals("done"));
    }

    private static void ingest(Node node) throws IOException {
        var lines = new StringBuilder();
        for (int i = 0; i < EVENTS; i++) lines.append("host=h").append(i).append(" level=info\n");
        node.api()
                .send(
                        "POST",
                        "/api/v1/ingest/raw",
                        Map.of("Content-Type", "text/plain"),
                        lines.toString().getBytes(StandardCharsets.UTF_8))
                .orFail("ingest");
    }

    private static long eventsOfFirstGroup(Node node) {
        return EqualCluster.awaitStatus(
                        node, status -> status.at("/events/groups/0/current").asBoolean(false))
                .at("/events/groups/0/events")
                .asLong();
    }

    private static long count(Node node) throws IOException {
        return node.api()
                .get("/api/v1/status")
                .orFail("status")
                .json()
                .at("/data/events/total")
                .asLong();
    }

    private static void awaitCount(Node node, long events) {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> count(node) == events);
    }

    /** A new retention is checked within seconds. The preview shows the cutoff of later checks. */
    private static void assertKept(Node node, long events) {
        await().during(Duration.ofSeconds(6))
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> count(node) == events);
        JsonNode preview =
                node.api()
                        .callWithRetry(
                                "/cluster/set-retention", Map.of("retention", retention(node)));
        assertThat(preview.at("/deletes/events").asLong(-1)).isZero();
    }

    private static String retention(Node node) {
        return EqualCluster.awaitStatus(node, _ -> true).at("/retention/retention").asString();
    }

    private static JsonNode awaitProblem(Node node, String code) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () ->
                                node.api()
                                        .get("/api/v1/cluster/health")
                                        .json()
                                        .at("/data/problems")
                                        .valueStream()
                                        .filter(
                                                problem ->
                                                        problem.path("code")
                                                                .asString()
                                                                .equals(code))
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static String lynse(Node node, int exitCode, String... words) throws Exception {
        var command =
                new ArrayList<>(
                        List.of(
                                Repository.root().resolve("bin/lynse").toString(),
                                "retention",
                                "--url",
                                node.uri()));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
