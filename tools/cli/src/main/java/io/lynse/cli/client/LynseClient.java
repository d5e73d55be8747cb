package io.lynse.cli.client;

import static io.lynse.cli.client.LogsClient.encode;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import javax.net.ssl.SSLContext;

/**
 * A client for the public HTTP API of a coordinator or a node. It is thread-safe: each concurrent
 * call uses its own keep-alive connection.
 *
 * <p>Calls throw {@link HttpStatusException} if the status is not 200 or 204, and {@link
 * LynseUnreachable} if no response arrives.
 */
public final class LynseClient implements AutoCloseable {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String JSON_TYPE = "application/json";
    private static final String BINARY_TYPE = "application/octet-stream";

    private final URI base;
    private final Duration timeout;
    private final Connection http;

    /**
     * Creates a client.
     *
     * @param base for example {@code http://127.0.0.1:7637}
     * @param apiKey sent as a bearer token, or null for no authentication
     * @param timeout the timeout of one call, including the time to connect
     */
    public LynseClient(URI base, @Nullable String apiKey, Duration timeout) {
        this(base, apiKey, timeout, null);
    }

    /**
     * Creates a client that verifies the server with {@code tls}, or with the JVM's default if
     * null.
     */
    public LynseClient(
            URI base, @Nullable String apiKey, Duration timeout, @Nullable SSLContext tls) {
        this.base = base;
        this.timeout = timeout;
        this.http = new Connection(base, apiKey, timeout, tls);
    }

    /**
     * Returns whether the service reports that it is ready. Returns false if it does not respond.
     */
    public boolean isReady() {
        try {
            exchange(request("/readyz").GET().build());
            return true;
        } catch (HttpStatusException | LynseUnreachable notReady) {
            return false;
        }
    }

    /** Returns the {@code params} of {@code /cluster_info}, without the collections. */
    public JsonNode clusterInfo() {
        return params(
                exchange(request("/cluster_info?tables=false&collections=false").GET().build()));
    }

    /**
     * Returns the {@code data} of {@code /api/v1/cluster/status}. The result is empty if the route
     * does not exist.
     */
    public Optional<JsonNode> clusterStatus() {
        JsonNode body = getIfPresent("/api/v1/cluster/status");
        return body.isMissingNode() ? Optional.empty() : Optional.of(body.path("data"));
    }

    /** Returns the JSON body of a GET route, or a missing node if the status is 404. */
    public JsonNode getIfPresent(String path) {
        try {
            return JSON.readTree(exchange(request(path).GET().build()));
        } catch (HttpStatusException failure) {
            if (failure.isNotFound()) return JSON.missingNode();
            throw failure;
        } catch (JacksonException notJson) {
            throw new HttpStatusException(
                    path, 200, "the body is not JSON. Check --url.", http.hasKey());
        }
    }

    /**
     * Drops a log stream, or only counts its events, and returns the {@code data} of the response.
     */
    public JsonNode dropStream(String name, boolean dryRun) {
        String path = "/api/v1/indexes/" + encode(name) + "?dry_run=" + dryRun;
        return JSON.readTree(exchange(request(path).DELETE().build())).path("data");
    }

    /** Returns the address of the server. */
    public URI base() {
        return base;
    }

    /** Posts a JSON body to any route and returns the {@code params} of the response. */
    public JsonNode call(String path, Map<String, ?> body) {
        return params(exchange(json(path, JSON.writeValueAsString(body))));
    }

    /** Like {@link #call}, but retries matching failures through {@link Retry}. */
    public JsonNode callWithRetry(
            String path, Map<String, ?> body, Predicate<HttpStatusException> retryable) {
        return Retry.get(retryable, () -> call(path, body));
    }

    public List<String> databases() {
        HttpRequest request = request("/list_databases").GET().build();
        return params(
                        Retry.get(
                                HttpStatusException::isRetryableIfIdempotent,
                                () -> exchange(request)))
                .path("databases")
                .valueStream()
                .map(JsonNode::stringValue)
                .toList();
    }

    /** Posts a JSON body and returns the unparsed response. */
    public byte[] callForBytes(String path, Map<String, ?> body) {
        return exchange(json(path, JSON.writeValueAsString(body)));
    }

    /** Returns the unparsed response of a GET route, which is empty if the status is 204. */
    public byte[] getBytes(String path) {
        return exchange(request(path).GET().build());
    }

    /** Posts a binary body and returns the unparsed response. */
    public byte[] postBytes(String path, byte[] body) {
        return exchange(binary(path, body));
    }

    /** Posts a write. If the same request is sent again with this key, it is applied only once. */
    public void write(String path, String contentType, byte[] body, String idempotencyKey) {
        exchange(
                request(path)
                        .header("Content-Type", contentType)
                        .header("Idempotency-Key", idempotencyKey)
                        .POST(BodyPublishers.ofByteArray(body))
                        .build());
    }

    /** Runs an operator command and returns the coordinator's response as JSON. */
    public String runOperatorCommand(String command, Map<String, Object> body) {
        return call("/cluster/" + command, body).toString();
    }

    public long countRows(Target target) {
        return call("/collection_shape", requestBody(target)).path("shape").path(0).longValue();
    }

    /**
     * Adds rows with consecutive ids from {@code firstId}, and returns when they are acknowledged.
     *
     * @param vectors half floats, little-endian, in row-major order
     * @param fields an LDBF1 payload with one record per row
     */
    public void addHalfFloats(
            Target target, int dim, long firstId, int rows, byte[] vectors, ByteBuffer fields) {
        String path =
                "/add_binary_ids?"
                        + query(target, dim)
                        + "&n_vectors="
                        + rows
                        + "&vector_encoding=float16&ids_encoding=range&ids_start="
                        + firstId
                        + "&return_ids=false";
        // The JDK client accepts a body in parts only as a list of arrays. One copy here is
        // cheaper.
        byte[] body =
                ByteBuffer.allocate(vectors.length + fields.remaining())
                        .put(vectors)
                        .put(fields)
                        .array();
        exchange(binary(path, body));
    }

    /**
     * Returns the ids of up to {@code k} nearest rows, best first. The vector is little-endian half
     * floats.
     */
    public long[] searchIds(Target target, int dim, byte[] vector, int k) {
        byte[] block =
                exchange(
                        binary(
                                "/search_binary?"
                                        + query(target, dim)
                                        + "&k="
                                        + k
                                        + "&return_fields=false&nprobe=10&approx=false&eps=0.0001&vector_encoding=float16",
                                vector));
        return SearchBlock.ids(block);
    }

    /** Searches through the JSON route and returns up to {@code k} rows, best first. */
    public List<SearchHit> search(Target target, float[] vector, int k) {
        JsonNode items =
                params(exchange(json("/search", searchBody(target, vector, k)))).path("items");
        var found = new ArrayList<SearchHit>();
        for (int i = 0; i < items.path("ids").size(); i++) {
            Map<String, String> texts =
                    items.path("fields").path(i).properties().stream()
                            .filter(field -> field.getValue().isString())
                            .collect(
                                    Collectors.toMap(
                                            Map.Entry::getKey,
                                            field -> field.getValue().stringValue()));
            found.add(
                    new SearchHit(
                            items.path("ids").path(i).longValue(),
                            items.path("scores").path(i).doubleValue(),
                            texts));
        }
        return found;
    }

    /** Returns the JSON body that {@link #search} sends. */
    public static String searchBody(Target target, float[] vector, int k) {
        Map<String, Object> body = requestBody(target);
        body.put("vector", vector);
        body.put("k", k);
        body.put("return_fields", true);
        return JSON.writeValueAsString(body);
    }

    @Override
    public void close() {
        http.close();
    }

    /** Returns a mutable request body that names the collection. */
    public static Map<String, Object> requestBody(Target target) {
        var body = new LinkedHashMap<String, Object>();
        body.put("database_name", target.database());
        body.put("collection_name", target.collection());
        return body;
    }

    /** Returns the query parameters that every binary route requires. */
    public static String query(Target target, int dim) {
        return "database_name="
                + encode(target.database())
                + "&collection_name="
                + encode(target.collection())
                + "&dim="
                + dim;
    }

    private HttpRequest json(String path, String body) {
        return request(path)
                .header("Content-Type", JSON_TYPE)
                .POST(BodyPublishers.ofString(body))
                .build();
    }

    private HttpRequest binary(String path, byte[] body) {
        return request(path)
                .header("Content-Type", BINARY_TYPE)
                .POST(BodyPublishers.ofByteArray(body))
                .build();
    }

    private HttpRequest.Builder request(String path) {
        return http.request(path, timeout);
    }

    private byte[] exchange(HttpRequest request) {
        HttpResponse<byte[]> response;
        try {
            response = http.send(request, BodyHandlers.ofByteArray());
        } catch (IOException failure) {
            throw new LynseUnreachable(base, failure);
        }
        if (response.statusCode() != 200 && response.statusCode() != 204) {
            throw new HttpStatusException(
                    request.uri().getPath(),
                    response.statusCode(),
                    errorText(response.body()),
                    http.hasKey());
        }
        return response.body();
    }

    private static JsonNode params(byte[] body) {
        return JSON.readTree(body).path("params");
    }

    private static String errorText(byte[] body) {
        String text = new String(body, StandardCharsets.UTF_8);
        try {
            JsonNode error = JSON.readTree(text).path("error");
            if (error.path("message").isString()) return error.path("message").stringValue();
            return error.isString() ? error.stringValue() : text;
        } catch (JacksonException notJson) {
            return text;
        }
    }

    /** Decodes a {@code /search_binary} response: u32 n, n u64 ids, n f32 scores, then fields. */
    private static final class SearchBlock {
        static long[] ids(byte[] block) {
            ByteBuffer in = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
            long[] ids = new long[in.getInt()];
            in.asLongBuffer().get(ids);
            return ids;
        }
    }
}
