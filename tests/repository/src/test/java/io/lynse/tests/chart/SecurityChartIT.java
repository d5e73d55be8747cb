package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks the chart's {@code tls}, {@code auth} and {@code snapshots} values in both layouts. */
class SecurityChartIT {

    private static final Path DEFAULTS = Helm.CHART.resolve("ci/defaults.yaml");
    private static final String SERVICE_HOST = "release-lynse.space.svc.cluster.local";

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"shards", "equal-nodes"})
    void everyServiceReadsItsCertificateFromTheSecret(String layout) throws IOException {
        Manifests chart = secured(layout);
        assertThat(chart.workloads()).isNotEmpty();
        for (JsonNode workload : chart.workloads()) {
            JsonNode pod = workload.at("/spec/template/spec");
            assertThat(sourceOf(pod, "LYNSE_TLS_CERTIFICATE")).isEqualTo("certificate/tls.crt");
            assertThat(sourceOf(pod, "LYNSE_TLS_PRIVATE_KEY")).isEqualTo("certificate/tls.key");
            assertThat(sourceOf(pod, "LYNSE_TLS_AUTHORITY")).isEqualTo("certificate/ca.crt");
            assertThat(ChartIT.variables(pod.at("/containers/0")))
                    .containsEntry("LYNSE_TLS_REQUIRE_NODE_CERTIFICATES", "true");
            assertThat(pod.findValuesAsString("scheme")).containsExactly("HTTPS", "HTTPS", "HTTPS");
            assertThat(pod.findValues("subPath")).as("subPath prevents updates").isEmpty();
        }
        for (JsonNode manifest : chart.all()) {
            StrictKubernetes.check(manifest);
            assertThat(manifest.toString()).doesNotContain("http://");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shards", "equal-nodes"})
    void onlyPodsThatServeClientsGetTheKeysFile(String layout) throws IOException {
        for (JsonNode workload : secured(layout).workloads()) {
            JsonNode pod = workload.at("/spec/template/spec");
            if (isShard(pod)) {
                assertThat(pod.toString()).doesNotContain("named-keys", "LYNSE_API_KEYS_FILE");
            } else {
                assertThat(sourceOf(pod, "LYNSE_API_KEYS_FILE")).isEqualTo("named-keys/roles");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shards", "equal-nodes"})
    void everyScrapedPodAcceptsTheMonitorKeyThatPrometheusSends(String layout) throws IOException {
        String key = "monitor-key-0123456789";
        Path file = Files.writeString(directory.resolve("monitor.key"), key + "\n");
        Manifests chart =
                secured(
                        layout,
                        "--set=auth.keysFile.existingSecret=",
                        "--set-file=auth.monitor.key=" + file);

        String name = "release-lynse-monitor";
        JsonNode data = chart.named("Secret", name).path("data");
        assertThat(Base64.getDecoder().decode(data.path("key").asString()))
                .asString()
                .isEqualTo(key);
        assertThat(Base64.getDecoder().decode(data.path("keys.txt").asString()))
                .asString()
                .isEqualTo("prometheus monitor " + key + "\n");
        assertThat(scrapeCredentials(chart)).containsOnly(name + "/key");
        assertThat(chart.workloads().stream().map(workload -> workload.at("/spec/template/spec")))
                .extracting(pod -> sourceOf(pod, "LYNSE_API_KEYS_FILE"))
                .containsOnly(name + "/keys.txt");
        assertThat(chart.ofKind("Pod")).noneMatch(hook -> hook.toString().contains("lynse-keys"));
        chart.all().forEach(StrictKubernetes::check);
    }

    @Test
    void theClientsKeysFileReplacesTheMonitorFileExceptOnShardNodes() throws IOException {
        Manifests chart = secured("shards", "--set=auth.monitor.existingSecret=scraper");

        assertThat(chart.ofKind("Secret")).isEmpty();
        assertThat(scrapeCredentials(chart)).containsExactly("scraper/key", "scraper/key");
        for (JsonNode workload : chart.workloads()) {
            JsonNode pod = workload.at("/spec/template/spec");
            assertThat(sourceOf(pod, "LYNSE_API_KEYS_FILE"))
                    .isEqualTo(isShard(pod) ? "scraper/keys.txt" : "named-keys/roles");
        }
    }

    @ParameterizedTest
    @CsvSource({"shards, coordinator", "equal-nodes, node"})
    void onlyPodsThatServeClientsAcceptTokens(String layout, String service) throws IOException {
        Manifests chart =
                secured(
                        layout,
                        "--set=auth.oidc.issuer=https://login.example,auth.oidc.audience=lynse",
                        "--set=auth.oidc.groupsClaim=roles,auth.oidc.consoleClientId=console",
                        "--set=auth.oidc.consoleScopes=openid,endpointCa.existingSecret=trust",
                        "--set=qdrant.enabled=true,qdrant.jwtRbac=true",
                        "--set=" + service + ".settings.LYNSE_AUDIT_LEVEL=all");
        Map<String, String> expected =
                Map.of(
                        "LYNSE_OIDC_ISSUER", "https://login.example",
                        "LYNSE_OIDC_AUDIENCE", "lynse",
                        "LYNSE_OIDC_GROUPS_CLAIM", "roles",
                        "LYNSE_OIDC_CONSOLE_CLIENT_ID", "console",
                        "LYNSE_OIDC_CONSOLE_SCOPES", "openid",
                        "LYNSE_OIDC_CA_BUNDLE", "/etc/lynse-endpoint-ca/ca.crt",
                        "LYNSE_QDRANT_JWT_RBAC", "true",
                        "LYNSE_AUDIT_LEVEL", "all");

        assertThat(ProductSettings.ofCoordinators()).containsAll(expected.keySet());
        for (JsonNode workload : chart.workloads()) {
            JsonNode pod = workload.at("/spec/template/spec");
            Map<String, String> variables = ChartIT.variables(pod.at("/containers/0"));
            if (isShard(pod)) assertThat(variables.keySet()).noneMatch(expected::containsKey);
            else assertThat(variables).containsAllEntriesOf(expected);
        }
        chart.all().forEach(StrictKubernetes::check);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shards", "equal-nodes"})
    void onlyPodsThatServeClientsShareTheSnapshotVolume(String layout) throws IOException {
        for (JsonNode workload : secured(layout).workloads()) {
            JsonNode pod = workload.at("/spec/template/spec");
            String root = ChartIT.variables(pod.at("/containers/0")).get("LYNSE_SNAPSHOT_ROOT");
            if (isShard(pod)) {
                assertThat(pod.toString()).doesNotContain("shared-files", "LYNSE_SNAPSHOT_ROOT");
            } else {
                JsonNode mount = find(pod.at("/containers/0/volumeMounts"), "mountPath", root);
                JsonNode volume = find(pod.at("/volumes"), "name", mount.at("/name").asString());
                assertThat(volume.at("/persistentVolumeClaim/claimName").asString())
                        .isEqualTo("shared-files");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shards", "equal-nodes"})
    void hooksAndPrometheusVerifyTheServiceName(String layout) throws IOException {
        Manifests chart = secured(layout);
        assertThat(chart.ofKind("Pod").toList())
                .isNotEmpty()
                .allSatisfy(pod -> {
                    assertThat(ChartIT.variables(pod.at("/spec/containers/0")))
                            .containsEntry("URL", "https://" + SERVICE_HOST + ":7637");
                    assertThat(pod.at("/spec/volumes").findValuesAsString("key"))
                            .containsExactly("ca.crt");
                    assertThat(pod.at("/spec/containers/0/command/2").asString())
                            .contains("--ca-certificate /etc/lynse-tls/ca.crt");
                });
        List<JsonNode> monitors = chart.ofKind("ServiceMonitor").toList();
        assertThat(monitors).isNotEmpty();
        for (JsonNode monitor : monitors) {
            JsonNode endpoint = monitor.at("/spec/endpoints/0");
            assertThat(endpoint.at("/scheme").asString()).isEqualTo("https");
            assertThat(endpoint.at("/tlsConfig/serverName").asString()).isEqualTo(SERVICE_HOST);
            assertThat(endpoint.at("/tlsConfig/ca/secret/name").asString())
                    .isEqualTo("certificate");
        }
    }

    @ParameterizedTest
    @CsvSource({"shards, existingConfigMap, configMap", "equal-nodes, existingSecret, secret"})
    void aCaBundleReplacesTheCaOfTheSecretEverywhere(String layout, String value, String kind)
            throws IOException {
        Manifests chart =
                helm().render(
                                DEFAULTS,
                                "--set",
                                "layout=" + layout + ",monitoring.serviceMonitor.enabled=true",
                                "--set",
                                "tls.existingSecret=certificate,tls.caBundle.entry=all.pem,tls.caBundle."
                                        + value
                                        + "=trust");
        String bundle =
                "{'" + kind + "':{'name':'trust','items':[{'key':'all.pem','path':'ca.crt'}]}}";
        assertThat(chart.workloads()).isNotEmpty();
        for (JsonNode workload : chart.workloads()) {
            JsonNode sources =
                    find(workload.at("/spec/template/spec/volumes"), "name", "tls")
                            .at("/projected/sources");
            assertThat(sources.at("/0/secret/name").asString()).isEqualTo("certificate");
            assertThat(sources.get(0).findValuesAsString("path"))
                    .containsExactly("tls.crt", "tls.key");
            assertThat(sources.get(1)).hasToString(bundle.replace('\'', '"'));
        }
        assertThat(
                        chart.ofKind("Pod")
                                .map(pod -> pod.at("/spec/volumes/0/projected/sources").toString()))
                .containsOnly("[" + bundle.replace('\'', '"') + "]");
        assertThat(
                        chart.ofKind("ServiceMonitor")
                                .map(monitor ->
                                        monitor.at("/spec/endpoints/0/tlsConfig/ca/" + kind)
                                                .toString()))
                .containsOnly("{\"name\":\"trust\",\"key\":\"all.pem\"}");
        chart.all().forEach(StrictKubernetes::check);
    }

    @ParameterizedTest
    @CsvSource({"10.1.2.3, 10-1-2-3", "fd00::7, fd00--7"})
    void aCoordinatorAdvertisesItsPodDnsName(String ip, String label) throws Exception {
        JsonNode deployment = secured("shards").named("Deployment", "release-lynse-coordinator");
        assertThat(
                        ContainerScript.run(
                                deployment.at("/spec/template/spec/containers/0"),
                                Map.of("POD_IP", ip, "LYNSE_PORT", "7637"),
                                Map.of("java", "echo \"$LYNSE_COORDINATOR_URI\""),
                                directory))
                .containsExactly("https://" + label + ".space.pod.cluster.local:7637");
    }

    @ParameterizedTest
    @CsvSource({
        "tls.requireNodeCertificates=true, Set tls.existingSecret",
        "tls.caBundle.existingConfigMap=a, Set tls.existingSecret",
        "'tls.existingSecret=a,tls.caBundle.existingConfigMap=b,tls.caBundle.existingSecret=c',"
                + " Remove one",
        "auth.keysFile.existingSecret=keys, Set auth.clientKey",
        "'auth.monitor.existingSecret=a,auth.clientKey=key', auth.monitor needs a shard key",
        "auth.monitor.key=short, monitor",
        "auth.oidc.issuer=https://login.example, auth.oidc.audience",
        "'auth.oidc.issuer=https://login.example,auth.oidc.audience=a', Set auth.keysFile",
        "'qdrant.jwtRbac=true,qdrant.enabled=true', auth.clientKey",
        "'auth.keysFile.existingSecret=keys,auth.clientKey=key', Set auth.shardKey"
    })
    void incompleteValuesAreRejected(String values, String advice) throws IOException {
        Helm.Result result = helm().template(DEFAULTS, "--set", values);
        assertThat(result.ok()).isFalse();
        assertThat(result.text()).contains(advice);
    }

    @ParameterizedTest(name = "annotations {0}, Secret {1}")
    @CsvSource({
        "'', certificate, false",
        "'\"lynse.io/tls\": \"true\"', '', false",
        "'\"lynse.io/tls\": \"true\"', renamed, true"
    })
    void anUpgradeCannotEnableOrDisableTls(String annotations, String secret, boolean accepted)
            throws IOException {
        Path values =
                Files.writeString(
                        directory.resolve("values.yaml"),
                        "tls: {existingSecret: '%s'}".formatted(secret));
        String service =
                """
                {"apiVersion": "v1", "kind": "Service", "metadata": {"annotations": {%s}}}
                """
                        .formatted(annotations);
        try (var apiServer =
                new MockApiServer(
                        "/api/v1/namespaces/space/services/release-lynse-shards",
                        service,
                        directory)) {
            Helm.Result result = helm().template(values, apiServer.helmArguments());
            assertThat(result.ok()).as(result.text()).isEqualTo(accepted);
            if (!accepted) assertThat(result.text()).contains("TLS, and that cannot change");
        }
    }

    /** With {@code --reuse-values}, values that the installed chart did not have get no default. */
    @Test
    void optionalValuesMayBeAbsent() throws IOException {
        assertThat(
                        helm().render(
                                        DEFAULTS,
                                        "--set",
                                        "tls=null,auth.keysFile=null,snapshots=null,endpointCa=null",
                                        "--set",
                                        "auth.monitor=null,auth.oidc=null,networkPolicy.oidc=null",
                                        "--set",
                                        "auth.generateKeys=null,auth.collector=null,collector=null,imageRegistry=null"))
                .isEqualTo(helm().render(DEFAULTS));
    }

    @ParameterizedTest
    @CsvSource({"shards, existingConfigMap, configMap", "equal-nodes, existingSecret, secret"})
    void everyServiceMountsTheEndpointCa(String layout, String value, String kind)
            throws IOException {
        Manifests chart =
                helm().render(
                                DEFAULTS,
                                "--set",
                                "layout=" + layout + ",endpointCa." + value + "=trust");
        assertThat(chart.workloads()).isNotEmpty();
        for (JsonNode workload : chart.workloads()) {
            JsonNode pod = workload.at("/spec/template/spec");
            JsonNode source =
                    find(pod.at("/volumes"), "name", "endpoint-ca")
                            .at("/projected/sources/0/" + kind);
            JsonNode mount = find(pod.at("/containers/0/volumeMounts"), "name", "endpoint-ca");
            String file =
                    mount.at("/mountPath").asString() + "/" + source.at("/items/0/path").asString();
            assertThat(source.at("/name").asString()).isEqualTo("trust");
            assertThat(ChartIT.variables(pod.at("/containers/0")))
                    .containsEntry("LYNSE_STORAGE_S3_CA_BUNDLE", file)
                    .containsEntry("LYNSE_EMBEDDINGS_CA_BUNDLE", file);
        }
        assertThat(chart.ofKind("Pod")).noneMatch(hook -> hook.toString().contains("endpoint-ca"));
    }

    /** Returns SECRET/ENTRY for the file that an environment variable names. */
    private static String sourceOf(JsonNode pod, String variable) {
        Path file = Path.of(ChartIT.variables(pod.at("/containers/0")).getOrDefault(variable, ""));
        JsonNode mount = find(pod.at("/containers/0/volumeMounts"), "mountPath", file.getParent());
        JsonNode secret =
                find(pod.at("/volumes"), "name", mount.at("/name").asString()).at("/secret");
        JsonNode item = find(secret.at("/items"), "path", file.getFileName());
        return secret.at("/secretName").asString() + "/" + item.at("/key").asString();
    }

    private static boolean isShard(JsonNode pod) {
        return pod.at("/containers/0/name").asString().equals("shard");
    }

    /** Returns SECRET/ENTRY for the key of each ServiceMonitor. */
    private static List<String> scrapeCredentials(Manifests chart) {
        return chart.ofKind("ServiceMonitor")
                .map(monitor -> monitor.at("/spec/endpoints/0/authorization/credentials"))
                .map(source -> source.path("name").asString() + "/" + source.path("key").asString())
                .toList();
    }

    private static JsonNode find(JsonNode array, String field, @Nullable Object value) {
        return array.valueStream()
                .filter(element -> element.path(field).asString().equals(String.valueOf(value)))
                .findFirst()
                .orElseThrow(
                        () -> new AssertionError("no " + field + " " + value + " in " + array));
    }

    private static Manifests secured(String layout, String... moreOptions) throws IOException {
        Stream<String> options =
                Stream.of(
                        "--set",
                        "layout=" + layout + ",monitoring.serviceMonitor.enabled=true",
                        "--set",
                        "tls.existingSecret=certificate,tls.requireNodeCertificates=true",
                        "--set",
                        "auth.existingSecret=keys,auth.keysFile.existingSecret=named-keys",
                        "--set",
                        "auth.keysFile.entry=roles,snapshots.existingClaim=shared-files");
        return helm().render(
                        DEFAULTS,
                        Stream.concat(options, Stream.of(moreOptions)).toArray(String[]::new));
    }

    private static Helm helm() {
        return Helm.installed().getLast();
    }
}
