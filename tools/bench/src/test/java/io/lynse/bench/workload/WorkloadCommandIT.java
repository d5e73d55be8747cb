package io.lynse.bench.workload;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.lynse.bench.BenchMain;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

class WorkloadCommandIT {
    private final StringWriter err = new StringWriter();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Set<String> tenants = ConcurrentHashMap.newKeySet();
    @TempDir Path directory;

    @Test
    void wrongAnswersFailTheRunAndUrlsTakeTurns() throws IOException {
        assertThat(runAgents(204)).isOne();

        assertThat(err.toString()).contains("volume by namespace", "is 0, expected 800");
        assertThat(requests).filteredOn("POST /a/loki/api/v1/push"::equals).hasSize(2);
        assertThat(requests).filteredOn("POST /b/loki/api/v1/push"::equals).hasSize(2);
        assertOnlyItsOwnStreamWasUsedAndDropped();
    }

    @Test
    void aFailedRequestStopsTheRun() throws IOException {
        assertThat(runAgents(507)).isOne();

        assertThat(err.toString()).contains("HTTP 507");
        assertThat(requests).noneMatch(request -> request.startsWith("GET"));
        assertOnlyItsOwnStreamWasUsedAndDropped();
    }

    @ParameterizedTest
    @CsvSource({
        "vectors --nodes=2, --nodes",
        "vectors --server=victorialogs, --server",
        "vectors --server=qdrant, --server",
        "vectors --heap=much, --heap",
        "vectors --url=ftp://127.0.0.1:1, --url",
        "vectors --url=http://127.0.0.1:1 --heap=1g, --heap",
        "application --url=http://127.0.0.1:1 --points=210, --points",
        "application --url=http://127.0.0.1:1 --logs=absent, --logs",
        "application --url=http://127.0.0.1:1 --logs-program=absent, --logs-program",
        "agents --url=http://127.0.0.1:1 --logs=absent, --logs",
        "month --url=http://127.0.0.1:1 --logs=absent, --url",
        "month --server=qdrant --logs=absent, --server",
        "collections --url=http://127.0.0.1:1, --url"
    })
    void namesAnInvalidOption(String command, String option) {
        assertThat(run(command.split(" ", -1))).isEqualTo(2);
        assertThat(err.toString()).startsWith(option);
    }

    private void assertOnlyItsOwnStreamWasUsedAndDropped() {
        assertThat(tenants).singleElement().asString().startsWith("lynse_bench_");
        assertThat(requests).endsWith("DELETE /a/api/v1/indexes/" + tenants.iterator().next());
        assertThat(directory.resolve("scratch")).isEmptyDirectory();
    }

    private int runAgents(int pushStatus) throws IOException {
        Path logs = Files.writeString(directory.resolve("app.log"), "a line\n".repeat(20));
        byte[] empty = "{\"data\":{\"result\":[]}}".getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        String method = exchange.getRequestMethod();
                        exchange.getRequestBody().readAllBytes();
                        requests.add(method + " " + exchange.getRequestURI().getPath());
                        if (!method.equals("DELETE"))
                            tenants.add(
                                    String.valueOf(
                                            exchange.getRequestHeaders()
                                                    .getFirst("X-Scope-OrgID")));
                        exchange.getResponseHeaders().set("Connection", "close");
                        if (method.equals("POST")) {
                            exchange.sendResponseHeaders(pushStatus, -1);
                        } else {
                            exchange.sendResponseHeaders(200, empty.length);
                            exchange.getResponseBody().write(empty);
                        }
                    }
                });
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        try {
            return run(
                    "agents",
                    "--url=" + url + "/a," + url + "/b",
                    "--logs=" + logs,
                    "--lines=800",
                    "--time-scale=0.001",
                    "--scratch=" + directory.resolve("scratch"));
        } finally {
            server.stop(0);
        }
    }

    private int run(String... arguments) {
        return new CommandLine(new BenchMain())
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(err, true))
                .execute(arguments);
    }
}
