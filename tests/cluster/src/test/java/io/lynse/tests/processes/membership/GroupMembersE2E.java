package io.lynse.tests.processes.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;

import io.lynse.coordinator.status.NodeState;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.tests.StatusProblems;
import io.lynse.tests.processes.ReplicatedGroup;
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
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;

/**
 * Tests the operator commands that change the members of a group, while clients write. The group
 * starts with one member.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GroupMembersE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    private ReplicatedGroup group;
    private Node first;
    private Node second;
    private Node standalone;
    private Map<String, ?> rows;

    @BeforeAll
    void start() throws IOException {
        // Tolerate short stalls without a failover, so that each test finds the group as the
        // previous one left it.
        group = new ReplicatedGroup("group-members", 1, "--health-failures", "10").start();
        first = group.member(0);
        second = Node.shard("second", FreePorts.find(1).getFirst(), group.directory()).start();
        standalone = Node.shard("loner", FreePorts.find(1).getFirst(), group.directory()).start();
        second.awaitReady();
        standalone.awaitReady();
        rows = group.createCollection("rows");
    }

    @AfterAll
    void stop() {
        second.close();
        standalone.close();
        group.close();
    }

    @Test
    @Order(1)
    void invalidCommandsAreRejectedAndChangeNothing() throws IOException {
        standalone.api().call("/create_database", Map.of("database_name", "own"));
        assertRejected(
                409,
                group.sendCommand("add-replica", memberBody(standalone)),
                "has data from running standalone");
        assertRejected(
                409,
                group.sendCommand("add-replica", Map.of("group", "sg1", "uri", first.uri())),
                "is a member of shard group sg0");
        assertRejected(
                400,
                group.sendCommand(
                        "add-replica", Map.of("group", "sg0", "uri", "http://127.0.0.1:1")),
                "uri: http://127.0.0.1:1 does not respond");
        assertRejected(
                404,
                group.sendCommand("add-replica", Map.of("group", "sg9", "uri", second.uri())),
                "sg9");
        assertRejected(
                409, group.sendCommand("remove-replica", memberBody(first)), "is the primary");
        assertRejected(409, group.sendCommand("mark-stale", memberBody(first)), "is the primary");
        assertRejected(409, group.sendCommand("rebuild", memberBody(first)), "is the primary");
        assertRejected(
                400,
                group.sendCommand("rebuild", memberBody(second)),
                "uri: " + second.uri() + " is not a member");
        assertRejected(
                409,
                group.sendCommand("switchover", Map.of("group", "sg0")),
                "has no in-sync replica");
        assertRejected(
                409,
                group.sendCommand(
                        "force-promote",
                        Map.of("group", "sg0", "to", first.uri(), "accept_data_loss", true)),
                "use switchover");
        assertThat(group.state(second)).isEmpty();
        assertThat(group.state(standalone)).isEmpty();
    }

    @Test
    @Order(2)
    void addsReplicaUnderLoad() throws IOException {
        underLoad(() -> {
            group.awaitCommand("add-replica", memberBody(second));
            group.awaitCommand("add-replica", memberBody(second));
            group.awaitState(second, "active");
        });
    }

    @Test
    @Order(3)
    void rebuildsReplicaUnderLoad() throws IOException {
        underLoad(() -> {
            group.awaitCommand("rebuild", memberBody(second));
            await().atMost(TIMEOUT)
                    .until(() -> second.output().contains("an operator requested a rebuild"));
            group.awaitState(second, "active");
            group.awaitCommand("mark-stale", memberBody(second));
            group.awaitState(second, "active");
        });
    }

    @Test
    @Order(4)
    void anOperatorSwitchesOverAndNoRequestFails() throws IOException {
        Map<String, ?> written = group.createCollection("switched_over");
        var traffic = new Traffic(group.coordinator(), written);
        try (traffic) {
            await().atMost(TIMEOUT).until(() -> traffic.requests() > 20 || !traffic.isAlive());
            // A retry after a lost response would switch back, so the next two switchovers name
            // their target.
            group.awaitCommand("switchover", Map.of("group", "sg0"));
            assertSwitchesOverTo(first);
            assertSwitchesOverTo(second);
        }
        assertThat(group.count(written)).isEqualTo(traffic.requests() / 2);
        // A switchover whose response was lost is not counted.
        assertThat(group.promotions("switchover")).isPositive();
    }

    private void assertSwitchesOverTo(Node next) {
        JsonNode result =
                group.awaitCommand("switchover", Map.of("group", "sg0", "to", next.uri()));
        assertThat(result.path("primary").asString()).isEqualTo(next.uri());
        assertThat(result.at("/replicas/0/state").asString())
                .as("the old primary has every acknowledged write")
                .isEqualTo("active");
    }

    @Test
    @Order(5)
    void removedMemberCanRejoin() throws IOException {
        underLoad(() -> {
            group.awaitCommand("remove-replica", memberBody(first));
            assertThat(group.state(first)).isEmpty();
            group.awaitCommand("remove-replica", memberBody(first));
        });
        underLoad(() -> {
            group.awaitCommand("add-replica", memberBody(first));
            group.awaitState(first, "active");
        });
    }

    @Test
    @Order(6)
    void reportsWhyAReplicaIsUnavailable() throws IOException {
        first.kill();
        underLoad(() -> group.awaitState(first, "stale"));
        awaitProblem(ProblemCode.REPLICA_OUT_OF_SYNC, first.uri(), "is stale");
        // Simulates a firewall that lets only the node's HTTP port through.
        HttpServer httpOnly =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), first.port()), 0);
        httpOnly.createContext(
                "/healthz",
                exchange -> {
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        httpOnly.start();
        try {
            awaitProblem(
                    ProblemCode.NODE_NOT_HEALTHY,
                    first.uri() + " is " + NodeState.GRPC_UNREACHABLE,
                    "gRPC port");
        } finally {
            httpOnly.stop(0);
        }
    }

    private void awaitProblem(ProblemCode code, String... details) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        StatusProblems.assertReports(group.api().clusterInfo(), code, details));
    }

    @Test
    @Order(7)
    void promotingStaleMemberRequiresForceAndAcceptedDataLoss() throws IOException {
        second.kill();
        first.start().awaitReady();
        Map<String, ?> forced = Map.of("group", "sg0", "to", first.uri());
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertRejected(
                                400,
                                group.sendCommand("force-promote", forced),
                                "accept_data_loss",
                                "LSN",
                                "permanently lost"));
        assertThat(group.state(first)).isEqualTo("stale");
        JsonNode result =
                group.awaitCommand(
                        "force-promote",
                        RequestBodies.merge(forced, Map.of("accept_data_loss", true)));
        assertThat(result.path("primary").asString()).isEqualTo(first.uri());
        assertThat(result.path("unconfirmed").toString()).contains(second.uri());
        assertThat(group.coordinator().output()).contains("was force-promoted to epoch");
        assertThat(group.promotions("forced")).isPositive();
        underLoad(() -> {
            second.start().awaitReady();
            group.awaitState(second, "active");
        });
    }

    private static Map<String, ?> memberBody(Node node) {
        return Map.of("group", "sg0", "uri", node.uri());
    }

    private static void assertRejected(int status, ApiResponse response, String... fragments) {
        assertThat(response.status()).as("%s", response).isEqualTo(status);
        assertThat(response.error()).contains(fragments);
    }

    /**
     * Runs the steps under load. No request may fail, and all acknowledged rows must exist
     * afterwards.
     */
    private void underLoad(ReplicatedGroup.Steps steps) throws IOException {
        var traffic = new Traffic(group.coordinator(), rows);
        try (traffic) {
            steps.run();
        }
        assertThat(group.count(rows)).isGreaterThanOrEqualTo(traffic.requests() / 2);
    }
}
