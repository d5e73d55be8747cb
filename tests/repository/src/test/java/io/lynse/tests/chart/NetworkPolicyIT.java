package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

import java.io.IOException;
import java.util.List;

/**
 * Checks the chart's NetworkPolicies against the table in docs/operations/secure-cluster.md. It
 * evaluates the policies by the rules that Kubernetes documents, so it needs no network.
 */
class NetworkPolicyIT {

    /**
     * One endpoint of a connection: a pod, or external machines, which have an address range and no
     * namespace.
     */
    private record Endpoint(@Nullable String namespace, JsonNode pod, @Nullable String addresses) {

        static Endpoint pod(JsonNode pod) {
            return new Endpoint("space", pod, null);
        }

        static Endpoint anyPodOf(String namespace) {
            return new Endpoint(namespace, JsonNodeFactory.instance.objectNode(), null);
        }

        static Endpoint outside(String addresses) {
            return new Endpoint(null, JsonNodeFactory.instance.objectNode(), addresses);
        }
    }

    /** The production values list their clients, so all other sources must be blocked. */
    @ParameterizedTest(name = "{0} -> {1}:{2} {3}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    client             | coordinator | 7637  | passes
                    ingress controller | coordinator | 7637  | passes
                    load balancer      | coordinator | 7637  | passes
                    hook               | coordinator | 7637  | passes
                    coordinator        | coordinator | 7637  | passes
                    coordinator        | shard node  | 17638 | passes
                    coordinator        | shard node  | 7638  | passes
                    shard node         | shard node  | 17638 | passes
                    Prometheus         | coordinator | 7637  | passes
                    Prometheus         | shard node  | 7638  | passes
                    coordinator        | DNS         | 53    | passes
                    shard node         | DNS         | 53    | passes
                    coordinator        | DNS         | 5353  | passes
                    shard node         | DNS         | 5353  | passes
                    client             | shard node  | 7638  | is stopped
                    client             | shard node  | 17638 | is stopped
                    hook               | shard node  | 7638  | is stopped
                    Prometheus         | shard node  | 17638 | is stopped
                    stranger           | coordinator | 7637  | is stopped
                    stranger           | shard node  | 17638 | is stopped
                    shard node         | coordinator | 7637  | is stopped
                    shard node         | shard node  | 7638  | is stopped
                    shard node         | stranger    | 443   | is stopped
                    coordinator        | stranger    | 443   | is stopped
                    """)
    void allowsOnlyDocumentedFlows(String from, String to, int port, String expected)
            throws IOException {
        Manifests chart = render("production.yaml");
        assertThat(passes(chart, endpoint(chart, from), endpoint(chart, to), port))
                .isEqualTo(expected.equals("passes"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "stranger, true",
        "Prometheus, true",
        "load balancer, true",
        "coordinator, true",
        "shard node, false"
    })
    void coordinatorsAreOpenIfNoClientsAreListed(String from, boolean passes) throws IOException {
        Manifests chart = render("defaults.yaml");
        assertThat(passes(chart, endpoint(chart, from), endpoint(chart, "coordinator"), 7637))
                .isEqualTo(passes);
    }

    /**
     * The production values add one rule per component and direction, each with a different port.
     */
    @ParameterizedTest(name = "{0} -> {1}:{2}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    mesh        | shard node  | 15008
                    shard node  | mesh        | 15012
                    mesh        | coordinator | 15020
                    coordinator | mesh        | 4317
                    """)
    void anExtraRuleOpensOnlyItsOwnFlow(String from, String to, int port) throws IOException {
        Manifests chart = render("production.yaml");
        assertThat(List.of(15008, 15012, 15020, 4317))
                .filteredOn(each -> passes(chart, endpoint(chart, from), endpoint(chart, to), each))
                .containsExactly(port);
    }

    /**
     * With {@code helm upgrade --reuse-values}, values that the installed chart did not have get no
     * default.
     */
    @Test
    void theExtraRulesMayBeAbsent() throws IOException {
        Manifests chart =
                Helm.installed()
                        .getLast()
                        .render(
                                Helm.CHART.resolve("ci/defaults.yaml"),
                                "--set",
                                "networkPolicy.shard=null,networkPolicy.coordinator=null");
        assertThat(chart.ofKind("NetworkPolicy"))
                .hasSize(2)
                .isEqualTo(render("defaults.yaml").ofKind("NetworkPolicy").toList());
    }

    @ParameterizedTest(name = "{0} -> {1}:{2} {3}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    client     | equal node | 3100  | true
                    hook       | equal node | 3100  | true
                    Prometheus | equal node | 3100  | true
                    equal node | equal node | 3100  | true
                    equal node | equal node | 9400  | true
                    equal node | DNS        | 53    | true
                    mesh       | equal node | 15008 | true
                    equal node | mesh       | 15012 | true
                    client     | equal node | 9400  | false
                    hook       | equal node | 9400  | false
                    Prometheus | equal node | 9400  | false
                    stranger   | equal node | 3100  | false
                    equal node | stranger   | 443   | false
                    """)
    void equalNodesAllowOnlyDocumentedFlows(String from, String to, int port, boolean passes)
            throws IOException {
        Manifests chart = render("equal-nodes.yaml");
        assertThat(passes(chart, endpoint(chart, from), endpoint(chart, to), port))
                .isEqualTo(passes);
    }

    @ParameterizedTest(name = "{0} {1}: {2}:{3} {4}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    defaults    | settings.LYNSE_EMBEDDINGS_MODEL=m  | coordinator | 443  | true
                    defaults    | settings.LYNSE_EMBEDDINGS_MODEL=m  | shard node  | 443  | false
                    production  | settings.LYNSE_EMBEDDINGS_MODEL=m  | coordinator | 443  | false
                    equal-nodes | networkPolicy.embeddings.port=8090 | equal node  | 8090 | true
                    equal-nodes | networkPolicy.embeddings.port=8090 | equal node  | 443  | false
                    """)
    void podsThatServeClientsReachTheEmbeddingsEndpoint(
            String file, String values, String from, int port, boolean passes) throws IOException {
        Manifests chart = render(file + ".yaml", "--set", values);
        assertThat(passes(chart, endpoint(chart, from), endpoint(chart, "stranger"), port))
                .isEqualTo(passes);
    }

    @ParameterizedTest
    @CsvSource({
        "defaults,    https://login.example/staff, 0,    coordinator, 443,  true",
        "defaults,    https://login.example/staff, 0,    shard node,  443,  false",
        "equal-nodes, https://login.example:8443,  0,    equal node,  8443, true",
        "equal-nodes, https://login.example,       8443, equal node,  8443, true",
        "equal-nodes, https://login.example,       8443, equal node,  443,  false"
    })
    void podsThatServeClientsReachTheOidcProvider(
            String file, String issuer, int allowed, String from, int port, boolean passes)
            throws IOException {
        Manifests chart =
                render(
                        file + ".yaml",
                        "--set=auth.existingSecret=keys,auth.keysFile.existingSecret=named-keys",
                        "--set=auth.oidc.audience=lynse,auth.oidc.issuer=" + issuer,
                        "--set=networkPolicy.oidc.port=" + allowed);
        assertThat(passes(chart, endpoint(chart, from), endpoint(chart, "stranger"), port))
                .isEqualTo(passes);
    }

    @ParameterizedTest
    @CsvSource({
        "'s3.bucket=logs,networkPolicy.eksPodIdentity=true', 169.254.170.23/32",
        "'networkPolicy.embeddings.port=80,networkPolicy.embeddings.to[0].ipBlock.cidr=10.1.0.0/16',"
            + " 10.1.0.0/16"
    })
    void podsReachOnlyTheConfiguredDestination(String values, String addresses) throws IOException {
        Manifests chart = render("defaults.yaml", "--set", values);
        Endpoint coordinator = endpoint(chart, "coordinator");
        assertThat(passes(chart, coordinator, Endpoint.outside(addresses), 80)).isTrue();
        assertThat(passes(chart, coordinator, endpoint(chart, "stranger"), 80)).isFalse();
    }

    private static Manifests render(String values, String... options) throws IOException {
        return Helm.installed().getLast().render(Helm.CHART.resolve("ci").resolve(values), options);
    }

    private static Endpoint endpoint(Manifests chart, String name) {
        return switch (name) {
            case "coordinator" ->
                    Endpoint.pod(
                            chart.ofKind("Deployment")
                                    .findFirst()
                                    .orElseThrow()
                                    .at("/spec/template"));
            case "shard node", "equal node" ->
                    Endpoint.pod(
                            chart.ofKind("StatefulSet")
                                    .findFirst()
                                    .orElseThrow()
                                    .at("/spec/template"));
            case "hook" -> Endpoint.pod(chart.ofKind("Pod").findFirst().orElseThrow());
            case "client" -> Endpoint.anyPodOf("apps");
            case "ingress controller" -> Endpoint.anyPodOf("ingress-nginx");
            case "Prometheus" -> Endpoint.anyPodOf("monitoring");
            case "DNS" -> Endpoint.anyPodOf("kube-system");
            case "mesh" -> Endpoint.anyPodOf("mesh");
            case "stranger" -> Endpoint.anyPodOf("default");
            case "load balancer" -> Endpoint.outside("10.0.0.0/8");
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static boolean passes(Manifests chart, Endpoint from, Endpoint to, int port) {
        return isAllowed(chart, "Egress", from, to, port)
                && isAllowed(chart, "Ingress", to, from, port);
    }

    /**
     * A pod that no policy selects is open; else any rule of any of its policies may let the flow
     * through.
     */
    private static boolean isAllowed(
            Manifests chart, String direction, Endpoint selected, Endpoint other, int port) {
        List<JsonNode> policies =
                chart.ofKind("NetworkPolicy")
                        .filter(policy ->
                                "space".equals(selected.namespace())
                                        && Manifests.matches(
                                                policy.at("/spec/podSelector/matchLabels"),
                                                selected.pod()))
                        .filter(policy ->
                                policy.at("/spec/policyTypes")
                                        .valueStream()
                                        .anyMatch(type -> type.asString().equals(direction)))
                        .toList();
        boolean isIngress = direction.equals("Ingress");
        return policies.isEmpty()
                || policies.stream()
                        .flatMap(policy ->
                                policy.at(isIngress ? "/spec/ingress" : "/spec/egress")
                                        .valueStream())
                        .filter(rule ->
                                rule.at("/ports")
                                        .valueStream()
                                        .anyMatch(each -> each.at("/port").asInt() == port))
                        .map(rule -> rule.at(isIngress ? "/from" : "/to"))
                        .anyMatch(peers ->
                                peers.isEmpty()
                                        || peers.valueStream()
                                                .anyMatch(peer -> peerMatches(peer, other)));
    }

    private static boolean peerMatches(JsonNode peer, Endpoint endpoint) {
        if (peer.has("ipBlock")) {
            return peer.at("/ipBlock/cidr").asString().equals(endpoint.addresses());
        }
        if (endpoint.namespace() == null) return false;
        boolean isInNamespace =
                peer.has("namespaceSelector")
                        ? peer.at("/namespaceSelector/matchLabels")
                                .path("kubernetes.io/metadata.name")
                                .asString()
                                .equals(endpoint.namespace())
                        : endpoint.namespace().equals("space");
        return isInNamespace
                && (!peer.has("podSelector")
                        || Manifests.matches(peer.at("/podSelector/matchLabels"), endpoint.pod()));
    }
}
