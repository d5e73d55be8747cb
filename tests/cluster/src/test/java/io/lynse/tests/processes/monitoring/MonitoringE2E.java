package io.lynse.tests.processes.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.TlsSettings;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Certificate;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Programs;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.access.TestProvider;
import io.lynse.tests.inprocess.Server;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks the alerts and dashboards against the metrics of a running cluster that requires API keys.
 * {@code .ci/tools} installs promtool and Prometheus.
 */
@TestInstance(Lifecycle.PER_CLASS)
class MonitoringE2E {

    private static final Path MONITORING = Repository.root().resolve("helm/lynse/monitoring");
    private static final Pattern METRIC =
            Pattern.compile("\\b(?:lynse|lynsedb|jvm|process|resilience4j)_[a-z0-9_]+\\b");
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String SHARD_KEY = "key-of-shards";
    private static final String CLIENT_KEY = "key-of-clients";

    private Cluster cluster;
    private Path directory;
    private List<Node> shards;
    private Node coordinator;

    @BeforeAll
    void startACluster() throws IOException {
        cluster =
                Cluster.builder("monitoring")
                        .group("primary", "replica")
                        .shardFlags("--api-key", SHARD_KEY)
                        .coordinatorFlags("--shard-api-key", SHARD_KEY, "--api-key", CLIENT_KEY)
                        .build();
        directory = cluster.directory();
        shards = cluster.shards();
        coordinator = cluster.coordinator();
        cluster.start().awaitReady();
        Api client = coordinator.api().withKey(CLIENT_KEY);
        Map<String, Object> rows = Map.of("database_name", "watched", "collection_name", "rows");
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        client.post("/create_database", Map.of("database_name", "watched")).status()
                                == 200);
        client.callWithRetry("/required_collection", RequestBodies.merge(rows, Map.of("dim", 2)));
        client.call(
                "/add",
                RequestBodies.merge(
                        rows,
                        Map.of(
                                "ids",
                                List.of("a", "b"),
                                "vectors",
                                List.of(List.of(1, 0), List.of(0, 1)))));
        client.callWithRetry(
                "/build_index", RequestBodies.merge(rows, Map.of("index_mode", "HNSW-L2")));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void everyReferencedMetricExists() throws IOException {
        Set<String> referenced = new TreeSet<>();
        for (Path file : monitoringFiles()) referenced.addAll(metrics(Files.readString(file)));
        var exported = new TreeSet<String>();
        for (Node node : cluster.nodes()) {
            exported.addAll(metrics(withKey(node).get("/metrics").orFail("/metrics").text()));
        }
        try (var equal = new EqualCluster("monitoring-equal", 1, 1)) {
            exported.addAll(
                    metrics(equal.start().node(0).api().get("/metrics").orFail("/metrics").text()));
        }
        try (var provider = new TestProvider()) {
            exported.addAll(metricsWithTlsKeysFileAndTokens(provider));
        }

        assertThat(referenced).hasSizeGreaterThan(30).isSubsetOf(exported);
    }

    private Set<String> metricsWithTlsKeysFileAndTokens(TestProvider provider) throws IOException {
        Certificate own = Certificate.generate(directory, "secured");
        String key = "key-of-prometheus";
        Path keys = Files.writeString(directory.resolve("keys"), "prometheus read " + key);
        var properties = new HashMap<>(provider.properties());
        properties.put("lynse.tls.certificate", own.certificate().toString());
        properties.put("lynse.tls.private-key", own.privateKey().toString());
        properties.put("lynse.http.api-keys-file", keys.toString());
        int port = FreePorts.find(1).getFirst();
        Tls client = Tls.of(new TlsSettings(null, null, own.certificate(), false));
        try (var _ = Server.node(directory.resolve("secured"), "127.0.0.1", port, properties)) {
            Api https = new Api("https://127.0.0.1:" + port, key).trusting(client.context());
            return metrics(https.get("/metrics").orFail("/metrics").text());
        }
    }

    /**
     * Runs {@code promtool check} and {@code promtool test}. Each alert must fire during its fault,
     * and neither before nor after.
     */
    @Test
    void everyAlertFiresOnlyDuringItsFault() throws IOException {
        String promtool = Programs.require("promtool");
        Path rules = MONITORING.resolve("alerts.yaml");
        Path tests =
                Repository.root()
                        .resolve("tests/repository/src/test/resources/monitoring/alerts-test.yaml");
        assertThat(run(promtool, "check", "rules", rules.toString())).isZero();
        assertThat(run(promtool, "test", "rules", tests.toString())).isZero();
        List<String> alerts = matches(Pattern.compile("alert: (\\w+)"), Files.readString(rules));
        assertThat(matches(Pattern.compile("- name: (\\w+)"), Files.readString(tests)))
                .as("each has a test")
                .containsExactlyInAnyOrderElementsOf(alerts);
    }

    /**
     * Runs a real Prometheus that reads its keys from files. All targets must be up, and all rules
     * and dashboard expressions must evaluate.
     */
    @Test
    void prometheusScrapesTheCluster() throws IOException {
        try (var prometheus = Prometheus.start(configuration())) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        JsonNode targets = prometheus.get("/api/v1/targets").at("/activeTargets");
                        assertThat(
                                        targets.valueStream()
                                                .map(target -> target.at("/health").asString()))
                                .as(targets.toString())
                                .containsExactly("up", "up", "up");
                        JsonNode groups = prometheus.get("/api/v1/rules").at("/groups");
                        assertThat(groups.findValues("health"))
                                .as("each rule was evaluated")
                                .hasSizeGreaterThan(15)
                                .extracting(JsonNode::asString)
                                .containsOnly("ok");
                    });
            for (String expression : dashboardExpressions()) {
                String query =
                        expression.replace("$__rate_interval", "1m").replaceAll("\\$\\w+", ".*");
                prometheus.get(
                        "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8));
            }
        }
    }

    private Path configuration() throws IOException {
        Files.writeString(directory.resolve("shard.key"), SHARD_KEY);
        Files.writeString(directory.resolve("client.key"), CLIENT_KEY);
        String job =
                """
                  - job_name: %s
                    authorization: {credentials_file: %s}
                    static_configs: [{targets: [%s]}]
                """;
        String yaml =
                "global: {scrape_interval: 1s, evaluation_interval: 1s}\nrule_files: ['"
                        + MONITORING.resolve("alerts.yaml")
                        + "']\nscrape_configs:\n"
                        + job.formatted(
                                "lynse-shard",
                                "shard.key",
                                String.join(
                                        ", ",
                                        shards.stream()
                                                .map(node -> "'127.0.0.1:" + node.port() + "'")
                                                .toList()))
                        + job.formatted(
                                "lynse-coordinator",
                                "client.key",
                                "'127.0.0.1:" + coordinator.port() + "'");
        return Files.writeString(directory.resolve("prometheus.yml"), yaml);
    }

    private static List<String> dashboardExpressions() throws IOException {
        var expressions = new ArrayList<String>();
        for (Path file : monitoringFiles()) {
            if (!file.toString().endsWith(".json")) continue;
            JsonNode dashboard = Api.JSON.readTree(Files.readString(file));
            assertThat(dashboard.at("/panels")).as("panels of %s", file).isNotEmpty();
            dashboard
                    .findValues("expr")
                    .forEach(expression -> expressions.add(expression.asString()));
        }
        return expressions;
    }

    private static List<Path> monitoringFiles() throws IOException {
        try (Stream<Path> files = Files.list(MONITORING)) {
            return files.sorted().toList();
        }
    }

    /**
     * Returns the metric names in a text. Summaries and histograms appear under the names of their
     * series, as Prometheus stores them.
     */
    private static Set<String> metrics(String text) {
        return new TreeSet<>(METRIC.matcher(text).results().map(MatchResult::group).toList());
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private Api withKey(Node node) {
        return node.api().withKey(node == coordinator ? CLIENT_KEY : SHARD_KEY);
    }

    private int run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).inheritIO().start();
        try {
            return process.waitFor();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }
}
