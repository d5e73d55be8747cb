package io.lynse.tests.processes.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.cli.demo.LoadSampleCommand;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Runs {@code lynse load-sample} against a standalone node. */
class LoadSampleE2E {

    private static final Map<String, String> NATIVE =
            Map.of("database_name", "demo", "collection_name", "packages");
    private static final Map<String, String> QDRANT =
            Map.of("database_name", "qdrant", "collection_name", "packages");

    @Test
    void servesQdrantClientsAndNeitherDuplicatesNorOverwritesData(@TempDir Path directory)
            throws IOException {
        List<Integer> ports = FreePorts.find(2);
        Api api = Api.at(ports.get(0));
        Api qdrant = Api.at(ports.get(1));
        List<String> serve =
                List.of(
                        "serve",
                        "--host=127.0.0.1",
                        "--data-dir=data",
                        "--port=" + ports.get(0),
                        "--qdrant-http-port=" + ports.get(1));
        try (var node = LynseProcess.start("node", directory, Map.of(), serve)) {
            node.awaitReady(api);
            assertThat(loadSample(api)).doesNotContain("Skipped");

            assertThat(
                            qdrant.get("/collections")
                                    .json()
                                    .at("/result/collections/0/name")
                                    .asString())
                    .isEqualTo("packages");
            JsonNode payload =
                    qdrant.post(
                                    "/collections/packages/points/query",
                                    Map.of("query", 1, "with_payload", true))
                            .json()
                            .at("/result/points/0/payload");
            assertThat(payload.path("description").asString())
                    .containsIgnoringCase("window manager");
            assertThat(payload.propertyNames())
                    .containsExactlyInAnyOrder(
                            "name", "section", "priority", "installed_size", "description");

            // The user's collection has no dimension yet, so it would accept the sample's rows.
            api.call("/drop_collection", QDRANT);
            api.call("/required_collection", QDRANT);
            assertThat(loadSample(api))
                    .contains("Skipped qdrant/packages", "Wrote 5,000 vectors to demo/packages");

            assertThat(api.call("/collection_shape", QDRANT).at("/shape/0").asInt()).isZero();
            assertThat(api.call("/collection_shape", NATIVE).at("/shape/0").asInt())
                    .isEqualTo(5_000);
            JsonNode events = api.post("/api/v1/query", Map.of("q", "* | stats count")).json();
            assertThat(events.at("/data/rows/0/0").asInt()).isEqualTo(3_600);
            assertThat(api.get("/loki/api/v1/label/pod/values").json().path("data")).hasSize(12);
        }
    }

    private static String loadSample(Api api) {
        var output = new StringWriter();
        int exitCode =
                new CommandLine(new LoadSampleCommand())
                        .setOut(new PrintWriter(output))
                        .setErr(new PrintWriter(output))
                        .execute(
                                "--url=" + api.base(),
                                "--data=" + Repository.root().resolve("samples/debian-packages"));
        assertThat(exitCode).as("%s", output).isZero();
        return output.toString();
    }
}
