package io.lynse.tests.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.CoordinatorStatus;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Programs;
import io.lynse.testkit.process.Repository;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks what a real Alertmanager passes to its receiver, when the leader of each layout is killed.
 */
class AlertmanagerE2E {
    private static final String FAILED = "LynseAlertRuleFailed";
    private static final Map<String, ?> DISK_FULL =
            Map.of(
                    "query",
                    "used=* | stats latest(used) as used by host",
                    "condition",
                    "used > 90",
                    "window",
                    "1h",
                    "interval",
                    "1s",
                    "for",
                    "2s",
                    "delay",
                    "1s",
                    "labels",
                    Map.of("severity", "page"),
                    "annotations",
                    Map.of("summary", "{{host}} is at {{value}}%"));

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private Webhook receiver;
    private String url;

    @BeforeEach
    void startAlertmanager(@TempDir Path directory) throws IOException {
        String program = Programs.require("prometheus-alertmanager");
        receiver = new Webhook();
        started.push(receiver);
        String address = "127.0.0.1:" + FreePorts.find(1).getFirst();
        url = "http://" + address;
        Path config =
                Files.writeString(
                        directory.resolve("alertmanager.yml"),
                        """
                        route: {receiver: test, group_by: [alertname], group_wait: 1s, group_interval: 1s}
                        receivers: [{name: test, webhook_configs: [{url: "http://%s/"}]}]
                        """
                                .formatted(receiver.address()));
        Process process =
                new ProcessBuilder(
                                program,
                                "--config.file=" + config,
                                "--storage.path=" + directory,
                                "--web.listen-address=" + address,
                                "--cluster.listen-address=")
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
        started.push(() -> process.destroyForcibly().waitFor());
    }

    @AfterEach
    void stopAlertmanager() throws Exception {
        for (AutoCloseable each : started) each.close();
    }

    @Test
    void equalNodes() throws IOException {
        try (var cluster =
                new EqualCluster("alerts-equal-nodes", 3, 2, "--alerts-alertmanager-url", url)) {
            cluster.start();
            fire(cluster.node(0).api());
            resolve(killLeader(cluster.nodes()));
        }
    }

    @Test
    void shardGroups() throws IOException {
        try (Cluster cluster =
                Cluster.builder("alerts-shard-groups")
                        .group("a")
                        .group("b")
                        .metadataOwners("b")
                        .coordinators("c1", "c2")
                        .coordinatorFlags("--alerts-alertmanager-url", url)
                        .build()) {
            cluster.start().awaitServing();
            fire(cluster.api());
            checkEveryNodeReportsAFailure(cluster.coordinators());

            // The first group stores the rules.
            receiver.alerts.removeIf(alert -> alert.path("labels").has("rule"));
            cluster.node("a").kill();
            receiver.awaitAlert("firing", FAILED);
            cluster.node("a").start().awaitReady();
            receiver.awaitAlert("resolved", FAILED);

            resolve(killLeader(cluster.coordinators()));
        }
    }

    @Test
    void singleNode() throws IOException {
        try (Node node =
                Node.shard(
                                "a",
                                FreePorts.find(1).getFirst(),
                                Repository.freshDirectory("alerts-single-node"))
                        .withVariables(Map.of("LYNSE_ALERTS_ALERTMANAGER_URL", url + "/"))) {
            node.start().awaitReady();
            fire(node.api());
            node.kill();
            resolve(node.start().awaitReady().api());
            assertThat(node.output()).contains("set_alert_rule").doesNotContain(url);
        }
    }

    private void fire(Api api) {
        put(api, "DiskFull", DISK_FULL);
        put(
                api,
                "Burst",
                Map.of("query", "panic", "window", "3s", "interval", "1s", "delay", "2s"));
        ingest(api, "host=web-1 used=95\nhost=web-2 used=10");
        JsonNode alert = receiver.awaitAlert("firing", "DiskFull");
        assertThat(alert.at("/annotations/summary").asString()).isEqualTo("web-1 is at 95%");
        assertThat(alert.at("/labels/severity").asString()).isEqualTo("page");
        // If the caller kills the leader now, the windows of this event are missed.
        ingest(api, "panic");
    }

    private void resolve(Api api) {
        JsonNode fired = receiver.awaitAlert("firing", "DiskFull");
        Instant killed = Instant.now();
        JsonNode status =
                eventually()
                        .until(
                                () -> api.get("/api/v1/alerts/rules/DiskFull").json().path("data"),
                                rule -> time(rule.path("evaluated_through")).isAfter(killed));
        assertThat(time(status.at("/alerts/0/since"))).isEqualTo(time(fired.path("startsAt")));
        assertThat(receiver.find("resolved", "DiskFull")).isEmpty();

        ingest(api, "host=web-1 used=20");
        assertThat(receiver.awaitAlert("resolved", "DiskFull").path("labels"))
                .isEqualTo(fired.path("labels"));
        receiver.awaitAlert("firing", "Burst");
        receiver.awaitAlert("resolved", "Burst");
    }

    private void checkEveryNodeReportsAFailure(List<Node> nodes) throws IOException {
        put(nodes.getFirst().api(), "Broken", Map.of("query", "* | lookup missing host"));
        receiver.awaitAlert("firing", FAILED);
        for (Node node : nodes) {
            eventually()
                    .until(() ->
                            node.api()
                                    .get("/api/v1/cluster/health")
                                    .text()
                                    .contains("alert_rule_failed"));
            assertThat(node.api().get("/api/v1/alerts").json().at("/data/rules/0/state").asString())
                    .isEqualTo("failed");
        }
        assertThat(
                        nodes.getLast()
                                .api()
                                .send(
                                        "DELETE",
                                        "/api/v1/alerts/rules/Broken",
                                        Map.of(),
                                        new byte[0])
                                .status())
                .isEqualTo(204);
        receiver.awaitAlert("resolved", FAILED);
    }

    /** Returns the API of a surviving node. */
    private static Api killLeader(List<Node> nodes) {
        eventually()
                .until(
                        () -> nodes.stream().filter(CoordinatorStatus::isLeader).findFirst(),
                        Optional::isPresent)
                .orElseThrow()
                .kill();
        return nodes.stream().filter(Node::isAlive).findFirst().orElseThrow().api();
    }

    private static void put(Api api, String name, Map<String, ?> rule) {
        eventually()
                .untilAsserted(() ->
                        api.send(
                                        "PUT",
                                        "/api/v1/alerts/rules/" + name,
                                        Map.of(),
                                        Api.JSON.writeValueAsBytes(rule))
                                .orFail(name));
    }

    private static void ingest(Api api, String lines) {
        eventually()
                .untilAsserted(() ->
                        api.send("POST", "/api/v1/ingest/raw", Map.of(), lines.getBytes(UTF_8))
                                .orFail("ingest"));
    }

    private static Instant time(JsonNode text) {
        return Instant.parse(text.asString());
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
    }
}
