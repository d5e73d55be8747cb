package io.lynse.qdrant.service;

import io.lynse.qdrant.service.RequestStatistics.Durations;
import io.lynse.qdrant.service.RequestStatistics.Series;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the sections of Qdrant's telemetry. A figure that Lynse does not measure is absent. */
final class Telemetry {
    private static final double NANOS_PER_MICRO = 1e3;

    /** Qdrant's optional build features. Lynse has none of them. */
    private static final Map<String, Boolean> FEATURES =
            Map.of(
                    "debug", false,
                    "service_debug_feature", false,
                    "recovery_mode", false,
                    "gpu", false,
                    "rocksdb", false,
                    "staging", false);

    private Telemetry() {}

    static Map<String, Object> application(String version, Instant startup) {
        return Map.of(
                "name", "lynse", "version", version, "startup", startup, "features", FEATURES);
    }

    /** Describes a collection with the points of each shard. */
    static Map<String, Object> withShards(CollectionSize collection) {
        var shards = new ArrayList<Map<String, Object>>();
        for (CollectionSize.Shard shard : collection.shards()) {
            Long points = shard.points();
            var json = new LinkedHashMap<String, Object>();
            json.put("id", shards.size());
            // The schema requires total_optimized_points. Qdrant's optimizers never run here.
            if (points != null)
                json.put("local", Map.of("num_points", points, "total_optimized_points", 0));
            json.put("remote", List.of());
            json.put(
                    "replicate_states",
                    Map.of(Long.toString(ClusterInfo.PEER_ID), points == null ? "Dead" : "Active"));
            shards.add(json);
        }
        return Map.of("id", collection.name(), "shards", shards);
    }

    /**
     * Describes the responses of one protocol.
     *
     * @param perCollection empty unless the request asked for it
     */
    static Map<String, Object> responses(
            boolean grpc, Map<Series, Durations> totals, Map<Series, Durations> perCollection) {
        var responses = new TreeMap<String, Map<String, Object>>();
        totals.forEach((series, durations) -> {
            if (series.isGrpc() == grpc) add(responses, series, durations);
        });
        var collections = new TreeMap<String, Map<String, Map<String, Object>>>();
        perCollection.forEach((series, durations) -> {
            String name = series.collection();
            if (name != null && series.isGrpc() == grpc) {
                add(collections.computeIfAbsent(name, _ -> new TreeMap<>()), series, durations);
            }
        });
        return collections.isEmpty()
                ? Map.of("responses", responses)
                : Map.of("responses", responses, "per_collection_responses", collections);
    }

    private static void add(
            Map<String, Map<String, Object>> byEndpoint, Series series, Durations durations) {
        String endpoint =
                series.isGrpc() ? series.endpoint() : series.method() + " " + series.endpoint();
        var json = new LinkedHashMap<String, Object>();
        json.put("count", durations.count());
        json.put("avg_duration_micros", durations.averageNanos() / NANOS_PER_MICRO);
        json.put("min_duration_micros", durations.minNanos() / NANOS_PER_MICRO);
        json.put("max_duration_micros", durations.maxNanos() / NANOS_PER_MICRO);
        json.put("total_duration_micros", Math.round(durations.totalNanos() / NANOS_PER_MICRO));
        json.put("last_responded", durations.last());
        byEndpoint
                .computeIfAbsent(endpoint, _ -> new TreeMap<>())
                .put(Integer.toString(series.status()), json);
    }
}
