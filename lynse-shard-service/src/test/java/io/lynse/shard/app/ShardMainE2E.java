package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node as people start it, from the jar that the package phase built: how it says that it cannot start, and how it stops. */
@Tag("long")
class ShardMainE2E {

    private static final Path LAUNCHER = Path.of("..", "bin", "lynse");
    private static final Duration START_TIMEOUT = Duration.ofSeconds(300); // on a machine that does much else; a process that ends is noticed at once

    @TempDir
    Path directory;

    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void leaveNoProcess() throws InterruptedException {
        for (Process process : started) process.destroyForcibly().waitFor(); // before its folder is removed
    }

    @Test
    void drainsOnTermAndLosesNothingToKill() throws Exception {
        int port = FreePort.find();
        Process first = serve("--port", "" + port, "--data-dir=" + directory.resolve("data"));
        awaitReady(first, port);
        assertThat(Files.readString(out(first))).contains("Starting LynseDB server on 127.0.0.1:" + port + " (root: " + directory.resolve("data") + ")\n");
        assertThat(out(first)).content().as("the log in a file is JSON").contains("\"message\":\"grpc listening\"");
        post(port, "/create_database", "{\"database_name\":\"docs\"}");
        post(port, "/required_collection", "{\"database_name\":\"docs\",\"collection_name\":\"c\",\"dim\":1}");
        post(port, "/add", "{\"database_name\":\"docs\",\"collection_name\":\"c\",\"ids\":[1],\"vectors\":[[1]]}");
        first.destroyForcibly().waitFor();

        Process second = serve("--port", "" + port, "--data-dir", directory.resolve("data").toString());
        awaitReady(second, port);
        post(port, "/add", "{\"database_name\":\"docs\",\"collection_name\":\"c\",\"ids\":[2],\"vectors\":[[2]]}");
        second.destroy();
        assertThat(second.waitFor(1, TimeUnit.MINUTES)).as("stops on TERM").isTrue();

        Process third = serve("--port", "" + port, "--data-dir", directory.resolve("data").toString());
        awaitReady(third, port);
        assertThat(post(port, "/collection_shape", "{\"database_name\":\"docs\",\"collection_name\":\"c\"}")).contains("[2,1]");
    }

    @Test
    void anErrorAtTheStartIsOneLineAndNoStackTrace() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));
        Process unusable = serve("--port", "" + FreePort.find(), "--data-dir", file.toString());
        assertRefused(unusable, file.toString());

        assertRefused(serve("--prot", "1"), "--prot");

        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process late = serve("--port", "" + taken.getLocalPort(), "--data-dir", directory.resolve("data").toString());
            assertRefused(late, "port " + taken.getLocalPort() + " (HTTP)");
        }
    }

    @Test
    void printsTheVersionFromTheManifest() throws Exception {
        Process process = serve("--version");
        assertThat(process.waitFor()).isZero();
        assertThat(Files.readAllLines(out(process))).anyMatch(line -> line.matches("lynse \\d+\\.\\d+\\.\\d+.*"));
    }

    @Test
    void theTextLogHasReadableLinesAndNoFrameworkMessages() throws Exception {
        int port = FreePort.find();
        Process process = serve("--port=" + port, "--data-dir=" + directory.resolve("data"), "--log-format=text");
        awaitReady(process, port);
        await().atMost(START_TIMEOUT).untilAsserted(() -> assertThat(out(process)).content()
                .containsPattern("(?m)^[-0-9]+ [:.0-9]+ INFO  server started .*port=\"" + port + "\""));
        assertThat(out(process)).content().doesNotContain("@timestamp", "Tomcat", "Servlet", "ShardNode");
    }

    private void assertRefused(Process process, String named) throws Exception {
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        String all = Files.readString(out(process));
        assertThat(process.exitValue()).as(all).isNotZero();
        assertThat(all).contains(named).doesNotContain("\tat ").doesNotContain("Exception");
    }

    private Process serve(String... flags) throws IOException {
        var command = new ArrayList<>(List.of(LAUNCHER.toString(), "serve"));
        command.addAll(List.of(flags));
        var builder = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(directory.resolve("out-" + started.size()).toFile());
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("LYNSE_") || name.equals("PORT"));
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("LYNSE_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlynse.warm-up=false");
        Process process = builder.start();
        started.add(process);
        return process;
    }

    private Path out(Process process) {
        return directory.resolve("out-" + started.indexOf(process));
    }

    private void awaitReady(Process process, int port) {
        await().atMost(START_TIMEOUT).until(() -> {
            if (!process.isAlive()) throw new AssertionError(Files.readString(out(process)));
            try (var client = HttpClient.newHttpClient()) {
                return client.send(HttpRequest.newBuilder(uri(port, "/readyz")).build(), BodyHandlers.ofString()).statusCode() == 200;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    private static String post(int port, String path, String json) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var response = client.send(HttpRequest.newBuilder(uri(port, path)).header("content-type", "application/json").POST(BodyPublishers.ofString(json)).build(), BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    private static URI uri(int port, String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }
}
