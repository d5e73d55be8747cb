package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Checks the parts of the pod specs that decide whether, and where, Kubernetes runs the pods. */
class SchedulingChartIT {

    private static final String MACHINE = "kubernetes.io/hostname";
    private static final String ZONE = "topology.kubernetes.io/zone";
    private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "layout=shards, sg0-0 sg1-0 sg0-1",
        "shard.antiAffinity=hard, sg0-0 sg1-0 sg0-1",
        "'cluster.metadataOwners={sg0-1,sg1-0,sg1-1}', sg0-1 sg1-0 sg1-1",
        "'layout=equal-nodes,node.replicas=6', node-0 node-1 node-2"
    })
    void ownersPreferSeparateMachinesAndZones(String values, String owners) throws IOException {
        List<String> pods = Stream.of(owners.split(" ")).map("release-lynse-"::concat).toList();
        assertThat(render(values).ofKind("StatefulSet"))
                .isNotEmpty()
                .allSatisfy(set -> assertSpreads(set, pods));
    }

    @Test
    void aNewGroupChangesNoInstalledShardPod() throws IOException {
        Manifests installed = render("layout=shards");
        Manifests grown =
                upgrade(
                        "/api/v1/namespaces/space/configmaps/release-lynse-cluster",
                        installed.named("ConfigMap", "release-lynse-cluster"),
                        "groups[0].name=sg0,groups[0].replicas=1,groups[1].name=sg1,groups[1].replicas=1,"
                            + "groups[2].name=sg2,groups[2].replicas=1");
        assertThat(grown.workloads()).containsAll(installed.ofKind("StatefulSet").toList());
        assertThat(grown.workloads()).filteredOn(set -> !namedPods(set).isEmpty()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"layout=shards", "layout=equal-nodes"})
    void nodesReceiveTheNameOfTheirMachine(String layout) throws IOException {
        for (JsonNode set : render(layout).ofKind("StatefulSet").toList()) {
            assertThat(set.findPath("env"))
                    .filteredOn(variable -> variable.at("/name").asString().equals("LYNSE_MACHINE"))
                    .extracting(variable -> variable.at("/valueFrom/fieldRef/fieldPath").asString())
                    .containsExactly("spec.nodeName");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "layout=shards, 0",
        "coordinator.antiAffinity=hard, 1",
        "'coordinator.antiAffinity=hard,coordinator.replicas=1', 0",
        "coordinator.affinity.podAntiAffinity." + REQUIRED + "[0].topologyKey=rack, 1"
    })
    void coordinatorsRollWithoutASpareMachine(String values, String unavailable)
            throws IOException {
        assertThat(coordinators(render(values)).findValuesAsString("maxUnavailable"))
                .containsExactly(unavailable);
    }

    @ParameterizedTest
    @CsvSource({"1.30.0, ''", "1.31.0, pod-template-hash"})
    void hardAntiAffinityIgnoresOldCoordinatorsIfSupported(String version, String label)
            throws IOException {
        Manifests chart = render("coordinator.antiAffinity=hard", "--kube-version", version);
        assertThat(coordinators(chart).findPath(REQUIRED).at("/0/matchLabelKeys/0").asString())
                .isEqualTo(label);
    }

    @ParameterizedTest
    @ValueSource(strings = {"layout=shards", "layout=equal-nodes", "hooks=null"})
    void hooksDeclareTheResourcesThatAQuotaRequires(String values) throws IOException {
        assertThat(render(values).ofKind("Pod"))
                .isNotEmpty()
                .map(pod -> pod.findPath("resources"))
                .flatMap(resources -> List.of(resources.at("/requests"), resources.at("/limits")))
                .allMatch(amounts -> amounts.has("cpu") && amounts.has("memory"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.30.0", "1.31.0"})
    void installedCoordinatorsKeepTheirHardAntiAffinity(String version) throws IOException {
        String hard = "coordinator.antiAffinity=hard";
        JsonNode installed = coordinators(render(hard, "--kube-version", version));
        String path = "/apis/apps/v1/namespaces/space/deployments/release-lynse-coordinator";
        assertThat(coordinators(upgrade(path, installed, hard))).isEqualTo(installed);
    }

    @Test
    void hooksRunOnTheMachinesOfTheCoordinators() throws IOException {
        List<JsonNode> hooks =
                render(
                                "coordinator.tolerations[0].key=reserved,coordinator.nodeSelector.pool=front,"
                                    + "hooks.podAnnotations.mesh=none")
                        .ofKind("Pod")
                        .toList();
        assertThat(hooks).hasSize(2);
        for (JsonNode hook : hooks) {
            assertThat(hook.at("/spec/tolerations/0/key").asString()).isEqualTo("reserved");
            assertThat(hook.at("/spec/nodeSelector/pool").asString()).isEqualTo("front");
            assertThat(hook.at("/metadata/annotations/mesh").asString()).isEqualTo("none");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "shards, shard, StatefulSet",
        "shards, coordinator, Deployment",
        "equal-nodes, node, StatefulSet"
    })
    void anExtraVolumeCanBeTheObjectStore(String layout, String component, String kind)
            throws IOException {
        String values =
                String.join(
                        "," + component + ".",
                        "layout=" + layout,
                        "settings.LYNSE_STORAGE_OBJECT_STORE_DIR=/store",
                        "extraVolumes[0].name=store",
                        "extraVolumes[0].persistentVolumeClaim.claimName=shared",
                        "extraVolumeMounts[0].name=store",
                        "extraVolumeMounts[0].mountPath=/store");
        JsonNode pod = first(render(values), kind).at("/spec/template/spec");
        assertThat(pod.at("/volumes").findValuesAsString("claimName")).containsExactly("shared");
        assertThat(pod.at("/containers/0/volumeMounts").findValuesAsString("mountPath"))
                .contains("/store", "/data");
        assertThat(ChartIT.variables(pod.at("/containers/0")))
                .containsEntry("LYNSE_STORAGE_OBJECT_STORE_DIR", "/store");
    }

    @ParameterizedTest
    @ValueSource(strings = {"layout=shards", "layout=equal-nodes"})
    void openShiftAssignsTheUserAndGroups(String layout) throws IOException {
        for (JsonNode pod : render(layout + ",openShift=true").pods()) {
            assertThat(pod.at("/spec/securityContext").propertyNames())
                    .containsExactlyInAnyOrder(
                            "runAsNonRoot", "fsGroupChangePolicy", "seccompProfile");
        }
    }

    private static void assertSpreads(JsonNode set, List<String> owners) {
        assertThat(set.findValues("podAffinityTerm"))
                .filteredOn(term -> namedPods(term).equals(owners))
                .extracting(term -> term.at("/topologyKey").asString())
                .containsExactly(MACHINE, ZONE);
        JsonNode spread = set.findPath("topologySpreadConstraints");
        assertThat(namedPods(spread)).isEqualTo(owners);
        assertThat(spread.findValuesAsString("topologyKey")).containsExactly(MACHINE);
        // Two owners whose volumes are on one machine must stay schedulable.
        assertThat(spread.findValuesAsString("whenUnsatisfiable"))
                .containsExactly("ScheduleAnyway");
        assertThat(namedPods(set.findPath(REQUIRED))).isEmpty();
    }

    private static List<String> namedPods(JsonNode rule) {
        return rule.findPath("matchExpressions")
                .at("/0/values")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private static JsonNode coordinators(Manifests chart) {
        return first(chart, "Deployment");
    }

    private static JsonNode first(Manifests chart, String kind) {
        return chart.ofKind(kind).findFirst().orElseThrow();
    }

    private Manifests upgrade(String path, JsonNode installed, String values) throws IOException {
        try (var server = new MockApiServer(path, installed.toString(), directory)) {
            return render(values, server.helmArguments());
        }
    }

    private static Manifests render(String values, String... options) throws IOException {
        String[] arguments =
                Stream.concat(Stream.of("--set", values), Stream.of(options))
                        .toArray(String[]::new);
        return Helm.installed().getLast().render(Helm.CHART.resolve("ci/defaults.yaml"), arguments);
    }
}
