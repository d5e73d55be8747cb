package io.lynse.coordinator.peer;

import io.lynse.http.running.QueryListController;
import io.lynse.http.running.QueryPeers;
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

/** Lists and cancels the queries of the other coordinators, through their own public route. */
public final class PeerQueries implements QueryPeers {

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final TypeReference<List<Map<String, Object>>> QUERIES =
            new TypeReference<>() {};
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
    public Replies<Map<String, Object>> list() {
        return callAll(
                "GET",
                "",
                response -> JSON.convertValue(data(response).required("queries"), QUERIES));
    }

    /** An older release also responds with 404. Its queries have no id, so that is right too. */
    @Override
    public Replies<String> cancel(String id) {
        return callAll(
                "DELETE",
                "/" + id,
                response ->
                        response.statusCode() == 404
                                ? List.of()
                                : List.of(data(response).required("node").asString()));
    }

    /** Throws if the response is an error. */
    private static JsonNode data(HttpResponse<byte[]> response) {
        return JSON.readTree(response.body()).required("data");
    }

    private <T> Replies<T> callAll(
            String method, String suffix, Function<HttpResponse<byte[]>, List<T>> decoder) {
        String target = QueryListController.PATH + suffix + "?" + QueryListController.LOCAL;
        var namesByUri = new TreeMap<String, String>();
        for (CoordinatorImage each : coordinators.get()) {
            if (!peers.isSelf(each.uri())) namesByUri.put(each.uri(), each.process().coordinator());
        }
        var calls = new TreeMap<String, CompletableFuture<List<T>>>();
        for (String uri : namesByUri.keySet())
            calls.put(uri, peers.call(method, uri + target, RESPONSE_BYTES_MAX).thenApply(decoder));
        var values = new ArrayList<T>();
        var unreachable = new ArrayList<String>();
        calls.forEach(
                (uri, call) -> {
                    if (call.handle((_, failure) -> failure == null).join())
                        values.addAll(call.resultNow());
                    else unreachable.add(namesByUri.getOrDefault(uri, uri));
                });
        return new Replies<>(values, unreachable);
    }
}
