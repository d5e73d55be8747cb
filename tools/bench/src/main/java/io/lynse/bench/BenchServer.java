package io.lynse.bench;

import io.lynse.events.query.QueryBuilder;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * A {@code lynse server} process without a result cache, and a client for it. The client is
 * blocking, because it shares the CPU with the node and the asynchronous JDK client costs more.
 */
final class BenchServer implements LogServer, AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final ServerProcess process;
    private final int port;

    private BenchServer(ServerProcess process, int port) {
        this.process = process;
        this.port = port;
    }

    /**
     * Starts a single node, which keeps its data in {@code data} under the directory.
     *
     * @param storage additional keys of the configuration file's {@code storage} section
     */
    static BenchServer start(
            Path launcher, Path directory, String compression, Map<String, String> storage)
            throws IOException {
        return start(
                launcher,
                directory,
                compression,
                storage,
                ServerProcess.freePorts(1).getFirst(),
                "");
    }

    /** Starts a node with the given {@code cluster} block, which is empty for a single node. */
    static BenchServer start(
            Path launcher,
            Path directory,
            String compression,
            Map<String, String> storage,
            int port,
            String cluster)
            throws IOException {
        var extraLines = new StringBuilder();
        storage.forEach((key, value) ->
                extraLines.append("  %s: '%s'\n".formatted(key, value.replace("'", "''"))));
        Files.writeString(
                directory.resolve("node.yaml"),
                """
                listen: "127.0.0.1:%s"
                data_dir: data
                storage:
                  compression: %s
                  cache_max_bytes: 0
                """
                                .formatted(port, compression)
                        + extraLines
                        + cluster);
        List<String> command = List.of(launcher.toString(), "server", "--config", "node.yaml");
        return new BenchServer(new ServerProcess(command, directory, Map.of()), port);
    }

    /** Waits until every replica of the cluster is in sync. */
    void awaitReplicas() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (hasStaleReplica()) {
            if (System.nanoTime() > deadline) throw failure("a replica did not catch up");
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private boolean hasStaleReplica() throws IOException {
        try (InputStream in = open("/cluster_info").getInputStream()) {
            return JsonMapper.shared().readTree(in).findValuesAsString("state").contains("stale");
        }
    }

    void awaitReady() throws IOException, InterruptedException {
        process.awaitReady(port, "/readyz");
    }

    /** Stores the lines. Retries while the node applies backpressure. */
    @Override
    public void ingest(int load, int batch, byte[] lines) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            HttpURLConnection call = open("/api/v1/ingest/raw");
            call.setRequestProperty("Idempotency-Key", "load-" + load + "-batch-" + batch);
            call.setRequestProperty("X-Index", stream(load));
            String response = post(call, "text/plain", lines);
            int status = call.getResponseCode();
            if (status == 200) return;
            if (!List.of(429, 503, 504).contains(status) || System.nanoTime() > deadline) {
                throw failure("ingest returned HTTP " + status + ": " + response);
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    @Override
    public long countEvents(int load) throws IOException {
        return query(QueryBuilder.from(stream(load)).pipe("stats count").text())
                .at("/rows/0/0")
                .asLong(-1);
    }

    private static String stream(int load) {
        return load == 0 ? "main" : "load" + load;
    }

    /** Returns the {@code data} of the response. */
    @Override
    public JsonNode query(String query) throws IOException {
        HttpURLConnection call = open("/api/v1/query");
        String response =
                post(
                        call,
                        "application/json",
                        JsonMapper.shared().writeValueAsBytes(Map.of("q", query)));
        if (call.getResponseCode() != 200)
            throw failure("the query '" + query + "' failed: " + response);
        return JsonMapper.shared().readTree(response).path("data");
    }

    /** Returns the sum of the samples whose name and labels start with the text. */
    double metric(String prefix) throws IOException {
        try (InputStream in = open("/metrics").getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .mapToDouble(line -> Double.parseDouble(line.replaceFirst(".* ", "")))
                    .sum();
        }
    }

    /** Returns the highest resident set size so far. The result is empty except on Linux. */
    OptionalLong peakResidentBytes() throws IOException {
        return process.memoryBytes("VmHWM");
    }

    void shutDown() throws IOException, InterruptedException {
        process.shutDown();
    }

    @Override
    public void close() {
        process.close();
    }

    BenchFailedException failure(String what) throws IOException {
        return process.failure(what);
    }

    private HttpURLConnection open(String path) throws IOException {
        var call =
                (HttpURLConnection)
                        URI.create("http://127.0.0.1:" + port + path)
                                .toURL()
                                .openConnection(Proxy.NO_PROXY);
        call.setReadTimeout((int) TIMEOUT.toMillis());
        return call;
    }

    private static String post(HttpURLConnection call, String type, byte[] body)
            throws IOException {
        call.setRequestProperty("Content-Type", type);
        call.setDoOutput(true);
        try (OutputStream out = call.getOutputStream()) {
            out.write(body);
        }
        try (InputStream in =
                call.getResponseCode() < 400 ? call.getInputStream() : call.getErrorStream()) {
            return in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
