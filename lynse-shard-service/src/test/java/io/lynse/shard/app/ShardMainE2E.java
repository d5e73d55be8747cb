package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Starts the packaged jar through the launcher, as users do, and tests startup errors and shutdown.
 */
class ShardMainE2E {

    // Allows for a busy machine; an exited process is detected immediately.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    @TempDir Path directory;

    private final List<LynseProcess> started = new ArrayList<>();

    @AfterEach
    void killProcesses() {
        for (LynseProcess process : started) process.kill(); // before its directory is deleted
    }

    @Test
    void drainsOnTermAndLosesNothingToKill() throws Exception {
        int port = FreePorts.find(1).getFirst();
        LynseProcess first = serve("--port", "" + port, "--data-dir=" + directory.resolve("data"));
        first.awaitReady(Api.at(port));
        assertThat(first.output())
                .contains(
                        "Starting LynseDB server on 127.0.0.1:"
                                + port
                                + " (root: "
                                + directory.resolve("data")
                                + ")\n");
        assertThat(first.output())
                .as("the log in a file is JSON")
                .contains("\"message\":\"grpc listening\"");
        post(port, "/create_database", "{\"database_name\":\"docs\"}");
        post(
                port,
                "/required_collection",
                "{\"database_name\":\"docs\",\"collection_name\":\"c\",\"dim\":1}");
        post(
                port,
                "/add",
                "{\"database_name\":\"docs\",\"collection_name\":\"c\",\"ids\":[1],\"vectors\":[[1]]}");
        ingest(port, "first");
        first.kill();

        LynseProcess second =
                serve("--port", "" + port, "--data-dir", directory.resolve("data").toString());
        second.awaitReady(Api.at(port));
        post(
                port,
                "/add",
                "{\"database_name\":\"docs\",\"collection_name\":\"c\",\"ids\":[2],\"vectors\":[[2]]}");
        ingest(port, "first"); // a retry
        ingest(port, "second");
        second.stop(Duration.ofMinutes(1));

        LynseProcess third =
                serve("--port", "" + port, "--data-dir", directory.resolve("data").toString());
        third.awaitReady(Api.at(port));
        assertThat(
                        post(
                                port,
                                "/collection_shape",
                                "{\"database_name\":\"docs\",\"collection_name\":\"c\"}"))
                .contains("[2,1]");

        // The stream has a commit, and the log has an entry after it.
        ingest(port, "third");
        third.kill();
        serve("--port", "" + port, "--data-dir", directory.resolve("data").toString())
                .awaitReady(Api.at(port));
        assertThat(
                        Api.at(port)
                                .post("/api/v1/query", Map.of("q", "from app"))
                                .orFail("query")
                                .json()
                                .at("/data/events")
                                .valueStream()
                                .map(event -> event.path("_raw").asString()))
                .containsExactlyInAnyOrder("first", "second", "third");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void reportsALackOfFileDescriptorsUntilItEnds() throws Exception {
        int port = FreePorts.find(1).getFirst();
        LynseProcess node = serve("--port", "" + port, "--data-dir=" + directory.resolve("data"));
        Api api = Api.at(port);
        node.awaitReady(api);
        assertThat(problemCodes(api)).doesNotContain("too_many_open_files");

        // The client reuses its connection, because the node cannot accept another.
        node.limitOpenFiles(3);
        assertThat(api.get("/readyz").status()).isEqualTo(503);
        assertThat(api.get("/healthz").status()).isEqualTo(200);
        assertThat(api.get("/health").json().at("/data/degraded").asBoolean()).isTrue();
        assertThat(problemCodes(api))
                .contains("too_many_open_files")
                .doesNotContain("data_corrupt");

        node.limitOpenFiles(1024);
        node.awaitReady(api);
        assertThat(problemCodes(api)).doesNotContain("too_many_open_files", "data_corrupt");
        ingest(port, "after the shortage");
    }

    private static List<String> problemCodes(Api api) throws IOException {
        return api.get("/api/v1/cluster/health").json().findValuesAsString("code");
    }

    /** Stores one event, whose line is also its idempotency key. */
    private static void ingest(int port, String line) throws IOException {
        Api.at(port)
                .send(
                        "POST",
                        "/api/v1/ingest/raw",
                        Map.of("X-Index", "app", "Idempotency-Key", line),
                        line.getBytes(StandardCharsets.UTF_8))
                .orFail("ingest");
    }

    @Test
    void startupErrorIsOneLineWithoutStackTrace() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));
        LynseProcess unusable =
                serve("--port", "" + FreePorts.find(1).getFirst(), "--data-dir", file.toString());
        assertStartupFails(unusable, file.toString());

        assertStartupFails(serve("--prot", "1"), "--prot");

        try (var occupied = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            LynseProcess late =
                    serve(
                            "--port",
                            "" + occupied.getLocalPort(),
                            "--data-dir",
                            directory.resolve("data").toString());
            assertStartupFails(late, "port " + occupied.getLocalPort() + " (HTTP)");
        }
    }

    @Test
    void printsTheVersionFromTheManifest() throws Exception {
        LynseProcess process = serve("--version");
        assertThat(process.awaitExit()).isZero();
        assertThat(process.output().lines())
                .anyMatch(line -> line.matches("lynse \\d+\\.\\d+\\.\\d+.*"));
    }

    @Test
    void theTextLogHasReadableLinesAndNoFrameworkMessages() throws Exception {
        int port = FreePorts.find(1).getFirst();
        LynseProcess process =
                serve(
                        "--port=" + port,
                        "--data-dir=" + directory.resolve("data"),
                        "--log-format=text");
        process.awaitReady(Api.at(port));
        await().atMost(START_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(process.output())
                                .containsPattern(
                                        "(?m)^[-0-9]+ [:.0-9]+ INFO  server started"
                                                + " .*port=\""
                                                + port
                                                + "\""));
        assertThat(process.output()).doesNotContain("@timestamp", "Tomcat", "Servlet", "ShardNode");
        String beforeFirstEvent = process.output().split("(?m)^[-0-9]+ [:.0-9]+ ", 2)[0];
        assertThat(beforeFirstEvent).containsPattern("Console: +http://.*:" + port + "/console/");
    }

    private void assertStartupFails(LynseProcess process, String expectedText) {
        int exitCode = process.awaitExit();
        String all = process.output();
        assertThat(exitCode).as(all).isNotZero();
        assertThat(all).contains(expectedText).doesNotContain("\tat ").doesNotContain("Exception");
    }

    private LynseProcess serve(String... flags) throws IOException {
        var arguments = new ArrayList<>(List.of("serve"));
        arguments.addAll(List.of(flags));
        var environment =
                Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "LYNSE_JAVA_OPTS",
                        "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlynse.warm-up=false");
        LynseProcess process =
                LynseProcess.start("out-" + started.size(), directory, environment, arguments);
        started.add(process);
        return process;
    }

    private static String post(int port, String path, String json) throws IOException {
        return Api.at(port).postJson(path, json).orFail(path).text();
    }
}
