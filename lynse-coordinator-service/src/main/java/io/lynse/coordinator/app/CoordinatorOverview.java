package io.lynse.coordinator.app;

import io.lynse.backend.Backend;
import io.lynse.backend.LogBackend;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.Upgrade;
import io.lynse.config.settings.QdrantSettings;
import io.lynse.coordinator.collection.UnknownShardMonitor;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.database.ClusterInventory;
import io.lynse.coordinator.events.EventRecorder;
import io.lynse.coordinator.format.ClusterUpgrade;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.http.history.ActivityHistory;
import io.lynse.http.history.EventHistory;
import io.lynse.http.history.HistoryController;
import io.lynse.http.inventory.IndexInventory;
import io.lynse.http.inventory.IndexListController;
import io.lynse.http.inventory.InventoryController;
import io.lynse.http.inventory.StoredBytesCollector;
import io.lynse.http.upgrade.UpgradeController;
import io.lynse.http.upgrade.UpgradeMetrics;
import io.lynse.maintenance.retention.LogSettingsService;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import java.time.InstantSource;

/** Adds the routes that describe the cluster to operators to a {@link CoordinatorNode}. */
@Configuration(proxyBeanMethods = false)
@Import(CoordinatorReshardRoutes.class)
class CoordinatorOverview {
    @Bean
    ClusterInventory collectionInventory(MetadataAuthority authority, GroupCalls groups) {
        return new ClusterInventory(authority, groups);
    }

    @Bean
    InventoryController inventoryController(CollectionInventory inventory) {
        return new InventoryController(inventory);
    }

    @Bean
    StoredBytesCollector storedBytesCollector(
            CollectionInventory inventory,
            LogBackend logs,
            LeaseElector lease,
            PrometheusRegistry registry) {
        var collector =
                new StoredBytesCollector(inventory, logs, () -> lease.heldLease().isPresent());
        registry.register(collector);
        return collector;
    }

    @Bean
    IndexListController indexListController(
            Backend backend, IndexInventory inventory, ObjectProvider<QdrantSettings> qdrant) {
        return new IndexListController(backend, inventory, qdrant.getIfAvailable());
    }

    @Bean
    Upgrade upgrade(
            MetadataAuthority authority,
            ClusterHealth health,
            ShardClients shards,
            UnknownShardMonitor unknownShards,
            LogSettingsService settings) {
        return new ClusterUpgrade(
                authority,
                health,
                shards,
                unknownShards::requireDropsApplied,
                settings::arrivalMillis);
    }

    @Bean
    UpgradeController upgradeController(Upgrade upgrade) {
        return new UpgradeController(upgrade);
    }

    @Bean
    UpgradeMetrics upgradeMetrics(Upgrade upgrade) {
        return new UpgradeMetrics(upgrade);
    }

    @Bean
    EventHistory eventHistory(CoordinatorSettings settings) {
        return new EventHistory(settings.coordinatorId(), InstantSource.system());
    }

    @Bean(initMethod = "start")
    EventRecorder eventRecorder(
            MetadataAuthority authority,
            ClusterHealth health,
            ObjectProvider<HostMonitor> hosts,
            EventHistory history) {
        return new EventRecorder(authority, health, hosts.getIfAvailable(), history);
    }

    @Bean
    HistoryController historyController(EventHistory events, ActivityHistory activity) {
        return new HistoryController(events, activity);
    }
}
