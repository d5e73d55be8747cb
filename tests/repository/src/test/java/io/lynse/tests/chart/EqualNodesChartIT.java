package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.config.settings.ClusterBlock;
import io.lynse.config.yaml.NodeConfig;
import io.lynse.model.cluster.HostRole;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Checks what is specific to {@code layout: equal-nodes}. {@link ChartIT} checks the rest. */
class EqualNodesChartIT {

    static final Path VALUES = Helm.CHART.resolve("ci/equal-nodes.yaml");

    private static final String DOMAIN = ".release-lynse-nodes.space.svc.cluster.local:9400";

    @TempDir private Path directory;

    @Test
    void oneStatefulSetStartsAllPodsAtOnce() throws IOException {
        Manifests chart = render();
        assertThat(chart.workloads()).containsExactly(statefulSet(chart));
        assertThat(statefulSet(chart).at("/spec/replicas").asInt()).isEqualTo(5);
        assertThat(statefulSet(chart).at("/spec/podManagementPolicy").asString())
                .isEqualTo("Parallel");
        assertThat(chart.pods())
                .extracting(pod -> pod.at("/spec/containers/0/image").asString())
                .as("the nodes and the test pod")
                .hasSize(2)
                .allMatch(image -> image.startsWith("lynse-node:"));
    }

    @Test
    void aPodThatIsNotASeedAdvertisesItsStableName() throws IOException {
        Map<String, String> environment = ChartIT.variables(container(render()));
        // As the kubelet does.
        environment.put("LYNSE_CLUSTER_NODE_ID", "release-lynse-node-4");
        environment.replaceAll(
                (_, value) -> value.replace("$(LYNSE_CLUSTER_NODE_ID)", "release-lynse-node-4"));
        assertThat(NodeConfig.read(null, List.of(), environment, directory).cluster())
                .isEqualTo(
                        new ClusterBlock(
                                "release-lynse-node-4",
                                EnumSet.allOf(HostRole.class),
                                List.of(
                                        "release-lynse-node-0" + DOMAIN,
                                        "release-lynse-node-1" + DOMAIN,
                                        "release-lynse-node-2" + DOMAIN),
                                9400,
                                "release-lynse-node-4" + DOMAIN,
                                "",
                                6,
                                3));
    }

    @Test
    void scalingChangesNeitherTheSeedsNorAnyPod() throws IOException {
        JsonNode scaled = statefulSet(render("--set", "node.replicas=8"));
        assertThat(scaled.at("/spec/replicas").asInt()).isEqualTo(8);
        assertThat(scaled.at("/spec/template"))
                .isEqualTo(statefulSet(render()).at("/spec/template"));
    }

    @Test
    void nodesGetBothKeysAndTheirSettings() throws IOException {
        JsonNode container = container(render());
        assertThat(
                        container
                                .at("/env")
                                .valueStream()
                                .collect(
                                        Collectors.toMap(
                                                variable -> variable.at("/name").asString(),
                                                variable ->
                                                        variable.at("/valueFrom/secretKeyRef/key")
                                                                .asString())))
                .containsEntry("LYNSE_API_KEY", "client-key")
                .containsEntry("LYNSE_SHARD_API_KEY", "shard-key");
        assertThat(ChartIT.variables(container))
                .containsEntry("LYNSE_LOG_LEVEL", "warn")
                .containsEntry("LYNSE_CATCH_UP_MB_PER_SEC", "50");
    }

    @Test
    void prometheusScrapesEachPodOnceWithTheClientKey() throws IOException {
        Manifests chart = render();
        JsonNode monitor = chart.named("ServiceMonitor", "release-lynse-node");
        assertThat(chart.ofKind("ServiceMonitor")).hasSize(1);
        assertThat(chart.ofKind("Service"))
                .filteredOn(service ->
                        Manifests.matches(monitor.at("/spec/selector/matchLabels"), service))
                .extracting(Manifests::name)
                .containsExactly("release-lynse-nodes");
        assertThat(monitor.at("/spec/endpoints/0/authorization/credentials/key").asString())
                .isEqualTo("client-key");
    }

    /**
     * The fake node is degraded for two requests. A grace period of 45 s leaves no time to wait.
     */
    @ParameterizedTest(name = "grace period {0} s")
    @CsvSource({"180, 3", "45, 0"})
    void aTerminatingPodWaitsWhileTheClusterIsDegraded(int graceSeconds, int expectedRequests)
            throws Exception {
        JsonNode hook =
                container(render("--set", "node.terminationGracePeriodSeconds=" + graceSeconds))
                        .at("/lifecycle/preStop/exec");
        Path requests = Files.createFile(directory.resolve("requests"));
        String wget =
                """
                echo "$4" >>"$REQUESTS"
                [ "$(wc -l <"$REQUESTS")" -le 2 ] && echo '{"degraded":true}' || echo '{"degraded":false}'
                """;
        ContainerScript.run(
                hook,
                Map.of("LYNSE_PORT", "3100", "REQUESTS", requests.toString()),
                Map.of("wget", wget, "sleep", ""),
                directory);
        assertThat(Files.readAllLines(requests))
                .hasSize(expectedRequests)
                .allMatch("http://127.0.0.1:3100/health"::equals);
    }

    @ParameterizedTest(name = "{0}, and Service {1} of {2}")
    @CsvSource({
        "shards, release-lynse-nodes, release, false",
        "equal-nodes, release-lynse-shards, release, false",
        "equal-nodes, release-lynse-nodes, release, true",
        "shards, release-lynse-nodes, another-release, true"
    })
    void anUpgradeCannotChangeTheLayout(
            String layout, String service, String owner, boolean accepted) throws IOException {
        Path values = Files.writeString(directory.resolve("values.yaml"), "layout: " + layout);
        String object =
                """
                {"apiVersion": "v1", "kind": "Service", "metadata": {"labels": {"app.kubernetes.io/instance": "%s"}}}
                """
                        .formatted(owner);
        try (var apiServer =
                new MockApiServer(
                        "/api/v1/namespaces/space/services/" + service, object, directory)) {
            Helm.Result result =
                    Helm.installed().getLast().template(values, apiServer.helmArguments());
            assertThat(result.ok()).as(result.text()).isEqualTo(accepted);
            if (!accepted) assertThat(result.text()).contains("cannot change its layout");
        }
    }

    /** With {@code --reuse-values}, values that the installed chart did not have get no default. */
    @Test
    void theShardLayoutNeedsNoValuesOfEqualNodes() throws IOException {
        Helm helm = Helm.installed().getLast();
        Path defaults = Helm.CHART.resolve("ci/defaults.yaml");
        assertThat(helm.render(defaults, "--set", "layout=null,node=null,networkPolicy.node=null"))
                .isEqualTo(helm.render(defaults));
    }

    private static Manifests render(String... extraArguments) throws IOException {
        return Helm.installed().getLast().render(VALUES, extraArguments);
    }

    private static JsonNode statefulSet(Manifests chart) {
        return chart.named("StatefulSet", "release-lynse-node");
    }

    private static JsonNode container(Manifests chart) {
        return statefulSet(chart).at("/spec/template/spec/containers/0");
    }
}
