package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Checks the objects of the OpenTelemetry Collector. {@code docker/check_pod_logs.py} runs the
 * Collector itself.
 */
class CollectorChartIT {

    private static final Path DEFAULTS = Helm.CHART.resolve("ci/defaults.yaml");
    private static final String NAME = "release-lynse-collector";
    private static final String KEY = "collector-key-0123456789";
    private static final String KEYS = "auth.existingSecret=keys,auth.collector.key=" + KEY;

    @ParameterizedTest
    @ValueSource(strings = {"shards", "equal-nodes"})
    void theCollectorCanOnlyWriteItsStreamAndReadPods(String layout) throws IOException {
        Manifests chart = render(KEYS + ",tls.existingSecret=certificate,layout=" + layout);

        chart.all().forEach(StrictKubernetes::check);
        assertThat(chart.secretEntry(NAME, "keys.txt"))
                .isEqualTo("collector write " + KEY + " streams=pods\n");
        assertThat(configuration(chart).at("/exporters/otlp_http/headers/x-index").asString())
                .isEqualTo("pods");
        assertThat(pod(chart).findValues("secretKeyRef"))
                .extracting(reference -> reference.path("name").asString())
                .containsExactly(NAME);
        assertThat(pod(chart).at("/spec/volumes").findValuesAsString("key"))
                .containsExactly("ca.crt");
        assertThat(chart.named("ClusterRole", "space:" + NAME).path("rules"))
                .hasToString(
                        "[{'apiGroups':[''],'resources':['pods'],'verbs':['get','list','watch']}]"
                                .replace('\'', '"'));
        for (JsonNode workload : chart.workloads()) {
            boolean isShard = workload.findValuesAsString("name").contains("shard");
            assertThat(workload.findValuesAsString("secretName").contains(NAME))
                    .as("%s accepts the key", Manifests.name(workload))
                    .isEqualTo(!isShard);
        }
    }

    @Test
    void theCollectorSkipsItsOwnLogs() throws IOException {
        Manifests chart = render(KEYS);
        String container = pod(chart).at("/spec/containers/0/name").asString();
        assertThat(configuration(chart).at("/receivers/file_log/exclude/0").asString())
                .isEqualTo("/var/log/pods/*/" + container + "/*.log");
    }

    @Test
    void theKeysFileAlsoHasTheKeyOfPrometheus() throws IOException {
        assertThat(
                        render(KEYS + ",auth.monitor.key=monitor-key-0123456789")
                                .secretEntry(NAME, "keys.txt"))
                .contains(KEY)
                .endsWith("\nprometheus monitor monitor-key-0123456789\n");
    }

    @Test
    void aClusterWithoutKeysGetsNoKeysFile() throws IOException {
        Manifests chart = render("layout=shards");
        assertThat(chart.ofKind("Secret")).isEmpty();
        assertThat(pod(chart).findValues("secretKeyRef")).isEmpty();
    }

    @Test
    void ownSettingsOverrideTheChartsAndRestartTheCollector() throws IOException {
        Manifests chart = render(KEYS + ",collector.config.receivers.file_log.start_at=end");
        assertThat(pod(chart).at("/spec/containers/0/args"))
                .extracting(JsonNode::asString)
                .containsExactly(
                        "--config=/etc/collector/config.yaml",
                        "--config=/etc/collector/overrides.yaml");
        assertThat(chart.named("ConfigMap", NAME).at("/data/overrides.yaml").asString())
                .contains("start_at: end");
        assertThat(pod(chart).path("metadata")).isNotEqualTo(pod(render(KEYS)).path("metadata"));
    }

    @ParameterizedTest
    @CsvSource({
        "auth.clientKey=key, Set auth.collector.key",
        "auth.collector.key=" + KEY + ", auth.collector needs a client key",
        "'auth.existingSecret=keys,auth.collector.existingSecret=a', Set auth.keysFile",
        "'" + KEYS + ",auth.monitor.existingSecret=a', Set auth.keysFile",
        "'auth.generateKeys=true,auth.keysFile.existingSecret=a', set auth.collector.key to"
    })
    void aKeyThatTheServerWouldNotKnowIsRejected(String values, String advice) throws IOException {
        Helm.Result result = helm().template(DEFAULTS, "--set=collector.enabled=true," + values);
        assertThat(result.ok()).isFalse();
        assertThat(result.text()).contains(advice);
    }

    private static JsonNode pod(Manifests chart) {
        return chart.named("DaemonSet", NAME).at("/spec/template");
    }

    private static JsonNode configuration(Manifests chart) {
        String text = chart.named("ConfigMap", NAME).at("/data/config.yaml").asString();
        return Manifests.parse(text).all().getFirst();
    }

    private static Manifests render(String values) throws IOException {
        return helm().render(DEFAULTS, "--set=collector.enabled=true," + values);
    }

    private static Helm helm() {
        return Helm.installed().getLast();
    }
}
