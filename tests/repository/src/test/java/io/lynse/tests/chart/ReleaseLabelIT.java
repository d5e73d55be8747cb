package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Programs;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The {@code release} label separates the alerts and dashboards of clusters that share a
 * Prometheus.
 */
class ReleaseLabelIT {

    private static final Path MONITORING = Helm.CHART.resolve("monitoring");
    private static final Path RULE_TESTS =
            Repository.root().resolve("tests/repository/src/test/resources/monitoring");
    private static final Path PRODUCTION = Helm.CHART.resolve("ci/production.yaml");
    private static final String OWN_RELEASE = "space/release";
    private static final Pattern SELECTOR =
            Pattern.compile(
                    "\\b(?:up|(?:lynse|lynsedb|jvm|process|resilience4j)_\\w+)\\b(?:\\{[^}]*})?");

    @TempDir private Path directory;

    @Test
    void aHealthyReleaseHidesNoAlertOfAnother() throws Exception {
        assertRuleTestsPass(RULE_TESTS.resolve("two-releases-test.yaml"));
    }

    @Test
    void everyAlertFiresOncePerRelease() throws Exception {
        List<String> both = List.of("a", "b");
        assertRuleTestsPass(allAlertTests(readYaml(MONITORING.resolve("alerts.yaml")), both, both));
    }

    @Test
    void theRulesOfAReleaseFireForThatReleaseOnly() throws Exception {
        JsonNode rules = rules(Helm.installed().getLast().render(PRODUCTION));
        assertRuleTestsPass(
                allAlertTests(rules, List.of(OWN_RELEASE, "other/release"), List.of(OWN_RELEASE)));
    }

    @Test
    void aReleaseWithoutTargetsReportsThatItHasNoCoordinator() throws Exception {
        JsonNode rules = rules(Helm.installed().getLast().render(PRODUCTION));
        Files.writeString(directory.resolve("rules.json"), rules.toString());
        assertRuleTestsPass(
                Files.writeString(
                        directory.resolve("tests.yaml"),
                        """
                        rule_files: [rules.json]
                        tests:
                          - interval: 1m
                            input_series: [{series: 'up{release="other/release",job="lynse-coordinator"}', values: 1x5}]
                            promql_expr_test:
                              - eval_time: 3m
                                expr: count by (alertname, release) (ALERTS{alertstate="firing"})
                                exp_samples: [{labels: '{alertname="LynseNoCoordinator", release="space/release"}', value: 1}]
                        """));
    }

    /** Without the chart's ServiceMonitors, the targets may have any release label or none. */
    @Test
    void theRulesAreNotFilteredForACustomScrapeConfiguration() throws IOException {
        Manifests chart =
                Helm.installed()
                        .getLast()
                        .render(PRODUCTION, "--set", "monitoring.serviceMonitor.enabled=false");
        assertThat(rules(chart)).isEqualTo(readYaml(MONITORING.resolve("alerts.yaml")));
    }

    @Test
    void serviceMonitorsSetTheLabel() throws IOException {
        assertThat(Helm.installed().getLast().render(PRODUCTION).ofKind("ServiceMonitor"))
                .hasSize(2)
                .allSatisfy(monitor ->
                        assertThat(monitor.at("/spec/endpoints/0/relabelings").valueStream())
                                .filteredOn(rule ->
                                        rule.path("targetLabel").asString().equals("release"))
                                .extracting(rule -> rule.path("replacement").asString())
                                .containsExactly(OWN_RELEASE));
    }

    @Test
    void composeSetsTheLabelOnAllTargets() throws IOException {
        assertThat(
                        readYaml(Repository.root().resolve("docker/prometheus.yml"))
                                .findParents("targets"))
                .extracting(targets -> targets.at("/labels/release").asString())
                .containsExactly("compose", "compose");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster.json", "coordinator.json", "logs.json", "shard.json"})
    void everyDashboardQuerySelectsOneRelease(String file) throws IOException {
        JsonNode dashboard =
                new ObjectMapper().readTree(Files.readString(MONITORING.resolve(file)));
        assertThat(dashboard.at("/templating/list").findValuesAsString("name")).contains("release");
        assertThat(dashboard.findValuesAsString("expr"))
                .isNotEmpty()
                .allSatisfy(query ->
                        assertThat(SELECTOR.matcher(query).results().map(MatchResult::group))
                                .as(query)
                                .isNotEmpty()
                                .allMatch(selector -> selector.contains("release=\"$release\"")));
    }

    /**
     * Writes the tests for all alerts, with each fault present in the {@code broken} releases.
     * Alerts are expected only for the {@code alerting} releases.
     */
    private Path allAlertTests(JsonNode rules, List<String> broken, List<String> alerting)
            throws IOException {
        Files.writeString(directory.resolve("rules.json"), rules.toString());
        var tests = (ObjectNode) readYaml(RULE_TESTS.resolve("alerts-test.yaml"));
        tests.putArray("rule_files").add("rules.json");
        tests.findValues("input_series")
                .forEach(series -> repeatPerRelease((ArrayNode) series, "series", broken));
        tests.findValues("exp_samples")
                .forEach(samples -> repeatPerRelease((ArrayNode) samples, "labels", alerting));
        return Files.writeString(directory.resolve("tests.json"), tests.toString());
    }

    private static void repeatPerRelease(ArrayNode items, String field, List<String> releases) {
        List<JsonNode> originals = items.valueStream().toList();
        items.removeAll();
        for (JsonNode item : originals) {
            for (String release : releases) {
                String labelled =
                        item.path(field).asString().replace("{", "{release=\"" + release + "\",");
                items.add(((ObjectNode) item).deepCopy().put(field, labelled));
            }
        }
    }

    private static void assertRuleTestsPass(Path tests) throws IOException, InterruptedException {
        var command =
                new ProcessBuilder(Programs.require("promtool"), "test", "rules", tests.toString());
        // The heap of promtool is small, so Go's default of 100 causes frequent collections.
        command.environment().put("GOGC", "1000");
        Process promtool = command.redirectErrorStream(true).start();
        String output =
                new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }

    private static JsonNode rules(Manifests chart) {
        return chart.ofKind("PrometheusRule").findFirst().orElseThrow().at("/spec");
    }

    private static JsonNode readYaml(Path file) throws IOException {
        return Manifests.parse(Files.readString(file)).all().getFirst();
    }
}
