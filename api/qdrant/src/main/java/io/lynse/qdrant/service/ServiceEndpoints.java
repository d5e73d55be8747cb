package io.lynse.qdrant.service;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Trait;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.rest.RestEndpoint;
import io.lynse.qdrant.rest.RestExchange;
import io.lynse.qdrant.service.RequestStatistics.Durations;
import io.lynse.qdrant.service.RequestStatistics.Series;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Serves the routes that describe the server. Towards Qdrant's clients, every layout is a single
 * node. The routes that name collections refuse a key that is limited to some data.
 */
public final class ServiceEndpoints implements RestEndpoint.Source {
    /** A scrape must not wait for a failover. */
    private static final Duration SIZES_TIMEOUT = Duration.ofSeconds(3);

    /** The heap of one series while a response is written. */
    private static final long SERIES_BYTES = 1024;

    private static final int LEVEL_WITH_NAMES = 1;
    private static final int LEVEL_WITH_SHARDS = 3;

    private final UUID processId = UUID.randomUUID();
    private final Instant startup = Instant.now();
    private final String apiVersion;
    private final CatalogOperations catalog;
    private final CollectionInventory inventory;
    private final RequestStatistics statistics;
    private final MeterRegistry registry;

    public ServiceEndpoints(
            String apiVersion,
            CatalogOperations catalog,
            CollectionInventory inventory,
            RequestStatistics statistics,
            MeterRegistry registry) {
        this.apiVersion = apiVersion;
        this.catalog = catalog;
        this.inventory = inventory;
        this.statistics = statistics;
        this.registry = registry;
    }

    @Override
    public List<RestEndpoint> endpoints() {
        return List.of(
                // Applications call this route as a heartbeat, with whatever key they have.
                constant("GET", "/cluster", Access.ANY, Map.of("status", "disabled")),
                standalone("POST", "/cluster/recover"),
                standalone("DELETE", "/cluster/peer/{peer_id}"),
                // Qdrant's issues recommend payload indexes, which the engine builds by itself.
                constant("GET", "/issues", Access.ANY, Map.of("issues", List.of())),
                constant("DELETE", "/issues", Access.ADMIN, true),
                RestEndpoint.of("GET", "/metrics", Access.MONITOR, this::metrics),
                RestEndpoint.of("GET", "/telemetry", Access.MONITOR, this::telemetry),
                RestEndpoint.of(
                        "GET", "/cluster/telemetry", Access.MONITOR, this::clusterTelemetry));
    }

    private static RestEndpoint constant(String method, String path, Access access, Object result) {
        return RestEndpoint.of(
                method, path, access, exchange -> exchange.sendResult(result), Trait.SCOPED);
    }

    private static RestEndpoint standalone(String method, String path) {
        return RestEndpoint.of(
                method,
                path,
                Access.ANY,
                _ -> {
                    throw new HttpRejection(
                            405,
                            "unsupported",
                            "Lynse does not support Qdrant's cluster operations, like Qdrant in"
                                    + " standalone mode. Use `lynse cluster`.");
                },
                Trait.SCOPED);
    }

    private void metrics(RestExchange exchange) throws IOException {
        QueryParameters parameters = exchange.parameters();
        refuseAnonymizing(parameters);
        List<CollectionSize> sizes = sizes(exchange.call());
        Map<Series, Durations> responses =
                responses(parameters.flag("per_collection", false), exchange.call());
        exchange.response().setContentType(MetricsText.CONTENT_TYPE);
        var out =
                new BufferedWriter(
                        new OutputStreamWriter(
                                exchange.response().getOutputStream(), StandardCharsets.UTF_8));
        var text =
                new MetricsText(out)
                        .application(apiVersion)
                        .collections(sizes)
                        .responses(responses);
        copy(text, "lynsedb.process.resident.memory", "memory_resident_bytes", "resident set size");
        copy(text, "process.files.open", "process_open_fds", "open file descriptors");
        copy(text, "process.files.max", "process_max_fds", "limit of open file descriptors");
        out.flush();
    }

    /** Reads the statistics, and charges the copy to the request. */
    private Map<Series, Durations> responses(boolean perCollection, Call call) {
        Map<Series, Durations> responses = statistics.read(perCollection);
        if (perCollection) call.memory().countHeap(SERIES_BYTES * responses.size());
        return responses;
    }

    /** Adds a gauge of the HTTP port under Qdrant's name, if this system reports it. */
    private void copy(MetricsText text, String meter, String name, String help) throws IOException {
        Gauge gauge = registry.find(meter).gauge();
        double value = gauge == null ? Double.NaN : gauge.value();
        if (!Double.isNaN(value)) text.gauge(name, help, (long) value);
    }

    private void telemetry(RestExchange exchange) throws IOException {
        QueryParameters parameters = exchange.parameters();
        refuseAnonymizing(parameters);
        int level = parameters.nonNegativeInt("details_level", 0);
        Map<Series, Durations> totals = statistics.read(false);
        Map<Series, Durations> perCollection =
                parameters.flag("per_collection", false)
                        ? responses(true, exchange.call())
                        : Map.of();
        var json = new LinkedHashMap<String, Object>();
        json.put("id", processId.toString());
        json.put("app", Telemetry.application(apiVersion, startup));
        json.put("collections", collections(level, exchange.call()));
        json.put("cluster", Map.of("enabled", false));
        json.put(
                "requests",
                Map.of(
                        "rest", Telemetry.responses(false, totals, perCollection),
                        "grpc", Telemetry.responses(true, totals, perCollection)));
        json.put("quota", Map.of("config", Map.of("enabled", false), "exceeded", Map.of()));
        exchange.sendResult(json);
    }

    private Map<String, Object> collections(int level, Call call) {
        List<?> collections =
                level >= LEVEL_WITH_SHARDS
                        ? sizes(call).stream().map(Telemetry::withShards).toList()
                        : names(call).stream().map(name -> Map.of("id", name)).toList();
        var json = new LinkedHashMap<String, Object>();
        json.put("number_of_collections", collections.size());
        if (level >= LEVEL_WITH_NAMES) json.put("collections", collections);
        return json;
    }

    private void clusterTelemetry(RestExchange exchange) throws IOException {
        var collections = new LinkedHashMap<String, Object>();
        for (String name : names(exchange.call())) collections.put(name, Map.of("id", name));
        exchange.sendResult(Map.of("collections", collections));
    }

    /** A client that asks for this option might publish the response. */
    private static void refuseAnonymizing(QueryParameters parameters) {
        if (parameters.flag("anonymize", false))
            throw QdrantErrors.unsupported("the parameter `anonymize`");
    }

    private List<String> names(Call call) {
        if (!catalog.databaseExists(call.database())) return List.of();
        return catalog.listCollections(call.database()).stream()
                .map(collection -> collection.name().collection())
                .toList();
    }

    private List<CollectionSize> sizes(Call call) {
        return CollectionSize.list(
                inventory,
                name -> name.database().equals(call.database()),
                call.deadline().atMost(SIZES_TIMEOUT));
    }
}
