package io.lynse.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

class FiltersBenchIT {
    @Test
    void measuresTheIndexFileOfALargeSegment() {
        var output = new ByteArrayOutputStream();
        PrintStream original = System.out;
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            assertThat(BenchMain.run("filters", "--rows=20000")).isZero();
        } finally {
            System.setOut(original);
        }

        JsonNode results =
                new JsonMapper()
                        .readTree(
                                output.toString(StandardCharsets.UTF_8).lines().toList().getLast());
        assertThat(results.path("index_mb").asDouble()).isPositive();
        assertThat(results.propertyNames())
                .containsExactly(
                        "rows",
                        "ingest_s",
                        "index_cpu_s",
                        "index_cost_percent",
                        "index_mb",
                        "first_filter_ms",
                        "unfiltered_ms",
                        "new_filter_ms",
                        "new_filter_p99_ms",
                        "new_filter_ratio");
    }
}
