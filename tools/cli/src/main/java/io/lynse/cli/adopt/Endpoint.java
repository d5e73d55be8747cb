package io.lynse.cli.adopt;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.LynseUnreachable;
import io.lynse.cli.client.Retry;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One side of the copy. Retries requests during a failover, and names the side in errors.
 *
 * @param side {@code source} or {@code destination}
 */
public record Endpoint(String side, LynseClient client, LogsClient logs) implements AutoCloseable {

    /** Fails unless the server has the routes and options that a complete copy needs. */
    void requireSupport() {
        if (!hasRoute("/list_blobs")) throw tooOld();
    }

    boolean hasRoute(String path) {
        return send(() -> client.getIfPresent("/openapi.json")).path("paths").has(path);
    }

    /** Returns the error for a server that lacks a route or ignores an option. */
    AdoptionFailedException tooOld() {
        return new AdoptionFailedException(
                ("the %s at %s runs release 0.2.0 or older, which cannot list sparse vectors, named"
                     + " vectors and blobs, or store events verbatim. Upgrade the %s to this"
                     + " release, which needs only a restart (docs/operations/upgrade.md). Then run"
                     + " the same command again.")
                        .formatted(side, client.base(), side));
    }

    /** Sends an idempotent request, and returns the {@code params} of the response. */
    JsonNode call(String path, Map<String, ?> body) {
        return call(path, body, HttpStatusException::isRetryableIfIdempotent);
    }

    JsonNode call(String path, Map<String, ?> body, Predicate<HttpStatusException> retryable) {
        return send(() -> client.callWithRetry(path, body, retryable));
    }

    /** Sends an idempotent request whose response is JSON. */
    JsonNode json(Supplier<byte[]> request) {
        return JsonMapper.shared().readTree(retry(request));
    }

    /** Sends an idempotent request. */
    <T> T retry(Supplier<T> request) {
        return send(() -> Retry.get(HttpStatusException::isRetryableIfIdempotent, request));
    }

    <T> T send(Supplier<T> request) {
        try {
            return request.get();
        } catch (HttpStatusException | LogRequestException | LynseUnreachable failure) {
            throw new AdoptionFailedException(side, failure);
        }
    }

    @Override
    public void close() {
        client.close();
        logs.close();
    }
}
