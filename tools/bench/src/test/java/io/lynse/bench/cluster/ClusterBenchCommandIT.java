package io.lynse.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

class ClusterBenchCommandIT {

    private static final Path SAMPLE = Path.of("../../samples/debian-packages");
    private static final String OK = "HTTP/1.0 200 OK\r\n\r\n";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void runsAllStepsAndDropsItsDatabase() throws IOException {
        int[][] truth = new ScaledDataSet(SAMPLE, 1).groundTruth(10, 0);
        int[] hits = Arrays.copyOf(truth[0], 7);
        String found = OK + "{\"params\":{\"items\":{\"ids\":" + Arrays.toString(hits) + "}}}";
        try (var server =
                new ScriptedServer(route ->
                        switch (route) {
                            case "/add_binary_ids" -> "HTTP/1.0 404 Not Found\r\n\r\n";
                            case "/search" -> found;
                            default -> loaded();
                        })) {
            // The open loop has exactly one request, which is the first query.
            assertThat(
                            run(
                                    server.url(),
                                    "--rounds 2 --api-key secret --json --warm-up 0 --connections 1"
                                            + " --rate 1 --seconds 1"))
                    .isZero();

            JsonNode results = JsonMapper.shared().readTree(out.toString()).get("results");
            assertThat(results.findValuesAsString("step"))
                    .containsExactly("ingest", "ingest", "ingest_summary", "index", "search");
            assertThat(results.get(4).get("recall").asDouble()).isEqualTo(0.7);
            assertThat(server.routes)
                    .endsWith("/drop_database")
                    .filteredOn("/add_records_binary"::equals)
                    .hasSize(10);
            assertThat(server.headers).contains("Authorization: Bearer secret");
        }
    }

    @Test
    void failedWriteFailsTheRunAndCleansUp() throws IOException {
        try (var server =
                new ScriptedServer(route ->
                        route.equals("/add_binary_ids")
                                ? "HTTP/1.0 507 \r\n\r\ndisk full"
                                : loaded())) {
            assertThat(run(server.url(), "--steps ingest")).isEqualTo(1);
            assertThat(err.toString()).contains("5 of 5 writes failed", "disk full");
            assertThat(server.routes).endsWith("/drop_database");
        }
    }

    @Test
    void keptCollectionIsReusedOnlyAtTheSameScale() throws IOException {
        try (var server = new ScriptedServer(_ -> loaded())) {
            assertThat(run(server.url(), "--steps ingest --keep")).isZero();
            assertThat(run(server.url(), "--steps index")).isZero();
            assertThat(run(server.url(), "--steps index --scale 2")).isEqualTo(1);
            assertThat(err.toString()).contains("[10000,384]");
            assertThat(server.routes).doesNotContain("/drop_database");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--steps load",
                "--connections 0",
                "--rate NaN",
                "--name a/b",
                "--batch 0",
                "--filter libs",
                "--steps restart"
            })
    void invalidFlagIsNamedBeforeAnyRequest(String flag) throws IOException {
        try (var server = new ScriptedServer(_ -> loaded())) {
            assertThat(run(server.url(), flag)).isEqualTo(2);
            assertThat(err.toString()).startsWith(flag.substring(0, flag.indexOf(' ')));
            assertThat(server.routes).isEmpty();
        }
    }

    @Test
    void unusableServerIsNamed() throws IOException {
        try (var server = new ScriptedServer(_ -> "220 mail server ready\r\n")) {
            assertThat(run(server.url(), "--keep")).isEqualTo(1);
            assertThat(err.toString()).contains(server.url().toString(), "not HTTP");
        }
    }

    @Test
    void computedGroundTruthMatchesTheStoredOne() throws IOException {
        var data = new ScaledDataSet(SAMPLE, 1);

        assertThat(ExactNeighbors.compute(data, 5, 10))
                .isDeepEqualTo(Arrays.copyOf(data.groundTruth(10, 0), 5));
    }

    @Test
    void filteredGroundTruthIsTheMatchingPartOfTheFullRanking() throws IOException {
        var data = new ScaledDataSet(SAMPLE, 1);
        List<String> fields = data.fields();
        int[] expected =
                Arrays.stream(ExactNeighbors.compute(data, 1, 1_000)[0])
                        .filter(id -> fields.get(id).matches(".*\"section\": ?\"libs\".*"))
                        .limit(3)
                        .toArray();

        assertThat(
                        ExactNeighbors.compute(
                                data, 1, 3, FieldFilter.parse("section=libs").matches(data))[0])
                .isEqualTo(expected);
    }

    @Test
    void restartStepReportsTheRecoveryOrTheFailedCommand() throws IOException {
        String flags =
                "--steps restart --warm-up 0 --seconds 0.1 --connections 1 --format binary"
                        + " --restart-seconds 1 --restart-command ";
        try (var server = new ScriptedServer(_ -> loaded())) {
            assertThat(run(server.url(), flags + "true")).isZero();
            assertThat(out.toString()).contains("first_response_s=", "qps_by_window=");

            assertThat(run(server.url(), flags + "false")).isEqualTo(1);
            assertThat(err.toString()).contains("--restart-command", "status 1");
        }
    }

    @Test
    void perturbedRowsAreReproducibleAndNearTheirSource() throws IOException {
        var data = new ScaledDataSet(SAMPLE, 10);
        float[] source = data.row(7);
        float[] copy = data.row(5_007);
        double product = 0;
        for (int i = 0; i < source.length; i++) product += source[i] * copy[i];

        assertThat(product).isBetween(0.85, 0.93);
        assertThat(copy).isEqualTo(data.row(5_007)).isNotEqualTo(data.row(10_007));
    }

    private static String loaded() {
        return OK + "{\"params\":{\"exists\":true,\"shape\":[5000,384]}}";
    }

    private int run(URI url, String flags) {
        return new CommandLine(new ClusterBenchCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(("--url " + url + " --data " + SAMPLE + " " + flags).split(" ", -1));
    }
}
