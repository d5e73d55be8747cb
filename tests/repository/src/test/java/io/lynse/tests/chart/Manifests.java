package io.lynse.tests.chart;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** The objects that a chart renders. */
record Manifests(List<JsonNode> all) {

    private static final ObjectMapper JSON = new ObjectMapper();

    static Manifests parse(String yaml) {
        var options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        var all = new ArrayList<JsonNode>();
        for (Object document : new Yaml(new SafeConstructor(options)).loadAll(yaml)) {
            if (document != null) all.add(JSON.valueToTree(document));
        }
        return new Manifests(all);
    }

    Stream<JsonNode> ofKind(String kind) {
        return all.stream().filter(manifest -> manifest.at("/kind").asString().equals(kind));
    }

    JsonNode named(String kind, String name) {
        return ofKind(kind)
                .filter(manifest -> name(manifest).equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new AssertionError(
                                "there is no "
                                        + kind
                                        + " "
                                        + name
                                        + " among "
                                        + all.stream()
                                                .map(each ->
                                                        each.at("/kind").asString()
                                                                + " "
                                                                + name(each))
                                                .toList()));
    }

    /** Returns the decoded value of an entry of a Secret. */
    String secretEntry(String secret, String entry) {
        String encoded = named("Secret", secret).path("data").required(entry).asString();
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }

    static String name(JsonNode manifest) {
        return manifest.at("/metadata/name").asString();
    }

    /** Returns the StatefulSets and the Deployment. */
    List<JsonNode> workloads() {
        return Stream.concat(ofKind("StatefulSet"), ofKind("Deployment")).toList();
    }

    /**
     * Returns the pod templates of the workloads and the standalone pods. Each has {@code metadata}
     * and {@code spec}.
     */
    List<JsonNode> pods() {
        return Stream.concat(
                        workloads().stream().map(workload -> workload.at("/spec/template")),
                        ofKind("Pod"))
                .toList();
    }

    /**
     * Returns the pod templates that a {@code matchLabels} selector matches. An empty selector
     * matches none here, because in Kubernetes it would match all.
     */
    List<JsonNode> selected(JsonNode matchLabels) {
        return workloads().stream()
                .map(workload -> workload.at("/spec/template"))
                .filter(pod -> matches(matchLabels, pod))
                .toList();
    }

    static boolean matches(JsonNode matchLabels, JsonNode labelled) {
        return matchLabels.isObject()
                && !matchLabels.isEmpty()
                && matchLabels.properties().stream()
                        .allMatch(label ->
                                label.getValue()
                                        .equals(
                                                labelled.at("/metadata/labels")
                                                        .get(label.getKey())));
    }

    static Stream<JsonNode> containers(JsonNode pod) {
        return pod.at("/spec/containers").valueStream();
    }
}
