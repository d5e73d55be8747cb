package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class UsageCommandIT {

    private static final String USAGE =
            """
            {"unreachable_nodes": [%s], "usage": [
              {"key": "ops", "node": "a", "requests": 1, "ingest_bytes": 0, "active_queries": 0,
               "quotas": {}, "refused": {}},
              {"key": "shop", "node": "a", "requests": 10, "ingest_bytes": 1024, "active_queries": 1,
               "quotas": {"stored_bytes": 8192, "max_streams": 5}, "refused": {"stored_bytes": 2},
               "used": {"stored_bytes": 7168, "max_streams": 4}, "used_age_seconds": 600, "used_is_estimate": false},
              {"key": "shop", "node": "b", "requests": 5, "ingest_bytes": 1024, "active_queries": 2,
               "quotas": {"stored_bytes": 8192, "max_streams": 5}, "refused": {"max_streams": 1},
               "used": {"stored_bytes": 4096, "max_streams": 3}, "used_age_seconds": 4, "used_is_estimate": true},
              {"key": "unmeasured", "node": "b", "requests": 1, "ingest_bytes": 0, "active_queries": 0,
               "quotas": {"max_collections": 9}, "refused": {}}]}
            """;

    @AutoClose private final StubCoordinator server = new StubCoordinator();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    UsageCommandIT() throws IOException {}

    @Test
    void aKeyHasTheSumOfItsCountersAndItsNewestMeasurement() {
        serve("/api/v1/cluster/usage", USAGE.formatted(""));

        assertThat(run("usage")).isZero();

        assertThat(table())
                .containsExactly(
                        "KEY|REQUESTS|INGEST|QUERIES|REFUSED|STORED|COLLECTIONS|STREAMS|MEASURED",
                        "ops|1|0 B|0|0|-|-|-|-",
                        "shop|15|2.0 KiB|3|3|4.0 KiB of 8.0 KiB|-|3 of 5|4s ago (estimate)",
                        "unmeasured|1|0 B|0|0|-|? of 9|-|-");
    }

    @Test
    void anUnreachableNodeFailsTheCommandAfterTheRows() {
        serve("/api/v1/cluster/usage", USAGE.formatted("\"node-c\""));

        assertThat(run("usage", "keys", "--format=json")).isEqualTo(1);

        assertThat(out.toString().lines())
                .hasSize(3)
                .anyMatch(line -> line.contains("\"used\":{\"stored_bytes\":4096"));
        assertThat(err.toString()).contains("node-c");
    }

    @Test
    void theLargestOfManyStreamsComeFirst() {
        String streams =
                IntStream.range(0, 10_000)
                        .mapToObj(i -> "{\"name\": \"s" + i + "\", \"stored_bytes\": " + i + "}")
                        .collect(joining(","));
        serve("/api/v1/indexes", "{\"indexes\": [" + streams + "]}");

        assertThat(run("usage", "streams", "--limit=2", "--format=csv")).isZero();

        assertThat(table()).containsExactly("name,stored_bytes", "s9999,9999", "s9998,9998");
        assertThat(err.toString()).contains("2 of 10000");
    }

    @Test
    void anUnknownSizeComesFirstAndFailsTheCommand() {
        serve(
                "/api/v1/collections",
                """
                {"matching": 2, "collections": [{"database": "d", "name": "a", "stored_bytes": 2048},
                                                {"database": "d", "name": "b"}]}
                """);

        assertThat(run("usage", "collections")).isEqualTo(1);

        assertThat(table()).containsExactly("NAME|STORED", "d/b|-", "d/a|2.0 KiB");
    }

    @Test
    void anInvalidArgumentSendsNoRequest() {
        assertThat(run("usage", "streams", "--limit=0")).isEqualTo(2);
        assertThat(run("usage", "tenants")).isEqualTo(2);
        assertThat(server.requests()).isEmpty();
    }

    private void serve(String path, String data) {
        server.on(path, _ -> new Response(200, ("{\"data\": " + data + "}").getBytes(UTF_8)));
    }

    private List<String> table() {
        return out.toString().lines().map(line -> line.replaceAll(" {2,}", "|")).toList();
    }

    private int run(String... arguments) {
        CommandLine line =
                LynseMain.commandLine(arguments)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true));
        String port = String.valueOf(server.uri().getPort());
        return LynseMain.execute(line, Map.of(DefaultAddress.PORT_VARIABLE, port), arguments);
    }
}
