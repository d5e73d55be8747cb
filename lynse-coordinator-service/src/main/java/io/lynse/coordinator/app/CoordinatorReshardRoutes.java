package io.lynse.coordinator.app;

import io.lynse.backend.status.CollectionInventory;
import io.lynse.coordinator.app.controller.ReshardController;
import io.lynse.coordinator.app.status.ReshardingMetrics;
import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.reshard.CapacitySurvey;
import io.lynse.coordinator.reshard.IncompleteShardMonitor;
import io.lynse.coordinator.reshard.ReshardingLoop;
import io.lynse.coordinator.reshard.ReshardingOverview;
import io.lynse.coordinator.reshard.ReshardingService;
import io.lynse.coordinator.reshard.RowCounts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClients;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the routes and metrics of resharding to a {@link CoordinatorNode}. */
@Configuration(proxyBeanMethods = false)
class CoordinatorReshardRoutes {
    @Bean
    ReshardingOverview reshardingOverview(ReshardingLoop loop, CollectionInventory inventory) {
        return new ReshardingOverview(loop::status, new RowCounts(inventory::list));
    }

    @Bean(initMethod = "start")
    IncompleteShardMonitor incompleteShardMonitor(
            MetadataAuthority authority,
            LeaseElector lease,
            ClusterHealth health,
            GroupCalls groups) {
        return new IncompleteShardMonitor(authority, lease, health, groups);
    }

    @Bean
    ReshardController reshardController(
            MetadataAuthority authority,
            LeaseElector lease,
            FormatGate gate,
            ClusterHealth health,
            GroupCalls groups,
            ShardClients shards,
            ReshardingLoop loop,
            IncompleteShardMonitor incompleteShards,
            UnknownShardMonitor unknownShards,
            ReshardingOverview overview) {
        var survey = new CapacitySurvey(groups, shards, health);
        return new ReshardController(
                new ReshardingService(
                        authority,
                        lease,
                        gate,
                        health,
                        survey,
                        unknownShards,
                        loop::endGracePeriod),
                overview,
                incompleteShards);
    }

    @Bean
    ReshardingMetrics reshardingMetrics(MetadataAuthority authority, ReshardingOverview overview) {
        return new ReshardingMetrics(authority, overview);
    }
}
