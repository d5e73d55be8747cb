package io.lynse.coordinator.peer;

import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.LeaseImage;
import io.lynse.net.HttpClients;
import io.lynse.tls.Tls;

import tools.jackson.databind.json.JsonMapper;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Reads the versions of other coordinators from their {@code /health} route. The metadata cannot
 * carry them during an upgrade, because an older owner drops unknown fields. The version of a
 * process never changes, so it is cached. Thread-safe.
 */
public final class PeerVersions implements AutoCloseable {
    /** The only release whose {@code /health} has no version. */
    private static final String FIRST_RELEASE = "0.1.0";

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    private final HttpClient client;
    private Map<LeaseImage.Holder, CompletableFuture<Optional<String>>> requests = Map.of();

    public PeerVersions(Tls tls) {
        client = HttpClients.builder(tls.context()).connectTimeout(TIMEOUT).build();
    }

    /**
     * Returns the known versions by URI. Only the first request to a process is awaited, for at
     * most a second. A failed request is repeated in the background.
     */
    public Map<String, String> of(List<CoordinatorImage> coordinators) {
        var versions = new TreeMap<String, String>();
        results(coordinators)
                .forEach((uri, result) ->
                        result.join().ifPresent(found -> versions.put(uri, found)));
        return versions;
    }

    private synchronized Map<String, CompletableFuture<Optional<String>>> results(
            List<CoordinatorImage> coordinators) {
        var retained = new HashMap<LeaseImage.Holder, CompletableFuture<Optional<String>>>();
        var results = new HashMap<String, CompletableFuture<Optional<String>>>();
        for (CoordinatorImage coordinator : coordinators) {
            CompletableFuture<Optional<String>> request = requests.get(coordinator.process());
            if (request == null) {
                request = request(coordinator.uri());
                results.put(coordinator.uri(), request);
            } else if (request.isDone()) {
                results.put(coordinator.uri(), request);
                if (request.join().isEmpty()) request = request(coordinator.uri());
            }
            retained.put(coordinator.process(), request);
        }
        requests = retained;
        return results;
    }

    private CompletableFuture<Optional<String>> request(String uri) {
        HttpRequest request;
        try {
            request = HttpRequest.newBuilder(URI.create(uri + "/health")).timeout(TIMEOUT).build();
        } catch (IllegalArgumentException invalidAddress) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return client.sendAsync(
                        request,
                        HttpResponse.BodyHandlers.limiting(
                                HttpResponse.BodyHandlers.ofByteArray(), RESPONSE_BYTES_MAX))
                .thenApply(PeerVersions::version)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> Optional.empty());
    }

    private static Optional<String> version(HttpResponse<byte[]> response) {
        if (response.statusCode() != 200) return Optional.empty();
        return Optional.of(
                JsonMapper.shared()
                        .readTree(response.body())
                        .at("/data/version")
                        .asString(FIRST_RELEASE));
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
