package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Tests the options, exit codes and error messages of {@code lynse status}. */
class StatusCommandIT {

    private static final String HEALTH = "/api/v1/cluster/health";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private StubCoordinator server;

    @BeforeEach
    void start() throws IOException {
        server = new StubCoordinator().on("/cluster_info", _ -> Response.ok("{}"));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"healthy, 0", "degraded, 5", "down, 6"})
    void onlyCheckSetsTheExitCodeByHealth(String level, int exitCode) {
        server.on(HEALTH, _ -> health(level));
        assertThat(run("--output", "json")).isZero();
        assertThat(JsonMapper.shared().readTree(out.toString()).path("status").asString())
                .isEqualTo(level);
        assertThat(run("--check")).isEqualTo(exitCode);
    }

    @Test
    void olderStandaloneNodeShowsItsHealthAndVersion() {
        String status =
                "{\"data\":{\"status\":\"down\",\"nodes\":[{\"id\":\"n1\",\"state\":\"down\"}]}}";
        server.on("/cluster_info", _ -> Response.error(404, ""))
                .on("/api/v1/cluster/status", _ -> Response.error(200, status))
                .on("/health", _ -> Response.error(200, "{\"data\":{\"version\":\"1.2\"}}"));
        assertThat(run("--check")).isEqualTo(6);
        assertThat(out.toString()).startsWith("single node down").containsPattern("n1 +down +1.2");
    }

    @Test
    void showsTheRowsThatAreNotIndexedYet() {
        String collections =
                """
                {"data": {"collections": [
                  {"database": "db", "name": "new", "rows": 9000, "index_state": "building", "unindexed_rows": 7000},
                  {"database": "db", "name": "old", "rows": 9000, "index_state": "ready", "unindexed_rows": 5}]}}
                """;
        server.on("/api/v1/collections", _ -> Response.error(200, collections));
        assertThat(run("--check")).isZero();
        assertThat(out.toString())
                .contains("indexing db/new: 7,000 of 9,000 rows")
                .doesNotContain("db/old");
    }

    @Test
    void waitOutlastsFailuresAndPrintsOnlyTheLastStatus() {
        var responses =
                List.of(Response.error(503, ""), health("healthy"), health("degraded")).iterator();
        server.on(HEALTH, _ -> responses.hasNext() ? responses.next() : health("healthy"));
        assertThat(run("--wait", "5m")).as("%s", err).isZero();
        assertThat(out.toString()).startsWith("cluster healthy").doesNotContain("degraded");
        assertThat(responses).as("one healthy poll does not end the wait").isExhausted();
    }

    @Test
    void waitFailsIfItPrintsAGroupThatIsDown() {
        server.on(HEALTH, _ -> health("healthy"))
                .on(
                        "/cluster_info",
                        _ -> Response.ok("{\"shard_groups\":[{\"name\":\"g0\",\"leads\":false}]}"));
        assertThat(run("--wait", "1ms")).isEqualTo(1);
        assertThat(out.toString()).startsWith("cluster degraded").contains("no working primary");
    }

    /** The last case is a move, during which the group has all its replicas. */
    @ParameterizedTest
    @CsvSource({"'', 1", "stale, 1", "active stale, 1", "active active stale, 0"})
    void waitRequiresTheReplicasOfTheReplicationFactor(String states, int exitCode) {
        String replicas =
                Stream.of(states.split(" "))
                        .filter(state -> !state.isEmpty())
                        .map(state ->
                                "{\"uri\":\"%s-node\",\"state\":\"%s\"}".formatted(state, state))
                        .collect(Collectors.joining(","));
        String info = "{\"shard_groups\":[{\"name\":\"g0\",\"replicas\":[" + replicas + "]}]}";
        String status =
                """
                {"data": {"replication_factor": 3,
                  "moves": [{"group": "g0", "kind": "add", "to": "stale-node"}]}}
                """;
        String health =
                """
                {"data": {"status": "healthy",
                  "problems": [{"code": "replica_copying", "severity": "info", "groups": ["g0"]}]}}
                """;
        server.on("/cluster_info", _ -> Response.ok(info))
                .on("/api/v1/cluster/status", _ -> Response.error(200, status))
                .on(HEALTH, _ -> Response.error(200, health));

        assertThat(run("--check")).isZero();
        assertThat(run("--wait", "1ms")).isEqualTo(exitCode);
        if (exitCode == 0) return;
        assertThat(err.toString()).contains("g0");
        assertThat(run("--wait", "1ms", "--check")).isEqualTo(5);
    }

    /** Release 0.7.0 reports {@code capacity_near_limit} with the status degraded. */
    @ParameterizedTest
    @CsvSource({
        "capacity_near_limit, warning, 0",
        "capacity_near_limit, critical, 1",
        "alert_rule_failed, warning, 0",
        "alert_delivery_failed, warning, 0",
        "certificate_expiring, warning, 0",
        "certificate_expiring, critical, 1",
        "retention_mismatch, warning, 0",
        "partition_count_mismatch, warning, 0",
        "tls_reload_failed, warning, 1",
        "replica_out_of_sync, warning, 1",
        "an_unknown_code, warning, 1"
    })
    void waitIgnoresOnlyTheWarningsThatDoNotEndangerARestart(
            String code, String severity, int exitCode) {
        String health =
                """
                {"data": {"status": "degraded", "problems": [
                  {"code": "%s", "severity": "%s"},
                  {"code": "alert_rule_failed", "severity": "warning"},
                  {"code": "a_new_code", "severity": "warning", "affects_status": false, "cause": "c"},
                  {"code": "single_machine", "severity": "info"}]}}
                """
                        .formatted(code, severity);
        server.on(HEALTH, _ -> Response.error(200, health));

        assertThat(run("--wait", "1ms")).isEqualTo(exitCode);
        assertThat(out.toString()).contains("degraded: [" + code, "warning: [a_new_code] c");
        assertThat(run("--wait", "1ms", "--check")).isEqualTo(5);
    }

    @Test
    void anIgnoredWarningDoesNotHideAGroupThatIsDown() {
        String health =
                """
                {"data": {"status": "degraded",
                  "problems": [{"code": "alert_rule_failed", "severity": "warning"}]}}
                """;
        server.on(HEALTH, _ -> Response.error(200, health))
                .on(
                        "/cluster_info",
                        _ -> Response.ok("{\"shard_groups\":[{\"name\":\"g0\",\"leads\":false}]}"));
        assertThat(run("--wait", "1ms")).isEqualTo(1);
    }

    @Test
    void waitThatTimesOutFails() {
        server.on(HEALTH, _ -> health("down"));
        assertThat(run("--wait", "1ms")).isEqualTo(1);
        assertThat(run("--wait", "1ms", "--check")).isEqualTo(6);
        server.close();
        assertThat(run("--wait", "1ms", "--check")).isEqualTo(1);
        assertThat(err.toString()).contains("timed out", "Start the server");
    }

    @Test
    void watchContinuesAfterAConnectionFailsAndEndsWhenItsOutputCloses() {
        server.on(
                HEALTH,
                _ -> {
                    // The stub closes the connection if a handler throws.
                    if (out.toString().isEmpty()) throw new IllegalStateException("no response");
                    return health("healthy");
                });
        var closesWhenHealthy =
                new PrintWriter(out) {
                    @Override
                    public boolean checkError() {
                        return out.toString().contains("healthy");
                    }
                };
        CommandLine line = LynseMain.commandLine("status").setOut(closesWhenHealthy);
        assertThat(line.execute("status", "--watch", "--url=" + server.uri())).isZero();
        assertThat(out.toString())
                .containsSubsequence("no response from", "cluster healthy")
                .doesNotContain("\u001b");
    }

    @Test
    void missingAndRejectedKeysHaveDistinctMessagesAndEndAWait() {
        server.on("/cluster_info", _ -> Response.error(401, "{\"error\":\"Unauthorized\"}"));
        assertThat(run("--api-key=")).isEqualTo(1);
        assertThat(err.toString()).contains("none was sent", "LYNSE_API_KEY");
        assertThat(run("--api-key=secret", "--wait=1h")).isEqualTo(1);
        assertThat(err.toString()).contains("rejected the API key").doesNotContain("secret");
    }

    @Test
    void otherWebServerIsNotReportedAsACluster() {
        server.on("/cluster_info", _ -> Response.error(200, "<html>"));
        assertThat(run()).isEqualTo(1);
        assertThat(err.toString()).contains("--url").doesNotContain("\tat ");
    }

    @Test
    void privateCertificateRequiresTheAuthorityOption(@TempDir Path directory) throws Exception {
        var https =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        https.setHttpsConfigurator(new HttpsConfigurator(selfSigned(directory.resolve("key.p12"))));
        var requests = new AtomicInteger();
        https.createContext(
                "/",
                exchange -> {
                    requests.incrementAndGet();
                    exchange.sendResponseHeaders(401, -1);
                    exchange.close();
                });
        byte[] certificate =
                KeyStore.getInstance(
                                directory.resolve("key.p12").toFile(), "changeit".toCharArray())
                        .getCertificate("mykey")
                        .getEncoded();
        Path authority = directory.resolve("authority.pem");
        https.start();
        try {
            String url = "https://127.0.0.1:" + https.getAddress().getPort();
            assertThat(runAt(url)).isEqualTo(1);
            assertThat(err.toString())
                    .contains("certificate verification failed", "--tls-authority");
            assertThat(runAt(url, "--tls-authority", authority.toString())).isEqualTo(2);
            assertThat(err.toString()).contains(authority + " cannot be read");
            Files.writeString(authority, "text");
            assertThat(runAt(url, "--tls-authority", authority.toString())).isEqualTo(2);
            assertThat(requests).hasValue(0);

            Files.writeString(
                    authority,
                    "-----BEGIN CERTIFICATE-----\n"
                            + Base64.getMimeEncoder().encodeToString(certificate)
                            + "\n-----END CERTIFICATE-----\n");
            for (String command : List.of("status", "query *", "cluster forget a", "backup list")) {
                requests.set(0);
                var arguments = new ArrayList<>(List.of(command.split(" ")));
                arguments.addAll(List.of("--url", url, "--tls-authority", authority.toString()));
                assertThat(
                                LynseMain.commandLine(arguments.getFirst())
                                        .setErr(new PrintWriter(err, true))
                                        .execute(arguments.toArray(String[]::new)))
                        .as(command)
                        .isNotZero();
                assertThat(requests).as(command).hasPositiveValue();
            }
        } finally {
            https.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--wait soon", "--watch --check", "--output xml", "-v --output json"})
    void invalidOptionsSendNoRequest(String arguments) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(server.requests()).isEmpty();
    }

    private static SSLContext selfSigned(Path file) throws Exception {
        var command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=test"));
        command.addAll(List.of("-ext", "san=ip:127.0.0.1"));
        command.addAll(List.of("-storepass", "changeit", "-keystore", file.toString()));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        char[] password = "changeit".toCharArray();
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(file.toFile(), password), password);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }

    private static Response health(String level) {
        String body = "{\"data\":{\"status\":\"" + level + "\",\"problems\":[]}}";
        return new Response(200, body.getBytes(StandardCharsets.UTF_8));
    }

    private int run(String... options) {
        return runAt(server.uri().toString(), options);
    }

    private int runAt(String url, String... options) {
        return LynseMain.commandLine("status")
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(
                        Stream.concat(Stream.of("status", "--url=" + url), Stream.of(options))
                                .toArray(String[]::new));
    }
}
