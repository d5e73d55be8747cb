package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.config.settings.HttpApiSettings;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.unit.DataSize;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Renders the chart with each example values file and each supported Helm version. Needs no
 * Kubernetes cluster.
 */
class ChartIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Variables that the chart sets itself or from a Secret, or that have no use in a pod. */
    private static final Set<String> SET_BY_CHART =
            Set.of(
                    "LYNSE_ROLE",
                    "LYNSE_HOST",
                    "LYNSE_PORT",
                    "PORT",
                    "LYNSE_DATA_DIR",
                    "LYNSE_MACHINE",
                    "LYNSE_QDRANT_HTTP_PORT",
                    "LYNSE_QDRANT_GRPC_PORT",
                    "LYNSE_QDRANT_DATABASE",
                    "LYNSE_QDRANT_CORS_ORIGINS",
                    "LYNSE_SYSLOG_UDP",
                    "LYNSE_SYSLOG_TCP",
                    "LYNSE_SYSLOG_TLS_LISTEN",
                    "LYNSE_INGEST_OTLP_GRPC_LISTEN",
                    "LYNSE_ALERTS_ALERTMANAGER_URL",
                    "LYNSE_ALERTS_WEBHOOK_URL",
                    "LYNSE_ALERTS_WEBHOOK_TOKEN",
                    "LYNSE_ALERTS_ALERTMANAGER_TOKEN",
                    "LYNSE_EMBEDDINGS_URL",
                    "LYNSE_EMBEDDINGS_API_KEY",
                    "LYNSE_ROOT",
                    "LYNSE_API_KEY",
                    "LYNSE_SERVER_WORKERS",
                    "LYNSE_ACCEPTED_API_KEYS",
                    "LYNSE_API_KEYS_FILE",
                    "LYNSE_ACCEPTED_SHARD_API_KEYS",
                    "LYNSE_DISABLE_INTERNAL_RPC",
                    "LYNSE_CLUSTER_CONFIG",
                    "LYNSE_CLUSTER_STATE",
                    "LYNSE_SHARD_API_KEY",
                    "LYNSE_COORDINATOR_URI",
                    "LYNSE_COORDINATOR_ID",
                    "LYNSE_EMBEDDINGS_CA_BUNDLE",
                    "LYNSE_STORAGE_S3_CA_BUNDLE",
                    "LYNSE_STORAGE_S3_BUCKET",
                    "LYNSE_STORAGE_S3_REGION",
                    "LYNSE_STORAGE_S3_PREFIX",
                    "LYNSE_STORAGE_S3_ENDPOINT",
                    "LYNSE_STORAGE_S3_FORCE_PATH_STYLE",
                    "LYNSE_TLS_CERTIFICATE",
                    "LYNSE_TLS_PRIVATE_KEY",
                    "LYNSE_TLS_REQUIRE_NODE_CERTIFICATES",
                    "LYNSE_TLS_AUTHORITY");

    @TempDir private Path directory;

    static Stream<Arguments> renderings() {
        return Helm.installed().stream()
                .flatMap(helm ->
                        Helm.valuesFiles().stream().map(values -> Arguments.of(helm, values)));
    }

    static Stream<Path> values() {
        return Helm.valuesFiles().stream();
    }

    /** {@link EqualNodesChartIT} has the corresponding tests for the other layout. */
    static Stream<Path> shardLayoutValues() {
        return values().filter(values -> !values.toString().endsWith("equal-nodes.yaml"));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("renderings")
    void lintFindsNothing(Helm helm, Path values) throws IOException {
        assertThat(helm.lint(values)).matches(Helm.Result::ok);
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("renderings")
    void everyManifestMatchesKubernetesSchema(Helm helm, Path values) throws IOException {
        for (JsonNode manifest : helm.render(values).all()) {
            assertThatCode(() -> StrictKubernetes.check(manifest))
                    .as("%s %s", manifest.at("/kind"), Manifests.name(manifest))
                    .doesNotThrowAnyException();
            assertThat(manifest.at("/metadata/namespace").asString())
                    .as(Manifests.name(manifest))
                    .isEqualTo("space");
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("values")
    void everyHelmRendersTheSame(Path values) throws IOException {
        var renderings = new HashSet<Set<JsonNode>>();
        for (Helm helm : Helm.installed()) renderings.add(new HashSet<>(helm.render(values).all()));
        assertThat(renderings).hasSize(1);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("values")
    void selectorsFindTheirPods(Path values) throws IOException {
        Manifests chart = render(values);
        for (JsonNode workload : chart.workloads()) {
            assertThat(
                            Manifests.matches(
                                    workload.at("/spec/selector/matchLabels"),
                                    workload.at("/spec/template")))
                    .as(Manifests.name(workload))
                    .isTrue();
            assertThat(chart.selected(workload.at("/spec/selector/matchLabels")))
                    .as("only the pods of %s are selected", Manifests.name(workload))
                    .hasSize(1);
            for (JsonNode selector : workload.findValues("labelSelector")) {
                assertThat(
                                Manifests.matches(
                                        selector.at("/matchLabels"), workload.at("/spec/template")))
                        .as("anti-affinity selector of %s", Manifests.name(workload))
                        .isTrue();
            }
        }
        Stream.of("PodDisruptionBudget", "NetworkPolicy")
                .flatMap(chart::ofKind)
                .forEach(object ->
                        assertThat(
                                        chart.selected(
                                                object.at(
                                                        object.at("/kind")
                                                                        .asString()
                                                                        .equals("NetworkPolicy")
                                                                ? "/spec/podSelector/matchLabels"
                                                                : "/spec/selector/matchLabels")))
                                .as(Manifests.name(object))
                                .isNotEmpty());
        for (JsonNode pod : chart.pods()) {
            assertThat(
                            chart.ofKind("PodDisruptionBudget")
                                    .filter(budget ->
                                            Manifests.matches(
                                                    budget.at("/spec/selector/matchLabels"), pod))
                                    .count())
                    .as("disruption budgets per pod: a pod with two can never be evicted")
                    .isLessThan(2);
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("values")
    void servicesReachPortsOfTheirPods(Path values) throws IOException {
        Manifests chart = render(values);
        assertThat(chart.ofKind("Service"))
                .hasSize(2)
                .allSatisfy(service -> {
                    List<JsonNode> pods = chart.selected(service.at("/spec/selector"));
                    assertThat(pods).as(Manifests.name(service)).isNotEmpty();
                    service.at("/spec/ports")
                            .forEach(port ->
                                    assertThat(pods)
                                            .allSatisfy(pod ->
                                                    assertThat(
                                                                    port(
                                                                            pod,
                                                                            port.at("/targetPort")
                                                                                    .asString()))
                                                            .isPositive()));
                });
        chart.ofKind("Ingress")
                .forEach(ingress ->
                        ingress.findValues("service")
                                .forEach(backend ->
                                        assertThat(
                                                        chart.named(
                                                                        "Service",
                                                                        backend.at("/name")
                                                                                .asString())
                                                                .at("/spec/ports")
                                                                .findValuesAsString("name"))
                                                .contains(backend.at("/port/name").asString())));
        chart.ofKind("ServiceMonitor")
                .forEach(monitor ->
                        assertThat(
                                        chart.ofKind("Service")
                                                .filter(service ->
                                                        Manifests.matches(
                                                                monitor.at(
                                                                        "/spec/selector/matchLabels"),
                                                                service))
                                                .flatMap(service ->
                                                        service
                                                                .at("/spec/ports")
                                                                .findValuesAsString("name")
                                                                .stream()))
                                .as(Manifests.name(monitor))
                                .containsAll(
                                        monitor.at("/spec/endpoints").findValuesAsString("port")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("values")
    void everyResourceThatPodsReferenceExists(Path values) throws IOException {
        Manifests chart = render(values);
        for (JsonNode pod : chart.pods()) {
            String account = pod.at("/spec/serviceAccountName").asString();
            if (!account.equals("default")) chart.named("ServiceAccount", account);
            pod.findValues("configMap")
                    .forEach(map -> chart.named("ConfigMap", map.at("/name").asString()));
            for (JsonNode reference : pod.findValues("secretKeyRef")) {
                String name = reference.at("/name").asString();
                // Additional accepted keys are set only during a key rotation, as in the production
                // values.
                boolean isOptional = reference.at("/optional").asBoolean();
                if (name.equals("keys-from-a-vault")) {
                    assertThat(reference.at("/key").asString())
                            .isIn(
                                    isOptional
                                            ? List.of("accepted-client-keys", "accepted-shard-keys")
                                            : List.of("clients", "shards"));
                } else {
                    String key =
                            chart.named("Secret", name)
                                    .at("/data")
                                    .path(reference.at("/key").asString())
                                    .asString();
                    assertThat(!key.isEmpty())
                            .isEqualTo(!isOptional || values.endsWith("production.yaml"));
                }
            }
        }
        for (JsonNode workload : chart.workloads()) {
            var volumes =
                    new TreeSet<>(
                            workload.at("/spec/template/spec/volumes").findValuesAsString("name"));
            workload.at("/spec/volumeClaimTemplates")
                    .forEach(claim -> volumes.add(Manifests.name(claim)));
            Manifests.containers(workload.at("/spec/template"))
                    .forEach(container -> {
                        assertThat(volumes)
                                .containsAll(
                                        container.at("/volumeMounts").findValuesAsString("name"));
                        assertThat(container.at("/volumeMounts").findValuesAsString("mountPath"))
                                .as("writable mounts on the read-only root file system")
                                .contains("/data", "/tmp");
                    });
        }
        chart.ofKind("StatefulSet")
                .forEach(set -> {
                    JsonNode service =
                            chart.named("Service", set.at("/spec/serviceName").asString())
                                    .at("/spec");
                    assertThat(service.at("/clusterIP").asString()).isEqualTo("None");
                    assertThat(service.at("/publishNotReadyAddresses").asBoolean())
                            .as("members must resolve each other before they are ready")
                            .isTrue();
                });
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("values")
    void probesUseExistingPodLocalEndpoints(Path values) throws Exception {
        Set<String> open = openPaths();
        for (JsonNode workload : render(values).workloads()) {
            Manifests.containers(workload.at("/spec/template"))
                    .forEach(container -> {
                        for (String probe :
                                List.of("startupProbe", "livenessProbe", "readinessProbe")) {
                            JsonNode get = container.at("/" + probe + "/httpGet");
                            assertThat(get.at("/path").asString())
                                    .as(probe)
                                    .isIn(open)
                                    .isEqualTo(
                                            probe.equals("readinessProbe")
                                                    ? "/readyz"
                                                    : "/healthz");
                            assertThat(
                                            port(
                                                    workload.at("/spec/template"),
                                                    get.at("/port").asString()))
                                    .isEqualTo(
                                            Integer.parseInt(
                                                    variables(container).get("LYNSE_PORT")));
                        }
                    });
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("shardLayoutValues")
    void everyVariableIsASettingOfItsService(Path values) throws IOException {
        for (JsonNode workload : render(values).workloads()) {
            boolean isShard = workload.at("/kind").asString().equals("StatefulSet");
            Manifests.containers(workload.at("/spec/template"))
                    .forEach(container -> {
                        Set<String> names = variables(container).keySet();
                        assertThat(names)
                                .doesNotHaveDuplicates()
                                .filteredOn(name -> name.startsWith("LYNSE_"))
                                .isNotEmpty()
                                .isSubsetOf(
                                        isShard
                                                ? ProductSettings.ofShards()
                                                : ProductSettings.ofCoordinators());
                        assertThat(names)
                                .filteredOn(name -> !name.startsWith("LYNSE_"))
                                .isSubsetOf("JDK_JAVA_OPTIONS", "POD_IP", "POD_NAME");
                    });
        }
    }

    /**
     * {@code settings} must accept every variable that the services read, except those that the
     * chart sets.
     */
    @Test
    void schemaAcceptsAllServiceSettings() throws IOException {
        JsonNode schema =
                JSON.readTree(Files.readString(Helm.CHART.resolve("values.schema.json")))
                        .at("/properties");
        Set<String> both = fields(schema.at("/settings/properties"));
        Set<String> shard = fields(schema.at("/shard/properties/settings/properties"));
        Set<String> coordinator = fields(schema.at("/coordinator/properties/settings/properties"));
        assertThat(shard).containsAll(both).isSubsetOf(ProductSettings.ofShards());
        assertThat(coordinator).containsAll(both).isSubsetOf(ProductSettings.ofCoordinators());
        Set<String> node = fields(schema.at("/node/properties/settings/properties"));
        assertThat(Stream.of(shard, coordinator, node).flatMap(Set::stream))
                .as("add a new flag to values.schema.json or to SET_BY_CHART")
                .containsAll(
                        ProductSettings.ofFlags().stream()
                                .filter(name -> !SET_BY_CHART.contains(name))
                                .toList());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "layout=shards, shards",
        "layout=equal-nodes, equal-nodes",
        "shard.image.repository=registry.example/shard, shards",
        "'layout=equal-nodes,node.image.repository=registry.example/node', ''",
        "imageRegistry=registry.example, ''"
    })
    void theNotesNameTheImagesToBuild(String values, String layout) throws IOException {
        Helm helm = Helm.installed().getLast();
        assumeTrue(helm.toString().equals("helm4"), "Helm 3 needs a cluster to print the notes");
        assertThat(
                        Pattern.compile("docker/push-images.sh REGISTRY (\\S+)")
                                .matcher(helm.notes(values))
                                .results()
                                .map(match -> match.group(1))
                                .collect(Collectors.joining(" ")))
                .isEqualTo(layout);
    }

    @Test
    void theRegistryAppliesToRepositoriesThatNameNone() throws IOException {
        Manifests chart =
                render(
                        Helm.CHART.resolve("ci/defaults.yaml"),
                        "--set=imageRegistry=registry.example:5000/team/,coordinator.image.tag=a",
                        "--set=shard.image.repository=other.example/shard,shard.image.tag=b");
        assertThat(chart.pods())
                .extracting(pod -> pod.at("/spec/containers/0/image").asString())
                .containsOnly(
                        "registry.example:5000/team/lynse-coordinator:a", "other.example/shard:b");
    }

    @Test
    void springReadsAPropertyFromItsVariable() {
        var environment = new StandardEnvironment();
        String variables = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment
                .getPropertySources()
                .replace(
                        variables,
                        new SystemEnvironmentPropertySource(
                                variables, Map.of("LYNSE_HTTP_REQUEST_MEMORY", "3GB")));
        HttpApiSettings bound =
                Binder.get(environment).bind("lynse.http", HttpApiSettings.class).get();
        assertThat(bound.requestMemory()).isEqualTo(DataSize.ofGigabytes(3));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("shardLayoutValues")
    void clusterConfigListsExactlyTheShardPods(Path values) throws IOException {
        Manifests chart = render(values);
        ClusterConfig cluster = cluster(chart);
        var pods = new ArrayList<NodeAddress>();
        chart.ofKind("StatefulSet")
                .forEach(set ->
                        IntStream.range(0, set.at("/spec/replicas").asInt())
                                .forEach(ordinal ->
                                        pods.add(
                                                new NodeAddress(
                                                        Manifests.name(set)
                                                                + "-"
                                                                + ordinal
                                                                + "."
                                                                + set.at("/spec/serviceName")
                                                                        .asString()
                                                                + ".space.svc.cluster.local",
                                                        port(set.at("/spec/template"), "http")))));
        assertThat(cluster.nodes()).containsExactlyInAnyOrderElementsOf(pods);
        assertThat(pods).containsAll(cluster.owners());
        assertThat(cluster.owners()).hasSize(pods.size() < 3 ? 1 : 3);
        chart.ofKind("StatefulSet")
                .forEach(set ->
                        assertThat(port(set.at("/spec/template"), "grpc"))
                                .isEqualTo(GrpcPort.of(port(set.at("/spec/template"), "http"))));
    }

    /** The upgrade hook adds the listed pods to the cluster and removes all others. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("shardLayoutValues")
    void upgradeHookRegistersEveryPod(Path values) throws IOException {
        Manifests chart = render(values);
        ClusterConfig cluster = cluster(chart);
        JsonNode hook =
                chart.ofKind("Pod")
                        .filter(pod -> Manifests.name(pod).endsWith("-members"))
                        .findFirst()
                        .orElseThrow();
        List<List<String>> commands =
                hook.at("/spec/containers/0/command/2")
                        .asString()
                        .lines()
                        .filter(line -> line.startsWith("settle "))
                        .map(line -> List.of(line.split(" ")))
                        .toList();
        assertThat(commands)
                .extracting(words -> words.get(1))
                .containsExactlyElementsOf(
                        cluster.groups().stream().map(ClusterConfig.Group::name).toList());
        assertThat(
                        commands.stream()
                                .flatMap(words -> words.stream().skip(2))
                                .map(NodeAddress::parse))
                .containsExactlyInAnyOrderElementsOf(cluster.nodes());
    }

    /**
     * Removing an entry from stringData does not remove it from the stored Secret, so the key would
     * stay valid.
     */
    @Test
    void anUpgradeOverwritesRetiredKeys() throws IOException {
        Path production = Helm.CHART.resolve("ci/production.yaml");
        assertThat(secretEntries(render(production)))
                .isEqualTo(
                        Map.of(
                                "client-key",
                                "for-clients",
                                "accepted-client-keys",
                                "of-last-year,of-next-year",
                                "shard-key",
                                "between-nodes",
                                "accepted-shard-keys",
                                "between-new-nodes"));
        Manifests rotated =
                render(production, "--set", "auth.acceptedClientKeys=,auth.acceptedShardKeys=");
        assertThat(secretEntries(rotated))
                .isEqualTo(
                        Map.of(
                                "client-key",
                                "for-clients",
                                "accepted-client-keys",
                                "",
                                "shard-key",
                                "between-nodes",
                                "accepted-shard-keys",
                                ""));
        Manifests blank =
                render(
                        production,
                        "--set",
                        "auth.acceptedClientKeys=null,auth.acceptedShardKeys=null");
        assertThat(secretEntries(blank)).isEqualTo(secretEntries(rotated));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"10.1.2.3, http://10.1.2.3:7637", "fd00:10:244::5, http://[fd00:10:244::5]:7637"})
    void aCoordinatorAdvertisesAValidUri(String podIp, String uri) throws Exception {
        JsonNode container =
                render(Helm.CHART.resolve("ci/defaults.yaml"))
                        .named("Deployment", "release-lynse-coordinator")
                        .at("/spec/template/spec/containers/0");
        Map<String, String> environment = variables(container);
        environment.put("POD_IP", podIp);
        // As the kubelet does.
        environment.replaceAll((_, value) -> value.replace("$(POD_IP)", podIp));
        String java = "echo \"$LYNSE_COORDINATOR_URI\"; printf '%s\\n' java \"$@\"";
        assertThat(ContainerScript.run(container, environment, Map.of("java", java), directory))
                .as("with an image of release 0.7.0")
                .containsExactly(uri, "java", "@jvm.options", "-jar", "app.jar");

        String start = "echo \"$LYNSE_COORDINATOR_URI\"; printf '%s\\n' sh \"$0\" \"$@\"";
        List<String> printed =
                ContainerScript.run(container, environment, Map.of("start.sh", start), directory);
        assertThat(printed.getFirst()).isEqualTo(uri);
        assertThat(printed.subList(1, printed.size())).isEqualTo(imageEntrypoint());
    }

    @Test
    void theHeapFollowsTheMemoryLimitUnlessItIsSet() throws IOException {
        Path defaults = Helm.CHART.resolve("ci/defaults.yaml");
        assertThat(javaOptions(render(defaults)))
                .hasSize(3)
                .allSatisfy(options ->
                        assertThat(options)
                                .containsPattern("-Dlynse.heap-floor-mb=(512|1024) ")
                                .doesNotContain("-Xm", "HeapSize", "RAM"));
        assertThat(javaOptions(render(defaults, "--set", "shard.image.tag=0.7.0")))
                .as("an image that does not size the heap keeps its floor")
                .filteredOn(options -> options.contains("-XX:MinHeapSize=1024m"))
                .hasSize(2);
        assertThat(javaOptions(render(defaults, "--set", "shard.heap=3g,coordinator.heap=3g")))
                .hasSize(3)
                .allSatisfy(options -> assertThat(options).contains("-Xmx3g"));
    }

    /**
     * Scaling must not change the immutable fields of a StatefulSet, or the identity of existing
     * members.
     */
    @Test
    void anUpgradeCanScale() throws IOException {
        Path defaults = Helm.CHART.resolve("ci/defaults.yaml");
        Manifests before = render(defaults);
        Stream<String> scaled =
                Stream.of(
                        "--set-json",
                        "groups=[{\"name\":\"sg0\",\"replicas\":2},{\"name\":\"sg1\",\"replicas\":1},{\"name\":\"sg2\",\"replicas\":1}]",
                        "--set",
                        "coordinator.replicas=5");
        String path = "/api/v1/namespaces/space/configmaps/release-lynse-cluster";
        String installed = before.named("ConfigMap", "release-lynse-cluster").toString();
        Manifests after;
        try (var server = new MockApiServer(path, installed, directory)) {
            Stream<String> arguments = Stream.concat(scaled, Stream.of(server.helmArguments()));
            after = render(defaults, arguments.toArray(String[]::new));
        }
        before.ofKind("StatefulSet")
                .forEach(set -> {
                    JsonNode later = after.named("StatefulSet", Manifests.name(set));
                    for (String fixed :
                            List.of(
                                    "serviceName",
                                    "selector",
                                    "volumeClaimTemplates",
                                    "podManagementPolicy",
                                    "template")) {
                        assertThat(later.at("/spec/" + fixed))
                                .as(fixed)
                                .isEqualTo(set.at("/spec/" + fixed));
                    }
                });
        assertThat(after.named("StatefulSet", "release-lynse-sg0").at("/spec/replicas").asInt())
                .isEqualTo(3);
        assertThat(
                        after.named("Deployment", "release-lynse-coordinator")
                                .at("/spec/replicas")
                                .asInt())
                .isEqualTo(5);
        assertThat(cluster(after).nodes()).containsAll(cluster(before).nodes()).hasSize(7);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    layout=equal                                          | layout
                    node.nonsense=1                                       | nonsense
                    node.replicationFactor=10                             | replicationFactor
                    layout=equal-nodes,node.replicas=2                    | is below node.seeds
                    layout=equal-nodes,node.port=9400                     | must differ
                    nonsense=1                                            | nonsense
                    shard.nonsense=1                                      | nonsense
                    coordinator.replicas=0                                | replicas
                    shard.settings.LYNSE_COORDINATOR_LEASE_SECS=3         | LYNSE_COORDINATOR_LEASE_SECS
                    settings.LYNSE_PORT=1                                 | LYNSE_PORT
                    networkPolicy.shard.extraRules=1                      | extraRules
                    shard.antiAffinity=maybe                              | antiAffinity
                    groups[0].name=Sg0,groups[0].replicas=1               | name
                    groups[0].name=a,groups[0].replicas=0,groups[1].name=a,groups[1].replicas=0 | duplicate group name
                    cluster.metadataOwners={sg0-0,sg1-0}                  | an odd number
                    cluster.metadataOwners={sg0-7}                        | there is no node sg0-7
                    """)
    void rejectsInvalidValues(String set, String expectedMessage) throws IOException {
        for (Helm helm : Helm.installed()) {
            Helm.Result rejected =
                    helm.template(Helm.CHART.resolve("ci/defaults.yaml"), "--set", set);
            assertThat(rejected.ok()).as(rejected.text()).isFalse();
            assertThat(rejected.text()).contains(expectedMessage);
        }
    }

    /** Tests the validator itself, with a misspelled field and values of the wrong type. */
    @Test
    void strictValidatorDetectsMistakes() throws IOException {
        String service =
                "{apiVersion: v1, kind: Service, metadata: {name: x}, spec: {type: ClusterIP, %s}}";
        assertThat(validationError(service.formatted("sessionAffinity: None"))).isEmpty();
        assertThat(validationError(service.formatted("publishNotReadyAdresses: true")))
                .contains("publishNotReadyAdresses");
        assertThat(validationError(service.formatted("ports: [{port: http}]"))).contains("port");
        assertThat(validationError(service.formatted("sessionAffinity: 1")))
                .contains("sessionAffinity");
        assertThat(validationError("{apiVersion: v2, kind: Service}")).contains("v2 Service");
    }

    private static String validationError(String yaml) {
        try {
            StrictKubernetes.check(Manifests.parse(yaml).all().getFirst());
            return "";
        } catch (IllegalArgumentException rejected) {
            return String.valueOf(rejected.getMessage());
        }
    }

    private static Manifests render(Path values, String... extraArguments) throws IOException {
        return Helm.installed().getLast().render(values, extraArguments);
    }

    private ClusterConfig cluster(Manifests chart) throws IOException {
        String text =
                chart.ofKind("ConfigMap")
                        .map(map -> map.at("/data/cluster.json"))
                        .filter(JsonNode::isString)
                        .findFirst()
                        .orElseThrow()
                        .asString();
        return ClusterConfigFile.read(Files.writeString(directory.resolve("cluster.json"), text));
    }

    private static Map<String, String> secretEntries(Manifests chart) {
        JsonNode secret = chart.named("Secret", "release-lynse-keys");
        assertThat(secret.has("stringData")).as("the Secret uses stringData").isFalse();
        var entries = new LinkedHashMap<String, String>();
        secret.at("/data")
                .forEachEntry((name, value) ->
                        entries.put(
                                name,
                                new String(
                                        Base64.getDecoder().decode(value.asString()),
                                        StandardCharsets.UTF_8)));
        return entries;
    }

    private static List<String> imageEntrypoint() throws IOException {
        String line =
                Files.readAllLines(Repository.root().resolve("docker/Dockerfile")).stream()
                        .filter(each -> each.startsWith("ENTRYPOINT "))
                        .findFirst()
                        .orElseThrow();
        return JSON.readTree(line.substring(line.indexOf('[')))
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private static Stream<String> javaOptions(Manifests chart) {
        return chart.workloads().stream()
                .flatMap(workload -> Manifests.containers(workload.at("/spec/template")))
                .map(container -> variables(container).getOrDefault("JDK_JAVA_OPTIONS", ""));
    }

    private static Set<String> openPaths() {
        var paths = new TreeSet<String>();
        for (var route : RouteRegistry.tableOf(List.of()).routes()) {
            if (route.access() == Access.PUBLIC) paths.add(route.path().text());
        }
        return paths;
    }

    private static int port(JsonNode pod, String name) {
        return Manifests.containers(pod)
                .flatMap(container -> container.at("/ports").valueStream())
                .filter(port -> port.at("/name").asString().equals(name))
                .findFirst()
                .orElseThrow()
                .at("/containerPort")
                .asInt();
    }

    static Map<String, String> variables(JsonNode container) {
        var variables = new LinkedHashMap<String, String>();
        container
                .at("/env")
                .forEach(variable ->
                        assertThat(
                                        variables.put(
                                                variable.at("/name").asString(),
                                                variable.at("/value").asString()))
                                .as("%s twice", variable)
                                .isNull());
        return variables;
    }

    private static Set<String> fields(JsonNode object) {
        var names = new TreeSet<String>();
        object.propertyNames().forEach(names::add);
        return names;
    }
}
