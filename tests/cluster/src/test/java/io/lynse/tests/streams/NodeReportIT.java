package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.shard.host.ReplicaHost;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/** Node a surveys node b. A partition count that only the node report has shows the source. */
class NodeReportIT {
    private static final String MARKED =
            "{\"node\":\"b\",\"clock_millis\":%s,\"partition_count\":7}";

    @Test
    void surveyUsesTheNodeReportAndFallsBackToHttp(@TempDir Path directory) throws IOException {
        try (var a = EqualNode.seed(directory, "a", "");
                var b = a.join(directory, "b", "")) {
            HostMonitor monitor = a.server().context().getBean(HostMonitor.class);
            await().atMost(Server.TIMEOUT).until(() -> monitor.settingsOf("b").isPresent());

            ReplicaHost host = b.server().context().getBean(ReplicaHost.class);
            // Release 0.5.0 sends an empty report.
            for (String unusable : List.of("", "{malformed")) {
                host.offerSettingsReport(() -> MARKED.formatted(System.currentTimeMillis()));
                awaitReportOfB(a, report -> report.partitionCount() != null);

                host.offerSettingsReport(() -> unusable);
                awaitReportOfB(a, report -> report.partitionCount() == null);
            }
        }
    }

    private static void awaitReportOfB(EqualNode node, Predicate<SettingsReport> expected) {
        LogSettingsService settings = node.server().context().getBean(LogSettingsService.class);
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(settings.status().survey().reports())
                                .filteredOn(report -> report.node().equals("b"))
                                .anyMatch(expected));
    }
}
