package io.lynse.coordinator.health;

import io.lynse.coordinator.failover.Promotions;
import io.lynse.coordinator.failover.Switchover;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.model.HybridClock;
import java.time.Duration;

/**
 * The dependencies that all group monitors share.
 *
 * @param coordinatorUri the address at which nodes and other coordinators reach this one
 * @param detection the time after which an unresponsive node is unhealthy, and a replica has lost its primary
 */
public record KeeperMeans(
        MetadataAuthority authority,
        Leadership leadership,
        Peers peers,
        NodeProbe probe,
        Switchover switchover,
        Promotions promotions,
        ClusterHealth health,
        HybridClock clock,
        Alarms alarms,
        String coordinatorUri,
        Duration detection) {}
