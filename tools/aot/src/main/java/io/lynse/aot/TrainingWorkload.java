package io.lynse.aot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.model.Deadline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;

/**
 * Sends typical writes, searches and log requests to a service on loopback. Each kind of request is
 * sent once or twice, which is enough to load its classes.
 */
final class TrainingWorkload {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    private static final Set<Integer> TEMPORARY = Set.of(429, 503, 504);
    private static final String JSON = "application/json";
    private static final String BINARY = "application/octet-stream";

    private static final int ROWS = 100;
    private static final int DIMENSION = 64;
    private static final int LOG_LINES = 200;
    private static final int ROW_BYTES_MAX = 256;

    private final int port;
    private final @Nullable String apiKey;
    private final BooleanSupplier isAlive;
    private final Random random = new Random(1);

    /**
     * Creates a workload.
     *
     * @param isAlive whether the processes of the service are still running
     */
    TrainingWorkload(int port, @Nullable String apiKey, BooleanSupplier isAlive) {
        this.port = port;
        this.apiKey = apiKey;
        this.isAlive = isAlive;
    }

    private record Target(String database, String name) {
        String json(String more) {
            return "{\"database_name\":\"%s\",\"collection_name\":\"%s\"%s}"
                    .formatted(database, name, more.isEmpty() ? "" : "," + more);
        }

        String query(boolean half) {
            return "?database_name=%s&collection_name=%s&dim=%s&vector_encoding=%s"
                    .formatted(database, name, DIMENSION, half ? "float16" : "float32");
        }
    }

    /** Waits until the service is ready, and sends all kinds of requests to a new database. */
    void run(String database) throws IOException, InterruptedException {
        send("/readyz", JSON, null);
        post(
                "/create_database",
                "{\"database_name\":\"" + database + "\",\"drop_if_exists\":true}");
        var target = new Target(database, "rows");
        post("/required_collection", target.json("\"dim\":" + DIMENSION));
        writeBinary("/add_binary_ids", target, true);
        ingestLogs(database); // the checkpoint moves these events to a segment
        post("/checkpoint", target.json(""));
        upsertJson(target);
        writeBinary("/upsert_records_binary", target, false);
        post("/delete", target.json("\"ids\":[1,2,3]"));
        search(target);
        post("/build_index", target.json("\"index_mode\":\"HNSW-L2\""));
        search(target);
        post("/query", target.json("\"where\":\"size < 10\",\"limit\":10"));
        post("/collection_shape", target.json(""));
        ingestLogs(database);
        queryLogs();
        for (String path : new String[] {"/metrics", "/health", "/list_databases"}) {
            send(path, JSON, null);
        }
        post("/drop_database", "{\"database_name\":\"" + database + "\"}");
    }

    /** Requests a switchover. On a busy machine it can fail, which only leaves less code cached. */
    void trySwitchover(String group) throws IOException {
        var _ =
                exchange(
                        "/cluster/switchover", JSON, UTF_8.encode("{\"group\":\"" + group + "\"}"));
    }

    private void writeBinary(String route, Target target, boolean half)
            throws IOException, InterruptedException {
        ByteBuffer body = vectors(ROWS, half);
        body.put("LDBF1".getBytes(UTF_8)).putInt(ROWS);
        for (int id = 0; id < ROWS; id++) {
            body.put((byte) 1).putInt(3);
            putString(putString(body, "name").put((byte) 6), "row-" + id);
            putString(body, "size").put((byte) 4).putLong(id);
            String text = (id % 50 == 0 ? "résumé " : "text ").repeat(1 + id % 20);
            putString(putString(body, "text").put((byte) 6), text);
        }
        send(
                route
                        + target.query(half)
                        + "&return_ids=false&ids_encoding=range&ids_start=0&n_vectors="
                        + ROWS,
                BINARY,
                body.flip());
    }

    private void upsertJson(Target target) throws IOException, InterruptedException {
        var ids = new StringJoiner(",", "\"ids\":[", "]");
        var vectors = new StringJoiner(",", ",\"vectors\":[", "]");
        var fields = new StringJoiner(",", ",\"fields\":[", "]");
        for (int id = 0; id < ROWS; id++) {
            ids.add(Integer.toString(id));
            vectors.add(jsonVector());
            fields.add("{\"name\":\"row-" + id + "\",\"size\":" + id + "}");
        }
        post("/upsert", target.json(ids.toString() + vectors + fields));
    }

    private void search(Target target) throws IOException, InterruptedException {
        send("/search_binary" + target.query(true), BINARY, vectors(1, true).flip());
        String vector = "\"vector\":" + jsonVector();
        post("/search", target.json(vector));
        post("/search", target.json(vector + ",\"where\":\"size > 50\",\"return_fields\":true"));
    }

    private void ingestLogs(String source) throws IOException, InterruptedException {
        var lines = new StringJoiner("\n");
        for (int i = 0; i < LOG_LINES; i++) {
            String format =
                    i % 2 == 0
                            ? "{\"time\":\"%s\",\"level\":\"%s\",\"host\":\"%s-%s\",\"status\":%s,\"id\":\"%s\"}"
                            : "%s level=%s host=%s-%s status=%s id=%s request completed";
            lines.add(
                    format.formatted(
                            Instant.now().minusSeconds(i),
                            i % 9 == 0 ? "error" : "info",
                            source,
                            i % 7,
                            200 + i % 5,
                            requestId(i)));
        }
        send("/api/v1/ingest/raw", "text/plain", UTF_8.encode(lines.toString()));
    }

    private static String requestId(int line) {
        return HexFormat.of().toHexDigits(new Random(line).nextLong());
    }

    private void queryLogs() throws IOException, InterruptedException {
        for (String query :
                List.of(
                        "id=" + requestId(1),
                        requestId(2),
                        "completed status>200 | head 10",
                        "from main | top host",
                        "level=error | timechart span=1m count",
                        "* | stats count, avg(status), p95(status) by host | sort -count")) {
            post("/api/v1/query", "{\"q\":\"" + query + "\"}");
        }
    }

    /** Returns a buffer that holds random vectors, and has room for their fields. */
    private ByteBuffer vectors(int rows, boolean half) {
        ByteBuffer body =
                ByteBuffer.allocate(rows * (DIMENSION * Float.BYTES + ROW_BYTES_MAX))
                        .order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < rows * DIMENSION; i++) {
            float value = random.nextFloat() - 0.5f;
            if (half) body.putShort(Float.floatToFloat16(value));
            else body.putFloat(value);
        }
        return body;
    }

    private String jsonVector() {
        var values = new StringJoiner(",", "[", "]");
        for (int i = 0; i < DIMENSION; i++) {
            values.add(Double.toString(random.nextFloat() - 0.5f));
        }
        return values.toString();
    }

    private static ByteBuffer putString(ByteBuffer body, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return body.putInt(bytes.length).put(bytes);
    }

    private void post(String path, String json) throws IOException, InterruptedException {
        send(path, JSON, UTF_8.encode(json));
    }

    /** Sends a request until it succeeds, fails permanently or times out. No body means GET. */
    private void send(String path, String type, @Nullable ByteBuffer body)
            throws IOException, InterruptedException {
        Deadline deadline = Deadline.after(TIMEOUT);
        while (true) {
            Response response = exchange(path, type, body);
            if (response.status() == 200) return;
            if (!isAlive.getAsBoolean()) {
                throw new IOException("a service exited before the response to " + path);
            }
            if (!TEMPORARY.contains(response.status()) || deadline.passed()) {
                throw new IOException(
                        path + " returned status " + response.status() + ": " + response.text());
            }
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    private record Response(int status, String text) {}

    private Response exchange(String path, String type, @Nullable ByteBuffer body)
            throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        connection.setRequestProperty("Accept", "*/*");
        if (apiKey != null) connection.setRequestProperty("Authorization", "Bearer " + apiKey);
        try {
            if (body != null) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", type);
                connection.getOutputStream().write(body.array(), body.arrayOffset(), body.limit());
            }
            int status = connection.getResponseCode();
            try (InputStream in =
                    status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
                return new Response(status, in == null ? "" : new String(in.readAllBytes(), UTF_8));
            }
        } catch (ConnectException notListening) {
            return new Response(503, String.valueOf(notListening.getMessage()));
        }
    }
}
