package io.lynse.tests.processes.metadata;

import static io.lynse.testkit.process.CoordinatorStatus.awaitLeadership;
import static io.lynse.testkit.process.CoordinatorStatus.awaitRole;
import static io.lynse.testkit.process.CoordinatorStatus.isLeader;
import static io.lynse.testkit.process.CoordinatorStatus.leaseEpoch;
import static io.lynse.testkit.process.CoordinatorStatus.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.processes.Traffic;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Pauses, kills and stops the leading coordinator, and starts a second process with the same id.
 * The lease lasts {@code -Dlynse.lease} seconds; the default of 10 is longer than any expected
 * process stall. The tests print their timings, but the assertions allow for a heavily loaded
 * machine.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CoordinatorsE2E {

    private static final String LEASE_SECS = System.getProperty("lynse.lease", "10");
    private static final Duration LEASE =
            Duration.ofMillis((long) (1000 * Double.parseDouble(LEASE_SECS)));
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Map<String, Object> ROWS =
            Map.of("database_name", "ha", "collection_name", "rows");

    private Cluster cluster;
    private Node first;
    private Node second;

    @BeforeAll
    void start() throws IOException {
        cluster =
                Cluster.builder("coordinators")
                        .singleNodeGroups(3)
                        .metadataOwners("sg0", "sg1", "sg2")
                        .coordinators()
                        .build();
        cluster.start().awaitReady();
        first = startCoordinator("c1", "c1");
        assertThat(status(first).path("role").asString()).isEqualTo("single");
        second = startCoordinator("c2", "c2");
        awaitRole(first, "leader");
        awaitRole(second, "standby");
    }

    /**
     * Adds a coordinator to the cluster and waits until it is ready. Two coordinators can have the
     * same id.
     */
    private Node startCoordinator(String name, String id) throws IOException {
        return cluster.addCoordinator(
                        name, "--coordinator-id", id, "--coordinator-lease-secs", LEASE_SECS)
                .start()
                .awaitReady();
    }

    @AfterAll
    void stop() {
        if (cluster != null) cluster.close();
    }

    @Test
    @Order(1)
    void standbyServesDataAndForwardsControlRequests() throws IOException {
        second.api().callWithRetry("/create_database", Map.of("database_name", "ha"));
        second.api()
                .callWithRetry("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 2)));
        second.api()
                .call(
                        "/upsert",
                        RequestBodies.merge(
                                ROWS,
                                Map.of(
                                        "ids",
                                        List.of(1_000_000),
                                        "vectors",
                                        List.of(List.of(1, 1)))));
        assertThat(
                        first.api()
                                .call(
                                        "/search",
                                        RequestBodies.merge(
                                                ROWS, Map.of("vector", List.of(1, 1), "k", 1)))
                                .at("/items/ids/0")
                                .asInt())
                .isEqualTo(1_000_000);
        assertThat(status(second).at("/leader/leader_uri").asString()).isEqualTo(first.uri());
    }

    @Test
    @Order(2)
    void pausedLeaderChangesNothingWhenResumed() throws IOException {
        long before = leaseEpoch(second);
        first.pause();
        // This request is sent while the process is paused, and is handled when it resumes.
        CompletableFuture<ApiResponse> late =
                CompletableFuture.supplyAsync(() -> create(first, "late"));
        Duration takeover = awaitLeadership(second);
        print(
                "leader paused: takeover after %d ms, with a lease of %d ms",
                takeover.toMillis(), LEASE.toMillis());
        second.api().callWithRetry("/create_database", Map.of("database_name", "meanwhile"));
        JsonNode afterTakeover = info(second);
        first.resume();
        awaitRole(first, "standby");
        // The deposed leader forwards it to the new leader, like any other request.
        assertThat(late.join().status()).as("%s", late.join()).isIn(200, 503);
        assertThat(isLeader(second)).isTrue();
        assertThat(leaseEpoch(second)).isEqualTo(before + 1);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(info(first).at("/databases"))
                                .contains(Api.JSON.getNodeFactory().stringNode("meanwhile")));
        for (int group = 0; group < 3; group++) {
            assertThat(info(second).at("/shard_groups/" + group + "/primary_epoch"))
                    .isEqualTo(afterTakeover.at("/shard_groups/" + group + "/primary_epoch"));
        }
        await().atMost(TIMEOUT)
                .until(() -> first.output().contains("this coordinator is no longer the leader"));
    }

    /** The remaining coordinator is the one that was paused, so no new one needs to be started. */
    @Test
    @Order(3)
    void standbyTakesOverFromKilledLeaderWithoutFailedRequests() throws IOException {
        long before = leaseEpoch(second);
        Duration takeover;
        Traffic traffic = new Traffic(first, ROWS);
        try (traffic) {
            await().atMost(TIMEOUT).until(() -> traffic.requests() > 20);
            second.kill();
            takeover = awaitLeadership(first);
        }
        print(
                "leader killed: takeover after %d ms, with a lease of %d ms; %d data requests, none"
                        + " failed, longest %d ms",
                takeover.toMillis(),
                LEASE.toMillis(),
                traffic.requests(),
                traffic.longest().toMillis());
        assertThat(leaseEpoch(first)).isEqualTo(before + 1);
        assertThat(traffic.longest()).isLessThan(LEASE);
        first.api().callWithRetry("/create_database", Map.of("database_name", "after_the_kill"));
        awaitRole(first, "single");
    }

    @Test
    @Order(4)
    void lastCoordinatorExitsOnSigterm() {
        assertThat(first.stop()).as("exit code").isIn(0, 143);
    }

    @Test
    @Order(5)
    @Tag("long")
    @Tag("timing")
    void standbyTakesOverImmediatelyFromStoppedLeader() throws IOException {
        first = startCoordinator("c1-again", "c1");
        awaitLeadership(first);
        second = startCoordinator("c2-again", "c2");
        awaitRole(second, "standby");
        // For one lease, the killed process with the same id may still count as alive.
        await().atMost(TIMEOUT).until(() -> !status(second).has("warning"));
        long before = leaseEpoch(second);
        CompletableFuture<Integer> stopped = CompletableFuture.supplyAsync(first::stop);
        Duration takeover = awaitLeadership(second);
        print("leader stopped: takeover after %d ms", takeover.toMillis());
        assertThat(takeover).isLessThan(LEASE);
        assertThat(leaseEpoch(second)).isEqualTo(before + 1);
        assertThat(stopped.join()).isIn(0, 143);
        awaitRole(second, "single"); // the stopped coordinator announced its shutdown
    }

    @Test
    @Order(6)
    void secondProcessWithSameIdDoesNotBecomeLeader() throws IOException {
        first = startCoordinator("c1-once-more", "c1");
        awaitRole(first, "standby");
        Node twin = startCoordinator("c1-twin", "c1");
        awaitRole(twin, "standby");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(status(twin).path("warning").asString())
                                .contains(
                                        "another process with coordinator id c1",
                                        first.uri(),
                                        "--coordinator-id"));
        // The error is logged after the next heartbeat of the first process.
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(twin.output())
                                .contains(
                                        "another process with this --coordinator-id is"
                                                + " running"));
        second.kill();
        awaitLeadership(first);
        assertThat(isLeader(twin)).isFalse();
        // Each coordinator learns of the new leader independently.
        await().atMost(TIMEOUT)
                .until(() -> status(twin).at("/leader/leader_uri").asString().equals(first.uri()));
        twin.api().callWithRetry("/create_database", Map.of("database_name", "by_the_twin"));
        // The killed process is dead, not just unresponsive, so only one process has this id.
        first.kill();
        awaitLeadership(twin);
        assertThat(status(twin).has("warning")).isFalse();
        long before = leaseEpoch(twin);
        twin.kill();
        twin.start().awaitReady();
        // Its cache shows that its predecessor is dead, so it becomes the leader before it reports
        // ready.
        print("only coordinator killed and restarted: leader when ready: %b", isLeader(twin));
        awaitLeadership(twin);
        assertThat(leaseEpoch(twin)).isEqualTo(before + 1);
        assertThat(status(twin).has("warning")).isFalse();
    }

    private static ApiResponse create(Node coordinator, String database) {
        try {
            return coordinator.api().post("/create_database", Map.of("database_name", database));
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private static JsonNode info(Node coordinator) throws IOException {
        return coordinator.api().clusterInfo();
    }

    private static void print(String text, Object... values) {
        System.out.printf(text + "%n", values);
    }
}
