package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that {@code auth.generateKeys} creates keys once, and that no render replaces them. */
class GeneratedKeysChartIT {

    private static final String GENERATE =
            "{auth: {generateKeys: true}, collector: {enabled: true}}";
    private static final String KEYS = "release-lynse-keys";
    private static final String COLLECTOR = "release-lynse-collector";

    @TempDir private Path directory;

    /** The objects of the mock cluster, by path. */
    private final Map<String, String> objects =
            new HashMap<>(
                    Map.of(
                            "/api/v1/namespaces/space/services",
                            "{\"apiVersion\": \"v1\", \"kind\": \"ServiceList\", \"items\": []}"));

    @Test
    void anInstallationGetsThreeDifferentKeys() throws IOException {
        for (Helm helm : Helm.installed()) {
            Manifests chart = render(helm, GENERATE);
            assertThat(keys(chart)).doesNotHaveDuplicates().allMatch(key -> key.length() == 48);
            assertThat(chart.secretEntry(COLLECTOR, "keys.txt"))
                    .isEqualTo("collector write " + keys(chart).getLast() + " streams=pods\n");
            assertThat(chart.pods()).allMatch(pod -> pod.findValuesAsString("name").contains(KEYS));
        }
    }

    @Test
    void anUpgradeKeepsTheKeys() throws IOException {
        install();
        for (Helm helm : Helm.installed()) {
            assertThat(keys(render(helm, GENERATE)))
                    .containsExactly("client", "shard", "collector");
        }
    }

    @Test
    void anExplicitKeyReplacesOnlyItsGeneratedKey() throws IOException {
        install();
        String values = "{auth: {generateKeys: true, clientKey: new}, collector: {enabled: true}}";
        assertThat(keys(render(helm(), values))).containsExactly("new", "shard", "collector");
    }

    @ParameterizedTest
    @CsvSource({KEYS + ", auth.clientKey", COLLECTOR + ", auth.collector.key"})
    void aLostSecretIsNotReplacedWhilePodsUseItsKey(String secret, String value)
            throws IOException {
        install();
        objects.remove("/api/v1/namespaces/space/secrets/" + secret);
        assertRejected(template(helm(), GENERATE), "Restore the Secret, or set " + value);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{}", "{auth: {clientKey: new}}", "{auth: {existingSecret: " + KEYS + "}}"})
    void anUpgradeCannotDeleteTheGeneratedKeys(String values) throws IOException {
        install();
        assertRejected(template(helm(), values), "would delete the generated keys");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{auth: {clientKey: a, shardKey: b}}", "{auth: {existingSecret: other}}"})
    void explicitKeysCanReplaceTheGeneratedKeys(String values) throws IOException {
        install();
        assertThat(template(helm(), values)).matches(Helm.Result::ok);
    }

    @ParameterizedTest
    @CsvSource({
        "auth.shardKey=b, auth.clientKey",
        "auth.clientKey=a, auth.shardKey",
        "'auth.existingSecret=keys,collector.enabled=true', auth.collector.key"
    })
    void aRenderWithoutAClusterGeneratesNoKey(String values, String missing) throws IOException {
        for (Helm helm : Helm.installed()) {
            assertRejected(
                    helm.template(
                            Helm.CHART.resolve("ci/defaults.yaml"),
                            "--set=auth.generateKeys=true," + values),
                    "set " + missing + " instead");
        }
    }

    /** Adds the objects of a running release with generated keys. */
    private void install() {
        String namespace = "/namespaces/space/";
        objects.put(
                "/api/v1" + namespace + "services/release-lynse",
                "{\"apiVersion\": \"v1\", \"kind\": \"Service\"}");
        objects.put(
                "/apis/apps/v1" + namespace + "daemonsets/" + COLLECTOR,
                "{\"apiVersion\": \"apps/v1\", \"kind\": \"DaemonSet\"}");
        objects.put(
                "/api/v1" + namespace + "secrets/" + KEYS,
                """
                {"apiVersion": "v1", "kind": "Secret",
                 "metadata": {"annotations": {"lynse.io/generated-keys": "true"}},
                 "data": {"client-key": "%s", "shard-key": "%s"}}
                """
                        .formatted(base64("client"), base64("shard")));
        objects.put(
                "/api/v1" + namespace + "secrets/" + COLLECTOR,
                "{\"apiVersion\": \"v1\", \"kind\": \"Secret\", \"data\": {\"key\": \"%s\"}}"
                        .formatted(base64("collector")));
    }

    private Manifests render(Helm helm, String values) throws IOException {
        Helm.Result result = template(helm, values);
        assertThat(result.ok()).as(result.text()).isTrue();
        return Manifests.parse(result.text());
    }

    private Helm.Result template(Helm helm, String values) throws IOException {
        Path file = Files.writeString(directory.resolve("values.yaml"), values);
        try (var apiServer = new MockApiServer(objects, directory)) {
            return helm.template(file, apiServer.helmArguments());
        }
    }

    private static List<String> keys(Manifests chart) {
        return List.of(
                chart.secretEntry(KEYS, "client-key"),
                chart.secretEntry(KEYS, "shard-key"),
                chart.secretEntry(COLLECTOR, "key"));
    }

    private static void assertRejected(Helm.Result result, String advice) {
        assertThat(result.ok()).isFalse();
        assertThat(result.text()).contains(advice);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Helm helm() {
        return Helm.installed().getLast();
    }
}
