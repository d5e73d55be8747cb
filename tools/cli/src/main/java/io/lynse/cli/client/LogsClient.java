package io.lynse.cli.client;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

import javax.net.ssl.SSLContext;

/** A client for the log routes. Calls throw {@link LogRequestException}. */
public final class LogsClient implements AutoCloseable {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration INGEST_TIMEOUT = Duration.ofSeconds(45);

    /** Longer than the server's limit of five minutes, so that the server's error arrives first. */
    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(6);

    /** Four missed heartbeats. */
    private static final Duration TAIL_TIMEOUT = Duration.ofSeconds(60);

    private static final int ERROR_BYTES_MAX = 1 << 16;

    /** Passes the time and host of a log's last lines from a response to the next request. */
    public static final String LINE_CONTEXT_HEADER = "X-Lynse-Line-Context";

    /** The native ingest routes. */
    public enum IngestRoute {
        LINES("/ingest/raw", "text/plain; charset=utf-8"),
        ITEMS("/ingest", "application/json"),
        VERBATIM("/ingest?verbatim=true", "application/json");

        private final String path;
        private final String contentType;

        IngestRoute(String path, String contentType) {
            this.path = path;
            this.contentType = contentType;
        }
    }

    /**
     * The server's response to a batch. Release 0.2.0 returns only the first two values.
     *
     * @param withoutTimestamp the number of accepted events that got the arrival time
     * @param lineContext the value of {@link #LINE_CONTEXT_HEADER}
     */
    public record IngestResult(
            long accepted,
            long failed,
            OptionalLong withoutTimestamp,
            @Nullable String lineContext) {

        /** Returns whether the server is too old to apply a time zone or to join lines. */
        public boolean ignoresOptions() {
            return withoutTimestamp.isEmpty();
        }
    }

    private final URI base;
    private final Connection http;

    /**
     * Creates a client.
     *
     * @param apiKey sent as a bearer token, or null for no authentication
     */
    public LogsClient(URI base, @Nullable String apiKey) {
        this(base, apiKey, null);
    }

    /**
     * Creates a client that verifies the server with {@code tls}, or with the JVM's default if
     * null.
     */
    public LogsClient(URI base, @Nullable String apiKey, @Nullable SSLContext tls) {
        this.base = base;
        this.http = new Connection(base, apiKey, CONNECT_TIMEOUT, tls);
    }

    /**
     * Stores a batch of events. A repeated call with the same key stores nothing twice.
     *
     * @param headers for example {@code X-Index}
     */
    public IngestResult ingest(
            IngestRoute route, byte[] batch, Map<String, String> headers, String idempotencyKey) {
        HttpRequest.Builder request =
                request(route.path, INGEST_TIMEOUT)
                        .header("Content-Type", route.contentType)
                        .header("Idempotency-Key", idempotencyKey)
                        .POST(BodyPublishers.ofByteArray(batch));
        headers.forEach(request::header);
        try {
            HttpResponse<InputStream> response =
                    http.send(request.build(), BodyHandlers.ofInputStream());
            long accepted = 0;
            // If every event is invalid, the status is 400. Later batches can still be valid.
            long failed = response.headers().firstValueAsLong("X-Lynse-Refused").orElse(0);
            if (failed > 0 && response.statusCode() == 400) {
                response.body().close();
            } else {
                JsonNode json = envelope(requireSuccess(response));
                accepted = json.at("/data/accepted").asLong(0);
                failed = json.at("/data/failed").asLong(0);
            }
            return new IngestResult(
                    accepted,
                    failed,
                    response.headers().firstValueAsLong("X-Lynse-Without-Timestamp"),
                    response.headers().firstValue(LINE_CONTEXT_HEADER).orElse(null));
        } catch (IOException failure) {
            throw LogRequestException.ofConnection(base, failure);
        }
    }

    /** Stores the JSON body of a Loki push request, which has the given number of entries. */
    public IngestResult push(byte[] body, long entries, Map<String, String> headers) {
        HttpRequest.Builder request =
                http.request("/loki/api/v1/push", INGEST_TIMEOUT)
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        try {
            var response = http.send(request.build(), BodyHandlers.ofInputStream());
            long failed = response.headers().firstValueAsLong("X-Lynse-Refused").orElse(0);
            if (failed == 0) requireSuccess(response);
            response.body().close();
            if (failed == 0 && response.statusCode() != 204)
                throw LogRequestException.ofUnexpectedBody(base, "HTTP " + response.statusCode());
            return new IngestResult(entries - failed, failed, OptionalLong.of(0), null);
        } catch (IOException failure) {
            throw LogRequestException.ofConnection(base, failure);
        }
    }

    /** Runs a query and returns the response, with its {@code data} and {@code meta}. */
    public JsonNode query(Map<String, ?> parameters) {
        try {
            return envelope(send(post("/query", parameters)));
        } catch (IOException failure) {
            throw LogRequestException.ofConnection(base, failure);
        }
    }

    /**
     * Runs a query without a limit, and passes each row to {@code rows} until that returns false.
     * Returns the {@code __meta} of a complete result, and otherwise a missing node.
     */
    public JsonNode stream(Map<String, ?> parameters, Predicate<JsonNode> rows) {
        try (var lines =
                new ResponseLines(send(post("/query/stream", parameters)).body(), QUERY_TIMEOUT)) {
            while (true) {
                String line = lines.next();
                if (line.isEmpty()) continue;
                JsonNode row = parse(line);
                // The value of a field is never an object, so a row cannot imitate these two.
                if (row.path("__meta").isObject()) return row.path("__meta");
                if (row.path("__error").isObject()) {
                    throw LogRequestException.ofStreamError(row.path("__error"));
                }
                if (!rows.test(row)) return MissingNode.getInstance();
            }
        } catch (IOException failure) {
            throw LogRequestException.ofConnection(base, failure);
        }
    }

    /**
     * Opens a live tail, and passes the name and data of each message to {@code messages} until
     * that returns false.
     */
    public void tail(
            String query,
            int count,
            String from,
            String zone,
            BiPredicate<String, JsonNode> messages) {
        String path =
                "/tail?q="
                        + encode(query)
                        + "&count="
                        + count
                        + "&from="
                        + encode(from)
                        + "&timezone="
                        + encode(zone);
        HttpRequest request = request(path, QUERY_TIMEOUT).GET().build();
        try (var lines = new ResponseLines(send(request).body(), TAIL_TIMEOUT)) {
            String name = "";
            while (true) {
                String line = lines.next();
                if (line.startsWith("event:")) {
                    name = line.substring("event:".length()).strip();
                } else if (line.startsWith("data:")
                        && !messages.test(name, parse(line.substring("data:".length())))) {
                    return;
                }
            }
        } catch (IOException failure) {
            throw LogRequestException.ofConnection(base, failure);
        }
    }

    /** Sends a request with a JSON body or without one, and returns the response's {@code data}. */
    public JsonNode call(String method, String path, @Nullable Map<String, ?> body) {
        byte[] json = body == null ? new byte[0] : JSON.writeValueAsBytes(body);
        return data(exchange(method, path, "application/json", json));
    }

    /** Stores a CSV file, and returns the response's {@code data}. */
    public JsonNode putCsv(String path, byte[] file) {
        return data(exchange("PUT", path, "text/csv", file));
    }

    /** Returns the body of a response that is not JSON. */
    public String getText(String path) {
        return exchange("GET", path, "application/json", new byte[0]);
    }

    private JsonNode data(String response) {
        if (response.isEmpty()) return MissingNode.getInstance();
        JsonNode data = parse(response).path("data");
        if (data.isMissingNode()) throw LogRequestException.ofUnexpectedBody(base, response);
        return data;
    }

    private String exchange(String method, String path, String contentType, byte[] body) {
        HttpRequest request =
                request(path, INGEST_TIMEOUT)
                        .header("Content-Type", contentType)
                        .method(method, BodyPublishers.ofByteArray(body))
                        .build();
        try (InputStream response = send(request).body()) {
            return new String(response.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw LogRequestException.ofConnection(base, failure);
        }
    }

    @Override
    public void close() {
        http.close();
    }

    private HttpRequest post(String path, Map<String, ?> body) {
        return request(path, QUERY_TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)))
                .build();
    }

    private HttpRequest.Builder request(String path, Duration timeout) {
        return http.request("/api/v1" + path, timeout);
    }

    private JsonNode envelope(HttpResponse<InputStream> response) throws IOException {
        try (InputStream body = response.body()) {
            String text = new String(body.readAllBytes(), StandardCharsets.UTF_8);
            JsonNode json = parse(text);
            if (!json.path("data").isObject())
                throw LogRequestException.ofUnexpectedBody(base, text);
            return json;
        }
    }

    private HttpResponse<InputStream> send(HttpRequest request) throws IOException {
        return requireSuccess(http.send(request, BodyHandlers.ofInputStream()));
    }

    private static HttpResponse<InputStream> requireSuccess(HttpResponse<InputStream> response)
            throws IOException {
        if (response.statusCode() / 100 == 2) return response;
        String seconds = response.headers().firstValue("Retry-After").orElse("");
        try (InputStream body = response.body()) {
            throw LogRequestException.ofResponse(
                    response.uri(),
                    response.statusCode(),
                    Duration.ofSeconds(seconds.matches("[0-9]{1,6}") ? Long.parseLong(seconds) : 0),
                    new String(body.readNBytes(ERROR_BYTES_MAX), StandardCharsets.UTF_8));
        }
    }

    private JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (JacksonException notJson) {
            throw LogRequestException.ofUnexpectedBody(base, text);
        }
    }

    /** Encodes the value of a query parameter. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
