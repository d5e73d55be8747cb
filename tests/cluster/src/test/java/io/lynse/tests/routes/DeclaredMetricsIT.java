package io.lynse.tests.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.http.meter.MetricCatalog;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Compares the {@link MetricCatalog} with the live metrics of each kind of service. */
@ExtendWith(SharedServers.class)
class DeclaredMetricsIT {

    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (lynse\\w+) ");

    /** These metrics exist only with a certain setting, or after their first use. */
    private static final Pattern CONDITIONAL =
            Pattern.compile(
                    "lynse_(api_keys_reload|oidc|tls|embeddings_calls|object_store|expiry_unscheduled|sweep|key_"
                        + "|index_(state|problem|build|linked|unlinked)).*");

    @Test
    void theServicesExportTheDeclaredMetricsWithTheirDescriptions(SharedLayouts layouts)
            throws IOException {
        var exported = new TreeSet<String>();
        var withoutHelp = new TreeSet<String>();
        for (Layout layout : Layout.values()) {
            String scrape = layouts.server(layout).api().get("/metrics").orFail("/metrics").text();
            for (String name : TYPE.matcher(scrape).results().map(type -> type.group(1)).toList()) {
                exported.add(name);
                if (!Pattern.compile("# HELP " + name + " \\S").matcher(scrape).find())
                    withoutHelp.add(name);
            }
        }
        List<String> declared =
                MetricCatalog.read().values().stream()
                        .flatMap(topic -> topic.keySet().stream())
                        .map(metric -> metric.split("\\{", 2)[0])
                        .toList();

        assertThat(exported.stream().filter(name -> !declared.contains(name)))
                .as("metrics that metrics.yaml lacks")
                .isEmpty();
        assertThat(withoutHelp).as("metrics without a HELP text").isEmpty();
        assertThat(declared.stream().filter(name -> !exported.contains(name)))
                .as("metrics in metrics.yaml that no service exports")
                .allMatch(CONDITIONAL.asMatchPredicate());
    }
}
