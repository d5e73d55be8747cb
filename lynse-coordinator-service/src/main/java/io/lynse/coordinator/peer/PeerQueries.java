package io.lynse.coordinator.peer;

import io.lynse.http.running.QueryListController;
import io.lynse.http.running.QueryPeers;
import io.lynse.http.running.UsageController;
import io.lynse.http.running.Viewer;
import io.lynse.metadata.CoordinatorImage;

import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reaches the queries and the usage of the other coordinators, through their own public routes.
 * Release 0.4.0 ignores the viewer and serves each call as an operator's, so this class also checks
 * the key of each query.
 */
public final class PeerQueries implements QueryPeers {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final TypeReference<List<Map<String, Object>>> ROWS = new TypeReference<>() {};
    private static final int RESPONSE_BYTES_MAX = 16 << 20;

    private final String self;
    private final Supplier<Collection<CoordinatorImage>> coordinators;
    private final HttpPeers peers;

    /**
     * Creates the client.
     *
     * @param self this coordinator's id
     * @param coordinators supplies the coordinators in the metadata
     */
    public PeerQueries(
            String self, Supplier<Collection<CoordinatorImage>> coordinators, HttpPeers peers) {
        this.self = self;
        this.coordinators = coordinators;
        this.peers = peers;
    }

    @Override
    public String self() {
        return self;
    }

    @Override
    public Replies<Map<String, Object>> list(Viewer viewer) {
        return callAll(uri -> queriesOf(uri, viewer).thenApply(listed -> visible(listed, viewer)));
    }

    /** Finds the query first, so that only its process receives and audits the cancellation. */
    @Override
    public Replies<String> cancel(String id, Viewer viewer) {
        return callAll(uri ->
                queriesOf(uri, viewer)
                        .thenCompose(listed -> cancelIfListed(uri, listed, id, viewer)));
    }

    @Override
    public Replies<Map<String, Object>> usage(Viewer viewer) {
        return callAll(uri ->
                call("GET", uri + UsageController.PATH, viewer)
                        .thenApply(response -> rows(response, "usage")));
    }

    /** Throws if the queries of other keys may have displaced the viewer's from a full list. */
    static List<Map<String, Object>> visible(List<Map<String, Object>> listed, Viewer viewer) {
        List<Map<String, Object>> visible =
                listed.stream()
                        .filter(query -> viewer.sees(query.get("key"), query.get("subject")))
                        .toList();
        if (isFull(listed) && visible.size() < listed.size())
            throw new IllegalStateException("the list of queries is incomplete");
        return visible;
    }

    /** Returns whether to send a cancellation to the process that has this list. */
    static boolean mayCancel(List<Map<String, Object>> listed, String id, Viewer viewer) {
        for (Map<String, Object> query : listed) {
            if (id.equals(query.get("id")))
                return viewer.sees(query.get("key"), query.get("subject"));
        }
        if (isFull(listed) && !viewer.isOperator())
            throw new IllegalStateException("the key of the query is unknown");
        return isFull(listed);
    }

    private static boolean isFull(List<Map<String, Object>> listed) {
        return listed.size() >= QueryListController.QUERIES_MAX;
    }

    private CompletableFuture<List<String>> cancelIfListed(
            String uri, List<Map<String, Object>> listed, String id, Viewer viewer) {
        if (!mayCancel(listed, id, viewer)) return CompletableFuture.completedFuture(List.of());
        return call("DELETE", uri + QueryListController.PATH + "/" + id, viewer)
                .thenApply(response ->
                        response.statusCode() == 404
                                ? List.of()
                                : List.of(data(response).required("node").asString()));
    }

    private CompletableFuture<List<Map<String, Object>>> queriesOf(String uri, Viewer viewer) {
        return call("GET", uri + QueryListController.PATH, viewer)
                .thenApply(response -> rows(response, "queries"));
    }

    private CompletableFuture<HttpResponse<byte[]>> call(String method, String url, Viewer viewer) {
        return peers.call(
                method, url + "?" + LOCAL, RESPONSE_BYTES_MAX, Viewer.HEADER, viewer.delegation());
    }

    private static List<Map<String, Object>> rows(HttpResponse<byte[]> response, String name) {
        return JSON.convertValue(data(response).required(name), ROWS);
    }

    /** Throws if the response is an error. */
    private static JsonNode data(HttpResponse<byte[]> response) {
        return JSON.readTree(response.body()).required("data");
    }

    /** Calls each address in parallel. A process whose call fails counts as unreachable. */
    private <T> Replies<T> callAll(Function<String, CompletableFuture<List<T>>> request) {
        var namesByUri = new TreeMap<String, String>();
        for (CoordinatorImage each : coordinators.get()) {
            if (!peers.isSelf(each.uri())) namesByUri.put(each.uri(), each.process().coordinator());
        }
        var calls = new TreeMap<String, CompletableFuture<List<T>>>();
        for (String uri : namesByUri.keySet()) calls.put(uri, request.apply(uri));
        var values = new ArrayList<T>();
        var unreachable = new ArrayList<String>();
        calls.forEach((uri, call) -> {
            if (call.handle((_, failure) -> failure == null).join())
                values.addAll(call.resultNow());
            else unreachable.add(namesByUri.getOrDefault(uri, uri));
        });
        return new Replies<>(values, unreachable);
    }
}
