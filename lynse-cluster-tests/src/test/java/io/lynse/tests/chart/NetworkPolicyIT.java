package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the chart's NetworkPolicies against the table in docs/operations/ports.md. It evaluates the policies by the rules that Kubernetes documents, so it needs no network. */
class NetworkPolicyIT {

    /** One endpoint of a connection: a pod, or external machines, which have an address range and no namespace. */
    private record End(@Nullable String namespace, JsonNode pod, @Nullable String addresses) {

        static End pod(JsonNode pod) {
            return new End("space", pod, null);
        }

        static End anyPodOf(String namespace) {
            return new End(namespace, JsonNodeFactory.instance.objectNode(), null);
        }

        static End outside(String addresses) {
            return new End(null, JsonNodeFactory.instance.objectNode(), addresses);
        }
    }

    /** The production values list their clients, so all other sources must be blocked. */
    @ParameterizedTest(name = "{0} -> {1}:{2} {3}")
    @CsvSource(delimiter = '|', textBlock = """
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
    void onlyTheFlowsOfTheTablePass(String from, String to, int port, String what) throws IOException {
        Manifests chart = render("production.yaml");
        assertThat(passes(chart, end(chart, from), end(chart, to), port)).isEqualTo(what.equals("passes"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"stranger, true", "Prometheus, true", "load balancer, true", "coordinator, true", "shard node, false"})
    void coordinatorsAreOpenWhereNoClientsAreNamed(String from, boolean passes) throws IOException {
        Manifests chart = render("defaults.yaml");
        assertThat(passes(chart, end(chart, from), end(chart, "coordinator"), 7637)).isEqualTo(passes);
    }

    /** The production values add one rule per component and direction, each with a different port. */
    @ParameterizedTest(name = "{0} -> {1}:{2}")
    @CsvSource(delimiter = '|', textBlock = """
            mesh        | shard node  | 15008
            shard node  | mesh        | 15012
            mesh        | coordinator | 15020
            coordinator | mesh        | 4317
            """)
    void anExtraRuleOpensOnlyItsOwnFlow(String from, String to, int port) throws IOException {
        Manifests chart = render("production.yaml");
        assertThat(List.of(15008, 15012, 15020, 4317))
                .filteredOn(each -> passes(chart, end(chart, from), end(chart, to), each))
                .containsExactly(port);
    }

    /** With {@code helm upgrade --reuse-values}, values that the installed chart did not have get no default. */
    @Test
    void theExtraRulesMayBeAbsent() throws IOException {
        Manifests chart = Helm.installed().getLast().render(Helm.CHART.resolve("ci/defaults.yaml"),
                "--set", "networkPolicy.shard=null,networkPolicy.coordinator=null");
        assertThat(chart.of("NetworkPolicy")).hasSize(2).isEqualTo(render("defaults.yaml").of("NetworkPolicy").toList());
    }

    private static Manifests render(String values) throws IOException {
        return Helm.installed().getLast().render(Helm.CHART.resolve("ci").resolve(values));
    }

    private static End end(Manifests chart, String name) {
        return switch (name) {
            case "coordinator" -> End.pod(chart.of("Deployment").findFirst().orElseThrow().at("/spec/template"));
            case "shard node" -> End.pod(chart.of("StatefulSet").findFirst().orElseThrow().at("/spec/template"));
            case "hook" -> End.pod(chart.of("Pod").findFirst().orElseThrow());
            case "client" -> End.anyPodOf("apps");
            case "ingress controller" -> End.anyPodOf("ingress-nginx");
            case "Prometheus" -> End.anyPodOf("monitoring");
            case "DNS" -> End.anyPodOf("kube-system");
            case "mesh" -> End.anyPodOf("mesh");
            case "stranger" -> End.anyPodOf("default");
            case "load balancer" -> End.outside("10.0.0.0/8");
            default -> throw new IllegalArgumentException(name);
        };
    }

    private static boolean passes(Manifests chart, End from, End to, int port) {
        return isAllowed(chart, "Egress", from, to, port) && isAllowed(chart, "Ingress", to, from, port);
    }

    /** A pod that no policy selects is open; else any rule of any of its policies may let the flow through. */
    private static boolean isAllowed(Manifests chart, String direction, End selected, End other, int port) {
        List<JsonNode> policies = chart.of("NetworkPolicy")
                .filter(policy -> "space".equals(selected.namespace()) && Manifests.matches(policy.at("/spec/podSelector/matchLabels"), selected.pod()))
                .filter(policy -> policy.at("/spec/policyTypes").valueStream().anyMatch(type -> type.asText().equals(direction)))
                .toList();
        boolean isIngress = direction.equals("Ingress");
        return policies.isEmpty() || policies.stream().flatMap(policy -> policy.at(isIngress ? "/spec/ingress" : "/spec/egress").valueStream())
                .filter(rule -> rule.at("/ports").valueStream().anyMatch(each -> each.at("/port").asInt() == port))
                .map(rule -> rule.at(isIngress ? "/from" : "/to"))
                .anyMatch(peers -> peers.isEmpty() || peers.valueStream().anyMatch(peer -> isMeant(peer, other)));
    }

    private static boolean isMeant(JsonNode peer, End end) {
        if (peer.has("ipBlock")) return peer.at("/ipBlock/cidr").asText().equals(end.addresses());
        if (end.namespace() == null) return false;
        boolean isInNamespace = peer.has("namespaceSelector")
                ? peer.at("/namespaceSelector/matchLabels").path("kubernetes.io/metadata.name").asText().equals(end.namespace())
                : end.namespace().equals("space");
        return isInNamespace && (!peer.has("podSelector") || Manifests.matches(peer.at("/podSelector/matchLabels"), end.pod()));
    }
}
