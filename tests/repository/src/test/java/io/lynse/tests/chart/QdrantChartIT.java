package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;

/** Checks the chart's {@code qdrant} values in both layouts. */
class QdrantChartIT {

    @ParameterizedTest
    @ValueSource(strings = {"shards", "equal-nodes"})
    void onlyPodsThatServeClientsOpenThePorts(String layout) throws IOException {
        Manifests chart =
                Helm.installed()
                        .getFirst()
                        .render(
                                Helm.CHART.resolve("ci/defaults.yaml"),
                                "--set",
                                "layout=" + layout + ",qdrant.enabled=true,qdrant.grpcPort=7000",
                                "--set",
                                "qdrant.corsOrigins={https://a.example,http://b.example:3000}");
        for (JsonNode manifest : chart.all()) StrictKubernetes.check(manifest);
        for (JsonNode workload : chart.workloads()) {
            JsonNode container = workload.at("/spec/template/spec/containers/0");
            if (container.at("/name").asString().equals("shard")) {
                assertThat(container.toString()).doesNotContainIgnoringCase("qdrant");
                continue;
            }
            assertThat(ChartIT.variables(container))
                    .containsEntry("LYNSE_QDRANT_HTTP_PORT", "6333")
                    .containsEntry("LYNSE_QDRANT_GRPC_PORT", "7000")
                    .containsEntry(
                            "LYNSE_QDRANT_CORS_ORIGINS", "https://a.example,http://b.example:3000")
                    .containsEntry("LYNSE_QDRANT_DATABASE", "qdrant");
            assertThat(container.at("/ports").findValuesAsString("containerPort"))
                    .contains("6333", "7000");
        }
        assertThat(chart.named("Service", "release-lynse").findValuesAsString("targetPort"))
                .containsExactlyInAnyOrder("http", "qdrant-http", "qdrant-grpc");
        assertThat(chart.ofKind("NetworkPolicy"))
                .filteredOn(policy -> policy.findValuesAsString("port").contains("6333"))
                .singleElement()
                .satisfies(policy ->
                        assertThat(policy.at("/spec/ingress/0").findValuesAsString("port"))
                                .contains("6333", "7000"));
    }
}
