package io.lynse.tests.processes.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Programs;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real Prometheus process. {@code .ci/tools} installs the program. */
final class Prometheus implements AutoCloseable {

    private final Process process;
    private final Api api;

    private Prometheus(Process process, Api api) {
        this.process = process;
        this.api = api;
    }

    /** Starts Prometheus with a configuration file. Its data and log go to the same directory. */
    static Prometheus start(Path configuration) throws IOException {
        int port = FreePorts.find(1).getFirst();
        Path log = configuration.resolveSibling("prometheus.log");
        var command =
                List.of(
                        Programs.require("prometheus"),
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + configuration.resolveSibling("prometheus-data"),
                        "--web.listen-address=127.0.0.1:" + port,
                        "--log.level=warn");
        return new Prometheus(
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start(),
                Api.at(port));
    }

    /** Calls the Prometheus API and returns the {@code data} of the response. */
    JsonNode get(String path) throws IOException {
        JsonNode response = Api.JSON.readTree(api.get(path).text());
        assertThat(response.at("/status").asString())
                .as("%s: %s", path, response)
                .isEqualTo("success");
        return response.path("data");
    }

    /**
     * Returns whether all recent scrapes succeeded, so that every rule has seen the targets'
     * current metrics.
     */
    boolean allTargetsUp() throws IOException {
        JsonNode minimum =
                get(
                        "/api/v1/query?query="
                                + URLEncoder.encode(
                                        "min(min_over_time(up[4s]))", StandardCharsets.UTF_8));
        return minimum.at("/result/0/value/1").asString().equals("1");
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) process.destroyForcibly();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
        }
    }
}
