package io.lynse.tests.processes.equal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The steps and checks that the tests of retention share. */
public final class RetentionSteps {
    /** The number of events that {@link #ingest} sends, each from another host. */
    public static final int EVENTS = 100;

    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private RetentionSteps() {}

    /** Replaces the lines after those of the fixture, which end within the cluster block. */
    public static void configure(EqualCluster cluster, Node node, String lines) throws IOException {
        Path file = cluster.configFile(node);
        Files.writeString(
                file,
                Files.readString(file).replaceAll("(?s)# test.*", "") + "# test\n" + lines + "\n");
    }

    public static void ingest(Node node) throws IOException {
        var lines = new StringBuilder();
        for (int i = 0; i < EVENTS; i++) lines.append("host=h").append(i).append(" level=info\n");
        node.api()
                .send(
                        "POST",
                        "/api/v1/ingest/raw",
                        Map.of("Content-Type", "text/plain"),
                        lines.toString().getBytes(StandardCharsets.UTF_8))
                .orFail("ingest");
    }

    private static long count(Node node) throws IOException {
        return node.api()
                .get("/api/v1/status")
                .orFail("status")
                .json()
                .at("/data/events/total")
                .asLong();
    }

    public static void awaitCount(Node node, long events) {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> count(node) == events);
    }

    /** A new retention is checked within seconds. The preview shows the cutoff of later checks. */
    public static void assertKept(Node node, long events) {
        await().during(Duration.ofSeconds(6))
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> count(node) == events);
        JsonNode preview =
                node.api()
                        .callWithRetry(
                                "/cluster/set-retention", Map.of("retention", retention(node)));
        assertThat(preview.at("/deletes/events").asLong(-1)).isZero();
    }

    public static String retention(Node node) {
        return EqualCluster.awaitStatus(node, _ -> true).at("/retention/retention").asString();
    }

    public static JsonNode awaitProblem(Node node, String code) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () ->
                                node.api()
                                        .get("/api/v1/cluster/health")
                                        .json()
                                        .at("/data/problems")
                                        .valueStream()
                                        .filter(problem ->
                                                problem.path("code").asString().equals(code))
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    public static String lynse(Node node, int exitCode, String... words) throws Exception {
        var command =
                new ArrayList<>(
                        List.of(
                                Repository.root().resolve("bin/lynse").toString(),
                                "retention",
                                "--url",
                                node.uri()));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
