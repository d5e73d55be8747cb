package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Kubernetes cannot reliably create the pods of a StatefulSet whose name has more than 52
 * characters.
 */
class StatefulSetNameIT {

    private static final Path VALUES = Helm.CHART.resolve("ci/long-names.yaml");
    private static final String FULL_NAME = "vector-search-for-the-product-catalog-eu";
    private static final String LONGEST_UNCHANGED = FULL_NAME + "-warm-data-0";
    private static final String TOO_LONG = FULL_NAME + "-archived-data-0";

    /** Pinned: a different name would detach the volumes of installed releases. */
    private static final String SHORTENED = "vector-search-for-the-product-30ef45-archived-data-0";

    @TempDir private Path directory;

    @Test
    void onlyNamesAbove52CharactersAreShortened() throws IOException {
        assertThat(names(Helm.installed().getLast().render(VALUES)))
                .containsExactly(LONGEST_UNCHANGED, SHORTENED)
                .allSatisfy(name -> assertThat(name).hasSize(52));
    }

    @Test
    void releasesThatDifferInTheTruncatedPartGetDifferentNames() throws IOException {
        Manifests other =
                Helm.installed()
                        .getLast()
                        .render(
                                VALUES,
                                "--set",
                                "fullnameOverride=" + FULL_NAME.replace("-eu", "-us"));
        assertThat(names(other))
                .hasSize(2)
                .doesNotContain(SHORTENED)
                .allSatisfy(name -> assertThat(name).hasSize(52));
    }

    @Test
    void anExistingStatefulSetKeepsItsLongName() throws IOException {
        try (var apiServer =
                new MockApiServer(
                        "/apis/apps/v1/namespaces/space/statefulsets/" + TOO_LONG,
                        "{\"apiVersion\": \"apps/v1\", \"kind\": \"StatefulSet\"}",
                        directory)) {
            for (Helm helm : Helm.installed()) {
                Manifests chart = helm.render(VALUES, apiServer.helmArguments());
                assertThat(names(chart))
                        .as("%s", helm)
                        .containsExactly(LONGEST_UNCHANGED, TOO_LONG);
                assertThat(chart.named("ConfigMap", FULL_NAME + "-cluster").toString())
                        .contains(TOO_LONG + "-0.")
                        .doesNotContain(SHORTENED);
            }
        }
    }

    /** The cluster has both groups, each with one more replica than the values ask for. */
    @Test
    void theUpgradeHookFindsMembersUnderEitherKindOfName() throws Exception {
        JsonNode hook =
                Helm.installed()
                        .getLast()
                        .render(VALUES)
                        .named("Pod", FULL_NAME + "-members")
                        .at("/spec/containers/0");
        String members =
                String.join(
                        ", ",
                        List.of(
                                uri(LONGEST_UNCHANGED, 0),
                                uri(LONGEST_UNCHANGED, 1),
                                uri(LONGEST_UNCHANGED, 2),
                                uri(SHORTENED, 0),
                                uri(SHORTENED, 1),
                                uri(SHORTENED, 2)));
        String wget = "case $* in */cluster_info*) echo '[" + members + "]' ;; esac";
        List<String> requests =
                ContainerScript.run(hook, Map.of("URL", ""), Map.of("wget", wget), directory);
        String removal = "/cluster/remove-replica {\"group\": \"%s\", \"uri\": %s}";
        assertThat(requests)
                .noneMatch(request -> request.startsWith("/cluster/add-group"))
                .filteredOn(request -> request.startsWith("/cluster/remove-replica"))
                .containsExactly(
                        removal.formatted("warm-data-0", uri(LONGEST_UNCHANGED, 2)),
                        removal.formatted("archived-data-0", uri(SHORTENED, 2)));
    }

    /** Returns a pod's URI as a JSON string. */
    private static String uri(String statefulSet, int ordinal) {
        return "\"http://%s-%d.%s-shards.space.svc.cluster.local:7638\""
                .formatted(statefulSet, ordinal, FULL_NAME);
    }

    private static List<String> names(Manifests chart) {
        return chart.ofKind("StatefulSet").map(Manifests::name).toList();
    }
}
