package io.lynse.tests.processes.equal;

import static io.lynse.tests.processes.equal.RetentionSteps.EVENTS;
import static io.lynse.tests.processes.equal.RetentionSteps.TIMEOUT;
import static io.lynse.tests.processes.equal.RetentionSteps.assertKept;
import static io.lynse.tests.processes.equal.RetentionSteps.awaitCount;
import static io.lynse.tests.processes.equal.RetentionSteps.awaitProblem;
import static io.lynse.tests.processes.equal.RetentionSteps.configure;
import static io.lynse.tests.processes.equal.RetentionSteps.ingest;
import static io.lynse.tests.processes.equal.RetentionSteps.lynse;
import static io.lynse.tests.processes.equal.RetentionSteps.retention;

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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/** No single file or clock deletes log events, and deliberate changes still do. */
class RetentionE2E {
    private static final Duration YEAR = Duration.ofDays(365);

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

            cluster.node(0).stop();
            cluster.node(1).stop();
            configure(cluster, cluster.node(0), "retention: 1s");
            cluster.node(0).start().awaitReady();
            assertKept(odd, 2 * EVENTS);

            configure(cluster, cluster.node(1), "");
            cluster.node(1).start().awaitReady();
            await().atMost(TIMEOUT)
                    .until(() ->
                            awaitProblem(odd, "retention_mismatch")
                                    .path("subject")
                                    .asString()
                                    .contains("node-2"));
            assertKept(odd, 2 * EVENTS);
            assertThat(retention(odd)).isEqualTo("30d");

            cluster.node(1).stop();
            configure(cluster, cluster.node(1), "retention: 1s");
            cluster.node(1).start();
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
                new EqualCluster(
                                "retention-command",
                                1,
                                2,
                                "--retention",
                                "30d",
                                "--cluster-partition-count",
                                "8")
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
                new EqualCluster("retention-from-bucket", 1, 2, "--restore-from-bucket")
                        .withStore(store)
                        .start()) {
            assertRestored(cluster.node(0));
        }
        try (var cluster =
                new EqualCluster(
                                "retention-from-backup",
                                1,
                                2,
                                "--restore-from-backup",
                                "b",
                                "--retention",
                                "1s",
                                "--cluster-partition-count",
                                "1")
                        .withStore(store)
                        .start()) {
            Node node = cluster.node(0);
            assertRestored(node);
            awaitProblem(node, "retention_mismatch");
            lynse(node, 0, "set", "1s", "--yes");
            awaitCount(node, 0);
        }
    }

    private static void assertRestored(Node node) throws IOException {
        assertKept(node, EVENTS);
        assertThat(retention(node)).isEqualTo("90d");
        assertThat(EqualCluster.status(node).at("/retention/partition_count").asInt()).isEqualTo(8);
    }

    @Test
    void aStandaloneNodeFollowsItsFileExceptInARestore() throws Exception {
        Path directory = Repository.freshDirectory("retention-standalone-file");
        List<Integer> ports = FreePorts.find(2);
        Map<String, String> store = storeIn(directory);
        Node source = Node.shard("a", ports.get(0), directory).withVariables(store);
        try (Node node = source.withFlags("--retention", "1h")) {
            ingest(node.start().awaitReady());
            assertThat(retention(node)).isEqualTo("1h");
        }
        try (source) {
            source.start().awaitReady();
            await().atMost(TIMEOUT).until(() -> retention(source).equals("7d"));
            backUp(source);
        }
        Node restored =
                Node.shard("b", ports.get(1), directory, "--restore-from-bucket")
                        .withVariables(store);
        try (Node node = restored.withFlags("--retention", "1s")) {
            node.start().awaitReady();
            assertKept(node, EVENTS);
            node.kill();
            node.start().awaitReady();
            awaitProblem(node, "retention_mismatch");
            assertKept(node, EVENTS);
        }
        // The restarts have taken longer than this retention.
        try (Node node = restored.withFlags("--retention", "2s")) {
            awaitCount(node.start().awaitReady(), 0);
        }
    }

    @Test
    void aClusterThatWasStoppedForLongerThanItsRetentionCatchesUpGradually() throws Exception {
        try (var cluster = new EqualCluster("retention-downtime", 1, 1, "--retention", "30d")) {
            WallClock clock = clockIn(cluster.directory());
            Node node = cluster.withEnvironment(0, clock.environment());
            cluster.start();
            ingest(node);
            node.stop();
            clock.set(Duration.ofDays(40));
            cluster.start();
            awaitProblem(node, "clock_jump");
            ingest(node);
            assertKept(node, 2 * EVENTS);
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
    void neitherTheClockNorTheFileOfOneCoordinatorDeletesEvents() throws Exception {
        try (Cluster cluster =
                Cluster.builder("retention-coordinators")
                        .group("a")
                        .metadataOwners("a")
                        .coordinators("c1")
                        .environment(Map.of("LYNSE_RETENTION", "30d"))
                        .build()) {
            cluster.start().awaitServing();
            Node first = cluster.node("c1");
            ingest(first);
            awaitRecorded(first, "accepted_clock_millis", value -> value > 0);
            first.stop();

            WallClock clock = clockIn(cluster.directory());
            clock.set(YEAR);
            try (Node replacement =
                    cluster.addCoordinator("c2").withVariables(clock.environment())) {
                replacement.start().awaitReady();
                awaitProblem(replacement, "clock_jump");
                assertKept(replacement, EVENTS);
                replacement.stop();
            }

            first.start().awaitReady();
            Node odd = cluster.addCoordinator("c3", "--retention", "1s").start().awaitReady();
            awaitRecorded(odd, "coordinator_count", value -> value == 2);
            first.stop();
            awaitProblem(odd, "retention_mismatch");
            assertKept(odd, EVENTS);

            cluster.reconfigure("c1", Map.of("LYNSE_RETENTION", "1s")).start().awaitReady();
            awaitCount(odd, 0);
        }
    }

    private static void awaitRecorded(Node node, String key, LongPredicate condition) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> condition.test(node.api().clusterInfo().findPath(key).asLong(0)));
    }

    private static void restart(Node node) throws IOException {
        node.stop();
        node.start().awaitReady();
        EqualCluster.awaitStatus(
                node, status -> status.path("status").asString().equals("healthy"));
    }

    /** Pauses each other leader until it has lost the lease, which is faster than a restart. */
    private static void makeLeader(EqualCluster cluster, Node wanted) throws IOException {
        for (int round = 0; round < 30; round++) {
            String uri = awaitLeaderOtherThan(wanted, "");
            if (uri.equals(wanted.uri())) return;
            Node leader =
                    cluster.nodes().stream()
                            .filter(node -> node.uri().equals(uri))
                            .findFirst()
                            .orElseThrow();
            leader.pause();
            awaitLeaderOtherThan(wanted, uri);
            leader.resume();
            EqualCluster.awaitHealthy(wanted, cluster.nodes().size());
        }
        throw new AssertionError(wanted.name() + " never became the leader");
    }

    private static String awaitLeaderOtherThan(Node observer, String uri) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () ->
                                observer.api()
                                        .coordinatorStatus()
                                        .at("/leader/leader_uri")
                                        .asString(""),
                        found -> !found.isEmpty() && !found.equals(uri));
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
                .until(() ->
                        node.api()
                                .call("/cluster/backup/progress", Map.of("job", job))
                                .path("state")
                                .asString()
                                .equals("done"));
    }

    private static long eventsOfFirstGroup(Node node) {
        return EqualCluster.awaitStatus(
                        node, status -> status.at("/events/groups/0/current").asBoolean(false))
                .at("/events/groups/0/events")
                .asLong();
    }
}
