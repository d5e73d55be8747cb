package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;

/** Checks the chart's {@code s3} values in both layouts. */
class S3ChartIT {

    @ParameterizedTest
    @CsvSource({
        "defaults.yaml, '', 443",
        "defaults.yaml, http://minio, 80",
        "equal-nodes.yaml, http://minio:9000/, 9000"
    })
    void everyServiceCanUseTheBucket(String values, String endpoint, int port) throws IOException {
        Manifests chart =
                Helm.installed()
                        .getLast()
                        .render(
                                Helm.CHART.resolve("ci").resolve(values),
                                "--set",
                                "s3.bucket=logs,s3.existingSecret=keys,s3.endpoint=" + endpoint);
        assertThat(chart.workloads()).isNotEmpty();
        for (JsonNode workload : chart.workloads()) {
            JsonNode container = workload.at("/spec/template/spec/containers/0");
            assertThat(ChartIT.variables(container))
                    .containsEntry("LYNSE_STORAGE_S3_BUCKET", "logs")
                    .containsEntry("LYNSE_STORAGE_S3_ENDPOINT", endpoint);
            assertThat(container.at("/env").findValues("secretKeyRef"))
                    .filteredOn(secret -> secret.at("/name").asString().equals("keys"))
                    .extracting(secret -> secret.at("/key").asString())
                    .contains("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY");
        }
        List<JsonNode> policies = chart.ofKind("NetworkPolicy").toList();
        assertThat(policies).isNotEmpty();
        for (JsonNode policy : policies) {
            assertThat(policy.at("/spec/egress").findValues("port"))
                    .extracting(JsonNode::asInt)
                    .contains(port);
        }
    }
}
