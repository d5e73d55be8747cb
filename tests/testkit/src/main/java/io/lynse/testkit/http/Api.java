package io.lynse.testkit.http;

import static org.awaitility.Awaitility.await;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/**
 * A plain HTTP client for one server. Thread-safe.
 *
 * @param base {@code http://host:port}
 * @param apiKey sent as a bearer token unless a request has its own, or empty for none
 * @param timeout the timeout of one request
 * @param client shared by all instances that trust the same certificates
 */
public record Api(String base, String apiKey, Duration timeout, HttpClient client) {

    public static final JsonMapper JSON = JsonMapper.shared();

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient CLIENT = clientBuilder().build();

    private static HttpClient.Builder clientBuilder() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(10));
    }

    public Api(String base, String apiKey) {
        this(base, apiKey, REQUEST_TIMEOUT, CLIENT);
    }

    public static Api at(int port) {
        return new Api("http://127.0.0.1:" + port, "");
    }

    public Api withKey(String key) {
        return new Api(base, key, timeout, client);
    }

    public Api withTimeout(Duration newTimeout) {
        return new Api(base, apiKey, newTimeout, client);
    }

    public Api trusting(SSLContext certificates) {
        return new Api(base, apiKey, timeout, clientBuilder().sslContext(certificates).build());
    }

    public ApiResponse get(String path) throws IOException {
        return send("GET", path, Map.of(), new byte[0]);
    }

    public ApiResponse post(String path, Map<String, ?> body) throws IOException {
        return postJson(path, JSON.writeValueAsString(body));
    }

    /** Posts a raw JSON string, which may be malformed. */
    public ApiResponse postJson(String path, String body) throws IOException {
        return send(
                "POST",
                path,
                Map.of("Content-Type", "application/json"),
                body.getBytes(StandardCharsets.UTF_8));
    }

    public ApiResponse postBinary(String path, byte[] body) throws IOException {
        return send("POST", path, Map.of("Content-Type", "application/octet-stream"), body);
    }

    /** Posts a body that is too large to keep in memory, with a Content-Length header. */
    public ApiResponse postStream(
            String path, String contentType, Supplier<InputStream> body, long length)
            throws IOException {
        return send(
                "POST",
                path,
                Map.of("Content-Type", contentType),
                BodyPublishers.fromPublisher(BodyPublishers.ofInputStream(body), length));
    }

    /**
     * Sends a request.
     *
     * @throws IOException if there was no response, in which case the outcome of a write is unknown
     */
    public ApiResponse send(String method, String path, Map<String, String> headers, byte[] body)
            throws IOException {
        return send(
                method,
                path,
                headers,
                method.equals("GET") ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(body));
    }

    private ApiResponse send(
            String method, String path, Map<String, String> headers, BodyPublisher body)
            throws IOException {
        var response = send(method, path, headers, body, BodyHandlers.ofByteArray());
        return new ApiResponse(response.statusCode(), response.headers(), response.body());
    }

    /**
     * Posts a request and returns the size of the response in bytes, without keeping the response
     * in memory.
     */
    public long responseSize(String path, Map<String, ?> body) throws IOException {
        var response =
                send(
                        "POST",
                        path,
                        Map.of("Content-Type", "application/json"),
                        BodyPublishers.ofString(JSON.writeValueAsString(body)),
                        BodyHandlers.ofInputStream());
        try (InputStream stream = response.body()) {
            if (response.statusCode() != 200) {
                throw new AssertionError(path + " returned " + response.statusCode());
            }
            return stream.transferTo(OutputStream.nullOutputStream());
        }
    }

    private <T> HttpResponse<T> send(
            String method,
            String path,
            Map<String, String> headers,
            BodyPublisher body,
            BodyHandler<T> handler)
            throws IOException {
        var request = HttpRequest.newBuilder(URI.create(base + path)).timeout(timeout);
        headers.forEach(request::header);
        if (!apiKey.isEmpty() && !headers.containsKey("Authorization")) {
            request.header("Authorization", "Bearer " + apiKey);
        }
        request.method(method, body);
        try {
            return client.send(request.build(), handler);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", interrupted);
        }
    }

    /**
     * Like {@link #call}, for idempotent metadata changes. Retries while the outcome is {@linkplain
     * ApiResponse#isMetadataUnavailable unknown}.
     */
    public JsonNode callWithRetry(String path, Map<String, ?> body) {
        return postWithRetry(path, body).orFail(path).params();
    }

    /**
     * Like {@link #post}, for idempotent requests. Retries while the outcome is {@linkplain
     * ApiResponse#isMetadataUnavailable unknown}.
     */
    public ApiResponse postWithRetry(String path, Map<String, ?> body) {
        return await().atMost(Duration.ofSeconds(120))
                .pollDelay(Duration.ZERO)
                .until(() -> post(path, body), response -> !response.isMetadataUnavailable());
    }

    /** Returns a coordinator's {@code /cluster_info}, without the bucket tables. */
    public JsonNode clusterInfo() throws IOException {
        return get("/cluster_info?tables=false").orFail("/cluster_info").params();
    }

    public JsonNode coordinatorStatus() throws IOException {
        return get("/coordinator_status").orFail("/coordinator_status").params();
    }

    /**
     * Returns the value of one series from {@code /metrics}. The series is the metric name followed
     * by its labels, if it has any.
     */
    public double metric(String series) throws IOException {
        return get("/metrics")
                .orFail("/metrics")
                .text()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElseThrow();
    }

    /** Posts a request that must succeed, and returns the {@code params} of its response. */
    public JsonNode call(String path, Map<String, ?> body) throws IOException {
        return post(path, body).orFail(path).params();
    }
}
