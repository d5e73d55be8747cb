package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;

/** Checks the chart's values for syslog, OTLP over gRPC, secret settings and zones. */
class LogPortsChartIT {

    @ParameterizedTest
    @ValueSource(strings = {"shards", "equal-nodes"})
    void syslogStaysOffTheServiceOfTheApi(String layout) throws IOException {
        Manifests chart =
                render(
                        "layout="
                                + layout
                                + ",otlp.grpcPort=4317,secretSettings=destinations,"
                                + "syslog.udpPort=5514,syslog.tcpPort=5514,syslog.service.type=LoadBalancer,"
                                + "syslog.senders[0].ipBlock.cidr=10.20.0.0/16");
        for (JsonNode manifest : chart.all()) StrictKubernetes.check(manifest);
        for (JsonNode workload : chart.workloads()) {
            JsonNode container = workload.at("/spec/template/spec/containers/0");
            if (container.at("/name").asString().equals("shard")) {
                assertThat(container.toString())
                        .doesNotContainIgnoringCase("syslog", "otlp", "destinations");
                continue;
            }
            assertThat(ChartIT.variables(container))
                    .containsEntry("LYNSE_INGEST_OTLP_GRPC_LISTEN", "0.0.0.0:4317")
                    .containsEntry("LYNSE_SYSLOG_UDP", "0.0.0.0:5514")
                    .containsEntry("LYNSE_SYSLOG_TCP", "0.0.0.0:5514")
                    .doesNotContainKeys("LYNSE_SYSLOG_TLS_LISTEN", "LYNSE_QDRANT_HTTP_PORT");
            assertThat(container.at("/ports").findValuesAsString("name"))
                    .contains("otlp-grpc", "syslog-udp", "syslog-tcp");
            assertThat(container.at("/envFrom/0/secretRef/name").asString())
                    .isEqualTo("destinations");
        }
        assertThat(chart.named("Service", "release-lynse").findValuesAsString("targetPort"))
                .containsExactlyInAnyOrder("http", "otlp-grpc");
        JsonNode service = chart.named("Service", "release-lynse-syslog");
        assertThat(service.findValuesAsString("protocol")).containsExactlyInAnyOrder("TCP", "UDP");
        assertThat(service.findValuesAsString("targetPort"))
                .as("an upgrade with Helm 3 keeps only one name for a container port's number")
                .containsExactly("5514", "5514");
        assertThat(service.at("/spec/externalTrafficPolicy").asString()).isEqualTo("Local");
        assertThat(chart.ofKind("NetworkPolicy"))
                .filteredOn(policy -> policy.findValuesAsString("port").contains("5514"))
                .singleElement()
                .satisfies(policy ->
                        assertThat(policy.findValuesAsString("cidr"))
                                .containsExactly("10.20.0.0/16"));
    }

    @Test
    void anEqualNodeReadsItsZoneFromAPodLabel() throws IOException {
        assertThat(
                        render("layout=equal-nodes")
                                .named("StatefulSet", "release-lynse-node")
                                .findValuesAsString("fieldPath"))
                .contains("metadata.labels['topology.kubernetes.io/zone']");
    }

    private static Manifests render(String values) throws IOException {
        return Helm.installed()
                .getFirst()
                .render(Helm.CHART.resolve("ci/defaults.yaml"), "--set", values);
    }
}
