package io.lynse.tests.processes.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Monitors equal nodes with a real Prometheus and the alert rules, with shortened durations. */
class EqualNodeAlertsE2E {

    private static final List<String> NODE_LOST =
            List.of("LynseNodeDown", "LynseGroupLacksMembers", "LynseCoordinatorDown");

    @Test
    void alertsReportALowDiskAndALostNode() throws IOException {
        try (var cluster = new EqualCluster("equal-node-alerts", 3, 2);
                var prometheus = Prometheus.start(configuration(cluster))) {
            Node first =
                    cluster.withEnvironment(
                            0,
                            Map.of(
                                    "LYNSE_DISK_SOFT_FREE",
                                    "1000TB",
                                    "LYNSE_DISK_HARD_FREE",
                                    "1MB"));
            Node last = cluster.withEnvironment(2, Map.of("LYNSE_STOP_WAIT", "1m"));
            cluster.start();
            first.api().callWithRetry("/create_database", Map.of("database_name", "db"));
            first.api()
                    .callWithRetry(
                            "/required_collection",
                            Map.of("database_name", "db", "collection_name", "rows", "dim", 2));
            eventually()
                    .untilAsserted(() ->
                            assertThat(first.api().get("/metrics").orFail("/metrics").text())
                                    .containsPattern("lynse_rows\\{group=\"g01\",member=")
                                    .containsPattern(
                                            "lynse_index_state\\{collection=\"rows\",.*member="));
            awaitOnlyLowDisk(prometheus);

            last.stop();
            eventually()
                    .until(
                            () -> AlertsRun.firing(prometheus),
                            firing -> firing.containsAll(NODE_LOST));

            last.start().awaitReady();
            awaitOnlyLowDisk(prometheus);
        }
    }

    @Test
    void aMoveLeavesNoSeriesOfTheRemovedMember() throws IOException {
        try (var cluster = new EqualCluster("equal-node-series", 1, 2)) {
            Map<String, String> oneMemberPerGroup = Map.of("LYNSE_CLUSTER_REPLICATION_FACTOR", "1");
            Node first = cluster.withEnvironment(0, oneMemberPerGroup);
            cluster.start();
            assertThat(series(first, "lynse_rows")).hasSize(2);

            cluster.addNode();
            cluster.withEnvironment(1, oneMemberPerGroup).start().awaitReady();

            eventually()
                    .untilAsserted(() -> {
                        assertThat(series(first, "lynse_rows")).hasSize(1);
                        assertThat(series(first, "lynse_node_healthy")).hasSize(2);
                    });
        }
    }

    private static List<String> series(Node node, String metric) throws IOException {
        return node.api()
                .get("/metrics")
                .orFail("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(metric + "{"))
                .toList();
    }

    /** Ignores the informational alerts about elections. */
    private static void awaitOnlyLowDisk(Prometheus prometheus) {
        eventually()
                .untilAsserted(() ->
                        assertThat(AlertsRun.firing(prometheus))
                                .filteredOn(alert -> !alert.endsWith("Changed"))
                                .containsExactly("LynseDiskLow"));
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class);
    }

    private static Path configuration(EqualCluster cluster) throws IOException {
        String rules =
                Files.readString(Repository.root().resolve("helm/lynse/monitoring/alerts.yaml"));
        Files.writeString(
                cluster.directory().resolve("rules.json"), ShortenedAlertRules.of(rules).text());
        return Files.writeString(
                cluster.directory().resolve("prometheus.yml"),
                """
                global: {scrape_interval: 2s, evaluation_interval: 1s}
                rule_files: [rules.json]
                scrape_configs:
                  - job_name: lynse-coordinator
                    static_configs: [{targets: ['127.0.0.1:%d', '127.0.0.1:%d', '127.0.0.1:%d']}]
                """
                        .formatted(
                                cluster.node(0).port(),
                                cluster.node(1).port(),
                                cluster.node(2).port()));
    }
}
