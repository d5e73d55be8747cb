package io.lynse.tests.soak;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.streams.NumberedEvents;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/**
 * Sends each request to random nodes until one of them acknowledges it. All attempts have the same
 * idempotency key, so the models need no unknown outcomes. Thread-safe.
 */
public final class RetryingClient {
    static final String DATABASE = "soak";
    static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Set<Integer> RETRYABLE = Set.of(429, 503, 504);
    private static final int PAGE_ROWS = 5000;

    private interface Request {
        ApiResponse send(Api api, String key) throws IOException;
    }

    private final List<Api> servers;
    private final Random random;

    public RetryingClient(List<Api> servers, long seed) {
        this.servers = servers.stream().map(api -> api.withTimeout(TIMEOUT)).toList();
        random = new Random(seed);
    }

    public JsonNode post(String path, Map<String, ?> body) {
        return send("POST", path, "application/json", Api.JSON.writeValueAsBytes(body)).json();
    }

    /** Sends any request. Fails unless the final response has the status 200. */
    public ApiResponse send(String method, String path, String contentType, byte[] body) {
        return respond(method, path, contentType, body).orFail(path);
    }

    /** Sends any request, and returns the first response that is not a temporary failure. */
    public ApiResponse respond(String method, String path, String contentType, byte[] body) {
        return retry(
                path,
                (api, key) ->
                        api.send(
                                method,
                                path,
                                Map.of("Content-Type", contentType, "Idempotency-Key", key),
                                body));
    }

    /** Calls a route of a collection, and returns the {@code params} of the response. */
    JsonNode call(String path, String collection, Map<String, ?> body) {
        return post(
                        path,
                        RequestBodies.merge(
                                Map.of("database_name", DATABASE, "collection_name", collection),
                                body))
                .path("params");
    }

    /** Returns the {@code result} of each page of a strong read. */
    List<JsonNode> readPages(String path, String collection, Map<String, ?> options) {
        var pages = new ArrayList<JsonNode>();
        Map<String, Object> body =
                RequestBodies.merge(options, Map.of("limit", PAGE_ROWS, "consistency", "strong"));
        while (true) {
            JsonNode page = call(path, collection, body);
            pages.add(page.required("result"));
            if (page.required("next_cursor").isNull()) return pages;
            body.put("cursor", page.path("next_cursor"));
        }
    }

    void ingest(String stream, List<String> lines) {
        retry("ingest", (api, key) -> new NumberedEvents(api, stream).sendLines(lines, key))
                .orFail("ingest");
    }

    /** Runs a log query, and returns the {@code data} of the response. */
    JsonNode query(String text) {
        return post("/api/v1/query", Map.of("q", text)).path("data");
    }

    /** Returns all rows of a log query. Starts again if a kill interrupts the response. */
    List<JsonNode> export(String text) {
        ApiResponse complete =
                retry(
                        text,
                        (api, _) -> {
                            ApiResponse response =
                                    api.post("/api/v1/query/stream", Map.of("q", text));
                            String last = response.text().lines().reduce("", (_, line) -> line);
                            if (response.status() == 200 && !last.contains("\"__meta\""))
                                throw new IOException("incomplete response: " + last);
                            return response;
                        });
        return complete.orFail(text)
                .text()
                .lines()
                .map(Api.JSON::readTree)
                .filter(row -> !row.has("__meta"))
                .toList();
    }

    private ApiResponse retry(String description, Request request) {
        String key = UUID.randomUUID().toString();
        return await(description)
                .atMost(TIMEOUT)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> attempt(description, request, key), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<ApiResponse> attempt(String description, Request request, String key) {
        Api server = servers.get(random.nextInt(servers.size()));
        String failure;
        try {
            ApiResponse response = request.send(server, key);
            if (response.headers().firstValue("X-Lynse-Unconfirmed").isPresent())
                failure = "unconfirmed read";
            else if (RETRYABLE.contains(response.status())) failure = response.toString();
            else return Optional.of(response);
        } catch (ConnectException killed) {
            return Optional.empty();
        } catch (IOException broken) {
            failure = broken.toString();
        }
        System.out.printf(
                "%s retrying %s after %s: %s%n",
                Instant.now(), description, server.base(), failure);
        return Optional.empty();
    }
}
