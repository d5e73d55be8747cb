package io.lynse.shard.app;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineHealth;
import io.lynse.http.shards.StreamCensus;
import io.lynse.http.shards.StreamDistribution;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Serves {@code /api/v1/cluster/status} on a standalone node, as a cluster of one. */
@RestController
final class StandaloneStatusController {
    private final Engine engine;
    private final StreamCensus streams;

    StandaloneStatusController(Engine engine, StreamCensus streams) {
        this.engine = engine;
        this.streams = streams;
    }

    @GetMapping("/api/v1/cluster/status")
    Map<String, Object> status() {
        StreamDistribution distribution = streams.take();
        boolean serving = engine.quarantine() == null;
        var data = new LinkedHashMap<String, Object>();
        data.put("status", !serving ? "down" : isDegraded() ? "degraded" : "healthy");
        data.put("node_count", 1);
        data.put("nodes", List.of(node(serving)));
        distribution.addTo(data, serving ? engine.catalog().collections().size() : 0);
        return Map.of("data", data);
    }

    private boolean isDegraded() {
        EngineHealth health = engine.health();
        return health.fatalFailure() != null
                || health.isFull()
                || !health.unavailableCollections().isEmpty();
    }

    private Map<String, Object> node(boolean serving) {
        var node = new LinkedHashMap<String, Object>();
        node.put("id", engine.nodeId().value());
        node.put("roles", List.of("meta", "ingest", "query"));
        node.put("state", serving ? "up" : "down");
        node.put("leader", true);
        node.put("primaries", 1);
        node.put("replicas", 0);
        return node;
    }
}
