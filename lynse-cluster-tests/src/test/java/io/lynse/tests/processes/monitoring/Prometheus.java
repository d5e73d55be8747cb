package io.lynse.tests.processes.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A real Prometheus, as {@code .ci/tools} fetches it. */
public final class Prometheus implements AutoCloseable {

    private final Process process;
    private final Api api;

    private Prometheus(Process process, Api api) {
        this.process = process;
        this.api = api;
    }

    /** @param configuration its file; data and log are put beside it */
    static Prometheus start(Path configuration) throws IOException {
        int port = FreePorts.find(1).getFirst();
        Path log = configuration.resolveSibling("prometheus.log");
        var command = List.of(program("prometheus"), "--config.file=" + configuration, "--storage.tsdb.path=" + configuration.resolveSibling("prometheus-data"),
                "--web.listen-address=127.0.0.1:" + port, "--log.level=warn");
        return new Prometheus(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start(), Api.at(port));
    }

    /** @return the path to a program of its package. Skips the test where it is missing, and fails it with CI=true. */
    public static String program(String name) {
        String found = Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(folder -> Path.of(folder, name)).filter(Files::isExecutable)
                .findFirst().map(Path::toString).orElse("");
        assumeTrue(!found.isEmpty() || "true".equals(System.getenv("CI")), name + " is not on the PATH: .ci/tools gets it");
        assertThat(found).as("%s on the PATH: .ci/tools gets it", name).isNotEmpty();
        return found;
    }

    /** @return the {@code data} of its answer */
    JsonNode get(String path) throws IOException {
        JsonNode answer = Api.JSON.readTree(api.get(path).text());
        assertThat(answer.at("/status").asString()).as("%s: %s", path, answer).isEqualTo("success");
        return answer.path("data");
    }

    /** Whether no scrape failed for long enough that every rule saw what the targets say now. */
    boolean reachesAll() throws IOException {
        JsonNode least = get("/api/v1/query?query=" + URLEncoder.encode("min(min_over_time(up[4s]))", StandardCharsets.UTF_8));
        return least.at("/result/0/value/1").asString().equals("1");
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
