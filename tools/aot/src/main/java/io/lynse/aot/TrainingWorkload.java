package io.lynse.aot;

import static io.lynse.aot.TrainingClient.JSON;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.BooleanSupplier;

/**
 * Sends typical writes, searches and log requests to a service on loopback. Each kind of request is
 * sent once or twice, which is enough to load its classes.
 */
final class TrainingWorkload {

    private static final String BINARY = "application/octet-stream";

    private static final int ROWS = 100;
    private static final int DIMENSION = 64;
    private static final int LOG_LINES = 200;
    private static final int ROW_BYTES_MAX = 256;

    private final TrainingClient client;
    private final Random random = new Random(1);

    /**
     * Creates a workload.
     *
     * @param isAlive whether the processes of the service are still running
     */
    TrainingWorkload(int port, @Nullable String apiKey, BooleanSupplier isAlive) {
        client = new TrainingClient(port, apiKey, isAlive);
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
        client.get("/readyz");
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
        queryLogQl();
        for (String path : new String[] {"/metrics", "/health", "/list_databases"}) {
            client.get(path);
        }
        post("/drop_database", "{\"database_name\":\"" + database + "\"}");
    }

    /** Waits until a replica is in sync, so that the following writes are replicated. */
    void awaitReplica() throws IOException, InterruptedException {
        client.awaitText("/cluster_info", "\"active\"");
    }

    /** Requests a switchover. On a busy machine it can fail, which only leaves less code cached. */
    void trySwitchover(String group) throws IOException {
        var _ =
                client.exchange(
                        "POST",
                        "/cluster/switchover",
                        JSON,
                        UTF_8.encode("{\"group\":\"" + group + "\"}"));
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
        client.send(
                "POST",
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
        client.send("POST", "/search_binary" + target.query(true), BINARY, vectors(1, true).flip());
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
        client.send("POST", "/api/v1/ingest/raw", "text/plain", UTF_8.encode(lines.toString()));
        pushToLoki(source, lines.toString());
    }

    private void pushToLoki(String job, String lines) throws IOException, InterruptedException {
        var entries = new StringJoiner(",");
        long nanos = System.currentTimeMillis() * 1_000_000;
        for (String line : lines.lines().toList())
            entries.add("[\"" + nanos-- + "\",\"" + line.replace("\"", "\\\"") + "\"]");
        post(
                "/loki/api/v1/push",
                "{\"streams\":[{\"stream\":{\"job\":\"%s\"},\"values\":[%s]}]}"
                        .formatted(job, entries));
    }

    private void queryLogQl() throws IOException, InterruptedException {
        String queries =
                """
                {job=~".+"} |= "completed" != "debug" | logfmt | status > 200
                {job=~"[a-z]+"} |~ "(?i)error" | json | line_format "{{.host}} {{if eq .level `info`}}ok{{end}}"
                {job!=""} |~ "level.*id" | pattern "<_> <rest>" | regexp "id=(?P<id>[0-9a-f]+)" | drop rest
                sum by (detected_level) (count_over_time({service_name=~".+"} |= "host" [5m]))
                topk(3, sum by (host) (rate({job!=""} | json | __error__="" [5m]))) or vector(0)
                quantile_over_time(0.9, {job!=""} | logfmt | unwrap status | __error__="" [5m]) by (host)
                avg(bytes_over_time({job!=""} [5m]) / count_over_time({job!=""} [5m]))
                """;
        long end = Instant.now().getEpochSecond() + 60;
        for (String query : queries.lines().toList())
            client.get(
                    "/loki/api/v1/query_range?step=60&end="
                            + end
                            + "&query="
                            + URLEncoder.encode(query, UTF_8));
        client.get("/loki/api/v1/labels");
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
        client.send("POST", path, JSON, UTF_8.encode(json));
    }
}
