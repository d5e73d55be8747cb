package io.lynse.shard.app;

import io.lynse.backend.status.MemorySummary;
import io.lynse.backend.status.StreamCensus;
import io.lynse.backend.status.StreamDistribution;
import io.lynse.backend.status.Upgrade;
import io.lynse.backend.status.UploadSummary;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineHealth;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.memory.MemoryPool;
import io.lynse.model.cluster.UploadReport;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.shard.host.ProcessLoad;
import io.lynse.shard.restore.StandaloneRestore;
import io.lynse.shard.upload.CheckpointUploader;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Serves {@code /api/v1/cluster/status} on a standalone node, as a cluster of one. */
@RestController
final class StandaloneStatusController {
    private final StandaloneRestore restore;
    private final Engine engine;
    private final StreamCensus streams;
    private final LogSettingsService logSettings;
    private final Upgrade upgrade;
    private final CheckpointUploader uploader;

    StandaloneStatusController(
            StandaloneRestore restore,
            Engine engine,
            StreamCensus streams,
            LogSettingsService logSettings,
            Upgrade upgrade,
            CheckpointUploader uploader) {
        this.restore = restore;
        this.engine = engine;
        this.streams = streams;
        this.logSettings = logSettings;
        this.upgrade = upgrade;
        this.uploader = uploader;
    }

    @GetMapping("/api/v1/cluster/status")
    @RoutePolicy(access = Access.MONITOR)
    Map<String, Object> status() {
        StreamDistribution distribution = streams.take();
        boolean serving = engine.quarantine() == null;
        var data = new LinkedHashMap<String, Object>();
        data.put("status", !serving ? "down" : isDegraded() ? "degraded" : "healthy");
        restore.summary().ifPresent(summary -> summary.addTo(data));
        data.put("node_count", 1);
        data.put("nodes", List.of(node(serving)));
        distribution.addTo(data, serving ? engine.catalog().collections().size() : 0);
        uploader.report().ifPresent(report -> summary(report).addTo(data));
        data.put("retention", logSettings.status().toJson());
        upgrade.status().ifPresent(status -> status.addTo(data));
        return Map.of("data", data);
    }

    private static UploadSummary summary(UploadReport report) {
        var group = new UploadSummary.GroupUploads(BucketLayout.STANDALONE_GROUP.value(), report);
        return new UploadSummary(report.location(), List.of(group), null);
    }

    private boolean isDegraded() {
        EngineHealth health = engine.health();
        return health.fatalFailure() != null
                || restore.progress().isPresent()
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
        ProcessLoad load = serving ? ProcessLoad.measure() : new ProcessLoad(0, 0);
        node.put("cpu_load", load.cpu());
        node.put("heap_used_bytes", load.heapUsedBytes());
        node.put("disk_free_bytes", serving ? engine.health().disk().freeBytes() : 0L);
        MemorySummary.addTo(node, MemoryPool.ofThisProcess().usage());
        return node;
    }
}
