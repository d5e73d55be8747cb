package io.lynse.tests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.bench.BenchMain;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs the workloads of {@code lynse bench} that need servers of their own. */
class BenchWorkloadsE2E {
    @TempDir Path directory;

    @Test
    void monthGetsTheExpectedAnswersFromTheStore() throws IOException {
        Path logs =
                Files.writeString(
                        directory.resolve("app.log"),
                        "job 1234567 FAILED\n\"a\\b\" größe=1\nok\n".repeat(9));

        JsonNode rows = run("month", "--logs=" + logs, "--lines=40000", "--delay-ms=5");

        assertThat(rows.findValues("ms")).hasSize(30);
        assertThat(rows.at("/store/remote_percent").asDouble()).isBetween(50.0, 100.0);
        JsonNode first = rows.required("newest lines of a pod");
        assertThat(first.required("round_trips").asLong())
                .isBetween(1L, first.required("gets").asLong());
        assertThat(first.required("ms").asDouble()).isGreaterThan(5);
        assertThat(first.required("downloaded_mib").asDouble()).isPositive();
    }

    @Test
    void collectionsCountsEveryWriteAfterAKill() {
        JsonNode rows =
                run(
                        "collections",
                        "--data=" + Repository.root().resolve("samples/debian-packages"),
                        "--collections=12",
                        "--nodes=3");

        assertThat(rows.at("/one node killed: 20 writes a second/requests").asInt()).isEqualTo(4);
        assertThat(rows.at("/restarted: count each/requests").asInt()).isEqualTo(12);
        assertThat(rows.at("/idle/node_mappings").asInt()).isPositive();
        assertThat(rows.at("/idle/node_open_files").asInt()).isPositive();
    }

    @Test
    void theApplicationBesideLogAgentsCountsEveryPushedLine() throws IOException {
        Path logs =
                Files.writeString(
                        directory.resolve("app.log"),
                        "job 1234567 FAILED\n[\"1000000000000000000\",\"größe\"]\nok\n".repeat(9));

        JsonNode rows =
                run(
                        "application",
                        "--data=" + Repository.root().resolve("samples/debian-packages"),
                        "--points=400",
                        "--logs=" + logs);

        // More lines than the 51 encoded pushes have, so repetitions were not taken for retries.
        assertThat(rows.at("/idle/lines").asLong()).isGreaterThan(100_000);
        assertThat(rows.at("/count of all lines: queries/requests").asInt()).isOne();
        assertThat(rows.at("/round 3, together: panels/requests").asInt()).isEqualTo(4);
        assertThat(rows.at("/round 3, together: searches/cpu_percent").asDouble()).isPositive();
    }

    /** Returns an object with the results by name. */
    private JsonNode run(String... command) {
        Path scratch = directory.resolve("scratch");
        var arguments = new ArrayList<>(List.of(command));
        arguments.addAll(
                List.of(
                        "--program=" + Repository.root().resolve("bin/lynse"),
                        "--scratch=" + scratch,
                        "--time-scale=0.02",
                        "--json"));
        var out = new StringWriter();
        var err = new StringWriter();
        int code =
                new CommandLine(new BenchMain())
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .execute(arguments.toArray(String[]::new));
        assertThat(code).as(err.toString()).isZero();
        assertThat(scratch).isEmptyDirectory();
        Map<String, JsonNode> rows = new HashMap<>();
        for (JsonNode row : Api.JSON.readTree(out.toString()).required("results"))
            rows.put(row.required("name").asString(), row);
        return Api.JSON.valueToTree(rows);
    }
}
