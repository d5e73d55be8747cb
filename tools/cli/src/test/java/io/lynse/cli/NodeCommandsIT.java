package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.cli.client.LynseClient;
import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Request;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests the commands for a cluster of equal nodes, and the default port. */
class NodeCommandsIT {

    private static final String STATUS = "/api/v1/cluster/status";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private StubCoordinator server;

    @BeforeEach
    void start() throws IOException {
        server =
                new StubCoordinator()
                        .on(
                                "/cluster_info",
                                _ -> Response.ok("{\"meta_epoch\":12,\"bucket_count\":256}"));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void statusShowsNodesLeaderAndMoves() {
        respondInTurn(
                data(
                        """
                        {"status": "degraded", "nodes": [
                          {"id": "node-1", "roles": ["meta", "ingest"], "state": "up", "leader": true, "primaries": 8, "replicas": 4,
                           "address": "a:9400", "zone": "east", "cpu_load": 0.124, "heap_used_bytes": 1572864, "disk_free_bytes": 2147483648},
                          {"id": "n2", "roles": ["query"], "state": "down", "leader": false, "primaries": 0, "replicas": 12,
                           "address": "b:9400", "zone": "", "cpu_load": 0, "heap_used_bytes": 0, "disk_free_bytes": null}],
                         "moves": [{"group": "g03", "to": "node-1", "bytes_done": 512, "bytes_total": 2048},
                                   {"group": "g04", "to": "node-1", "bytes_done": 0, "bytes_total": 0}]}
                        """));
        assertThat(run("status", "--verbose")).as("%s", err).isZero();
        assertThat(out.toString().lines())
                .containsExactly(
                        "metadata version 12, 256 buckets",
                        "",
                        "cluster degraded, 2 nodes, leader node-1",
                        "NODE    ROLES        STATE  PRIMARIES  REPLICAS  CPU  HEAP     DISK FREE "
                                + " ZONE  ADDRESS",
                        "node-1  meta,ingest  up     8          4         12%  1.5 MiB  2.0 GiB   "
                                + " east  a:9400",
                        "n2      query        down   0          12        -    -        -         "
                                + " -     b:9400",
                        "moving g03 to node-1: 512 B of 2.0 KiB (25%)",
                        "moving g04 to node-1");
    }

    @Test
    void statusShowsThatThereIsNoLeader() {
        respondInTurn(node("up", 0, 1));
        assertThat(run("status", "--verbose")).isZero();
        assertThat(out.toString()).contains("1 node, no leader");
    }

    @Test
    void statusOfOtherLayoutsHasNoNodeTable() {
        assertThat(run("status", "--verbose")).isZero();
        assertThat(out.toString().lines()).containsExactly("metadata version 12, 256 buckets");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void statusOfAStandaloneNodeShowsItsUploads() throws IOException {
        server.close();
        server = new StubCoordinator();
        respondInTurn(
                data(
                        """
                        {"status": "degraded", "index_count": 2, "pending_uploads": 3, "nodes": [{"id": "n1"}],
                         "object_store": {"location": "s3://b/", "restore_point_age_seconds": 75, "last_error": "denied"}}
                        """));
        assertThat(run("status", "--verbose")).as("%s", err).isZero();
        assertThat(out.toString().lines())
                .containsExactly(
                        "single node n1, degraded, indexes: 2",
                        "",
                        "object store s3://b/",
                        "  pending uploads    3",
                        "  restore point age  75 s",
                        "  last error         denied");
    }

    @Test
    void drainWaitsUntilTheNodeHostsNothing() {
        server.on("/cluster/drain", _ -> Response.ok("{}"));
        respondInTurn(node("draining", 0, 1), node("draining", 0, 0));
        assertThat(run("cluster", "drain", "n1")).as("%s", err).isZero();
        assertThat(server.requests())
                .extracting(Request::path)
                .containsExactly("/cluster/drain", STATUS, STATUS);
        assertThat(out.toString())
                .containsSubsequence("replicas 1", "moving g03 to n2", "n1 is drained");
    }

    @Test
    void noWaitCancelAndForgetEachSendOneRequest() {
        server.on("/cluster/drain", _ -> Response.ok("{}"))
                .on("/cluster/forget", _ -> Response.ok("{}"));
        assertThat(run("cluster", "drain", "n1", "--no-wait")).isZero();
        assertThat(run("cluster", "drain", "n1", "--cancel")).isZero();
        assertThat(run("cluster", "forget", "n1")).isZero();
        assertThat(server.requests())
                .extracting(Request::path)
                .containsExactly("/cluster/drain", "/cluster/drain", "/cluster/forget");
        assertThat(server.requests())
                .extracting(request -> json(request.text()))
                .containsExactly(
                        json("{\"node\":\"n1\"}"),
                        json("{\"node\":\"n1\",\"cancel\":true}"),
                        json("{\"node\":\"n1\"}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "forget"})
    void unknownNodeIsReportedWithTheServersMessage(String command) {
        server.on(
                "/cluster/" + command,
                _ -> Response.error(404, "{\"error\":\"Node not found: n9\"}"));
        assertThat(run("cluster", command, "n9")).isEqualTo(1);
        assertThat(err.toString()).contains("Node not found: n9");
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain", "forget"})
    void otherLayoutsGetAdvice(String command) {
        assertThat(run("cluster", command, "n1")).isEqualTo(1);
        assertThat(err.toString()).contains("lynse server", "remove-replica");
    }

    @Test
    void waitSurvivesFailedAndOutdatedPollsAndPrintsOnlyChanges() throws InterruptedException {
        respondInTurn(
                node("up", 1, 1),
                Response.error(503, ""),
                Response.error(502, ""),
                node("draining", 1, 0),
                node("draining", 1, 0),
                node("draining", 0, 0));
        awaitDrain("n1");
        assertThat(server.requests()).hasSize(6);
        assertThat(out.toString())
                .containsOnlyOnce("primaries 1, replicas 0")
                .contains("is drained");
    }

    @Test
    void waitContinuesUntilTheVoteHasMoved() throws InterruptedException {
        respondInTurn(
                emptyNode("\"voter\": true, \"drained\": false"),
                emptyNode("\"voter\": false, \"drained\": true"));

        awaitDrain("n1");

        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void waitFailsIfTheVoteCannotMove() {
        respondInTurn(
                emptyNode(
                        "\"voter\": true, \"drained\": false, \"drain_blocked\": \"no meta"
                                + " node\""));

        assertThatThrownBy(() -> awaitDrain("n1"))
                .isInstanceOf(CommandFailedException.class)
                .hasMessageContaining("no meta node");
        assertThat(out.toString()).doesNotContain("is drained");
    }

    private static Response emptyNode(String fields) {
        return data(
                "{\"nodes\": [{\"id\": \"n1\", \"state\": \"draining\", \"primaries\": 0, \"replicas\": 0, %s}]}"
                        .formatted(fields));
    }

    @Test
    void waitFailsIfTheDrainIsCancelled() {
        respondInTurn(node("draining", 1, 1), node("up", 1, 1));
        assertThatThrownBy(() -> awaitDrain("n1")).isInstanceOf(CommandFailedException.class);
        assertThat(server.requests()).hasSize(1 + DrainMonitor.CANCELLED_POLLS_MIN);
    }

    @Test
    void waitFailsIfTheStatusStaysUnavailable() {
        respondInTurn(Response.error(503, ""));
        assertThatThrownBy(() -> awaitDrain("n1")).isInstanceOf(CommandFailedException.class);
        assertThat(server.requests()).hasSize(DrainMonitor.FAILED_POLLS_MAX);
    }

    @Test
    void statusWithoutNodesDoesNotCountAsDrained() {
        respondInTurn(data("{\"nodes\":[]}"));
        assertThatThrownBy(() -> awaitDrain("n1")).isInstanceOf(CommandFailedException.class);
    }

    @Test
    void waitEndsIfTheNodeWasForgotten() throws InterruptedException {
        respondInTurn(node("up", 1, 1));
        awaitDrain("n7");
        assertThat(out.toString()).contains("n7 is no longer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "cluster forget n1", "retention", "backup list", "query x"})
    void urlVariableOverridesThePortButNotTheOption(String command) throws IOException {
        try (var other = new StubCoordinator()) {
            var environment =
                    Map.of(
                            "LYNSE_URL",
                            other.uri().toString(),
                            DefaultAddress.PORT_VARIABLE,
                            String.valueOf(server.uri().getPort()));
            runIn(environment, command.split(" "));
            assertThat(other.requests()).isNotEmpty();
            assertThat(server.requests()).isEmpty();
            runIn(environment, (command + " --server=" + server.uri()).split(" "));
            assertThat(server.requests()).isNotEmpty();
        }
    }

    @Test
    void urlOverridesTheDefaultPortBeforeAndAfterTheSubcommand() throws IOException {
        try (var other = new StubCoordinator().on("/cluster/forget", _ -> Response.ok("{}"))) {
            assertThat(run("cluster", "--url=" + other.uri(), "forget", "n1")).isZero();
            assertThat(run("cluster", "forget", "n1", "--url=" + other.uri())).isZero();
            assertThat(other.requests()).hasSize(2);
            assertThat(server.requests()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"status --help", "demo --help", "cluster --help", "cluster drain --help"})
    void helpShowsTheDefaultPort(String arguments) {
        assertThat(runIn(Map.of(DefaultAddress.PORT_VARIABLE, "3100"), arguments.split(" ")))
                .isZero();
        assertThat(out.toString().replaceAll("\\s", "")).contains("3100").doesNotContain("7637");
        assertThat(runIn(Map.of(), arguments.split(" "))).isZero();
        assertThat(out.toString().replaceAll("\\s", "")).contains("7637");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "http", "0", "-1", "65536", "99999999999"})
    void invalidDefaultPortIsAUsageError(String value) {
        assertThat(
                        runIn(
                                Map.of(DefaultAddress.PORT_VARIABLE, value),
                                "status",
                                "--url=" + server.uri()))
                .isEqualTo(2);
        assertThat(err.toString()).contains(DefaultAddress.PORT_VARIABLE);
    }

    /** Returns the responses in order from the status route, and then repeats the last one. */
    private void respondInTurn(Response... responses) {
        var next = new AtomicInteger();
        server.on(STATUS, _ -> responses[Math.min(next.getAndIncrement(), responses.length - 1)]);
    }

    private static Response node(String state, int primaries, int replicas) {
        return data(
                """
                {"nodes": [{"id": "n1", "state": "%s", "primaries": %d, "replicas": %d}],
                 "moves": [{"group": "g03", "to": "n2"}]}
                """
                        .formatted(state, primaries, replicas));
    }

    private static Response data(String data) {
        return new Response(200, ("{\"data\":" + data + "}").getBytes(StandardCharsets.UTF_8));
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }

    private void awaitDrain(String node) throws InterruptedException {
        try (var client = new LynseClient(server.uri(), null, Duration.ofMinutes(1))) {
            new DrainMonitor(client, node, Duration.ZERO, new PrintWriter(out)).await();
        }
    }

    /** Runs a command whose default port is the port of the stub. */
    private int run(String... arguments) {
        return runIn(
                Map.of(DefaultAddress.PORT_VARIABLE, String.valueOf(server.uri().getPort())),
                arguments);
    }

    private int runIn(Map<String, String> environment, String... arguments) {
        var line =
                LynseMain.commandLine(arguments)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true));
        return LynseMain.execute(line, environment, arguments);
    }
}
