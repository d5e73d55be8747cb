package io.lynse.coordinator.app.status;

import io.lynse.backend.status.StreamCensus;
import io.lynse.backend.status.StreamDistribution;
import io.lynse.backend.status.Upgrade;
import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.reshard.IncompleteShardMonitor;
import io.lynse.coordinator.reshard.ReshardingOverview;
import io.lynse.coordinator.restore.RestoreService;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.maintenance.retention.LogSettingsService;
import io.lynse.metadata.ClusterImage;

import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.util.Map;

/**
 * Serves {@code /api/v1/cluster/status} from this coordinator's own observations, so the route also
 * works without a leader or a quorum.
 */
@RestController
public final class ClusterSummaryController {
    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final RestoreService restores;
    private final StreamCensus streams;
    private final LogSettingsService logSettings;
    private final Upgrade upgrade;
    private final ReshardingOverview reshardings;
    private final IncompleteShardMonitor incompleteShards;
    private final UnknownShardMonitor unknownShards;
    private final @Nullable HostStatusJson hosts;

    /**
     * Creates the controller.
     *
     * @param hosts null unless the cluster consists of equal nodes
     */
    public ClusterSummaryController(
            MetadataAuthority authority,
            ClusterHealth health,
            RestoreService restores,
            StreamCensus streams,
            LogSettingsService logSettings,
            Upgrade upgrade,
            ReshardingOverview reshardings,
            IncompleteShardMonitor incompleteShards,
            UnknownShardMonitor unknownShards,
            @Nullable HostStatusJson hosts) {
        this.authority = authority;
        this.health = health;
        this.restores = restores;
        this.streams = streams;
        this.logSettings = logSettings;
        this.upgrade = upgrade;
        this.reshardings = reshardings;
        this.incompleteShards = incompleteShards;
        this.unknownShards = unknownShards;
        this.hosts = hosts;
    }

    @GetMapping("/api/v1/cluster/status")
    @RoutePolicy(access = Access.MONITOR)
    Map<String, Object> status() {
        StreamDistribution distribution = streams.take();
        ClusterImage image = authority.image();
        Map<String, Object> data =
                hosts != null
                        ? hosts.describe()
                        : GroupStatusJson.describe(
                                image, health, authority.quorumHealth().hasQuorum());
        restores.summary().ifPresent(restore -> restore.addTo(data));
        distribution.addTo(data, image.catalog().visibleCount());
        ClusterUploads.summary(image, health).ifPresent(uploads -> uploads.addTo(data));
        data.put("retention", logSettings.status().toJson());
        upgrade.status().ifPresent(status -> status.addTo(data));
        reshardings.addTo(data, image);
        if (incompleteShards.hasIncompleteShards() || unknownShards.hasUnknownShards())
            data.replace("status", "healthy", "degraded");
        return Map.of("data", data);
    }
}
