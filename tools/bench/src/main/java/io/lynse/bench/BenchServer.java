package io.lynse.bench;

import io.lynse.events.query.QueryBuilder;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * A {@code lynse server} process without a result cache, and a client for it. The client is
 * blocking, because it shares the CPU with the node and the asynchronous JDK client costs more.
 */
final class BenchServer implements LogServer, AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int LOG_LINES_SHOWN = 20;

    private final Process process;
    private final int port;
    private final Path output;

    private BenchServer(Process process, int port, Path output) {
        this.process = process;
        this.port = port;
        this.output = output;
    }

    /**
     * Starts a single node, which keeps its data in {@code data} under the directory.
     *
     * @param storage additional keys of the configuration file's {@code storage} section
     */
    static BenchServer start(
            Path launcher, Path directory, String compression, Map<String, String> storage)
            throws IOException {
        return start(launcher, directory, compression, storage, freePorts(1).getFirst(), "");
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
        storage.forEach(
                (key, value) ->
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
        Path output = directory.resolve("node.log");
        var builder =
                new ProcessBuilder(launcher.toString(), "server", "--config", "node.yaml")
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        // A variable would override the file, and could point the node at a real data directory.
        builder.environment()
                .keySet()
                .removeIf(name -> name.matches("(LYNSE|LYNXDB)_(?!JAVA_OPTS$).*"));
        builder.environment()
                .put("LYNSE_AUTO_PREPARE", "false"); // it would disturb the measurement
        return new BenchServer(builder.start(), port, output);
    }

    /** Keeps all ports open until the last is found, so that they differ. */
    static List<Integer> freePorts(int count) throws IOException {
        var sockets = new ArrayList<ServerSocket>();
        try {
            while (sockets.size() < count)
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) socket.close();
        }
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
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!isReady()) {
            if (!process.isAlive() || System.nanoTime() > deadline)
                throw failure("the node did not start");
            Thread.sleep(POLL_INTERVAL);
        }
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
        Path status = Path.of("/proc/" + process.pid() + "/status");
        if (!Files.exists(status)) return OptionalLong.empty();
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst();
    }

    /** Stops the node gracefully, which writes a checkpoint. */
    void shutDown() throws IOException, InterruptedException {
        if (!process.isAlive()) throw failure("the node exited");
        process.destroy();
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            throw failure("the node did not stop");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Returns an exception with the end of the node's log, which is deleted with the directory. */
    BenchFailedException failure(String what) throws IOException {
        List<String> lines =
                new String(Files.readAllBytes(output), StandardCharsets.UTF_8).lines().toList();
        List<String> last =
                lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size());
        return new BenchFailedException(
                what + "\nThe node's log ends with:\n" + String.join("\n", last));
    }

    private boolean isReady() {
        try {
            return open("/readyz").getResponseCode() == 200;
        } catch (IOException notListening) {
            return false;
        }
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
