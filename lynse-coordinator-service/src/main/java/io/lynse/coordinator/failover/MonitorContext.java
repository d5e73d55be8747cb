package io.lynse.coordinator.failover;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.NodeProbe;
import io.lynse.coordinator.health.PendingAlarms;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.model.row.HybridClock;

import java.time.Duration;

/**
 * The dependencies that all group monitors share.
 *
 * @param coordinatorUri the address at which nodes and other coordinators reach this one
 * @param detectionTime the time after which an unresponsive node is unhealthy, and a replica has
 *     lost its primary
 */
public record MonitorContext(
        MetadataAuthority authority,
        Leadership leadership,
        CoordinatorPeers peers,
        NodeProbe probe,
        Switchover switchover,
        PromotionStats promotions,
        ClusterHealth health,
        HybridClock clock,
        PendingAlarms alarms,
        String coordinatorUri,
        Duration detectionTime) {}
