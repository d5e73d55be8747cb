package io.lynse.shard.app;

import io.lynse.backend.Backend;
import io.lynse.backend.LogBackend;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.Upgrade;
import io.lynse.config.settings.QdrantSettings;
import io.lynse.engine.Engine;
import io.lynse.http.history.ActivityHistory;
import io.lynse.http.history.EventHistory;
import io.lynse.http.history.HistoryController;
import io.lynse.http.inventory.IndexInventory;
import io.lynse.http.inventory.IndexListController;
import io.lynse.http.inventory.InventoryController;
import io.lynse.http.inventory.StoredBytesCollector;
import io.lynse.http.upgrade.UpgradeController;
import io.lynse.http.upgrade.UpgradeMetrics;
import io.lynse.shard.database.EngineInventory;
import io.lynse.shard.membership.NodeMembership;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.time.InstantSource;

/** Adds the routes that describe a {@link ShardNode} to operators. */
@Configuration(proxyBeanMethods = false)
class StandaloneOverview {
    @Bean
    EngineInventory collectionInventory(Engine engine) {
        return new EngineInventory(engine);
    }

    @Bean
    InventoryController inventoryController(CollectionInventory inventory) {
        return new InventoryController(inventory);
    }

    @Bean
    StoredBytesCollector storedBytesCollector(
            CollectionInventory inventory,
            LogBackend logs,
            NodeMembership membership,
            PrometheusRegistry registry) {
        var collector =
                new StoredBytesCollector(
                        inventory,
                        logs,
                        () -> membership.state().persistent().assignment() == null);
        registry.register(collector);
        return collector;
    }

    @Bean
    IndexListController indexListController(
            Backend backend, IndexInventory inventory, ObjectProvider<QdrantSettings> qdrant) {
        return new IndexListController(backend, inventory, qdrant.getIfAvailable());
    }

    @Bean
    StandaloneReshardController reshardController() {
        return new StandaloneReshardController();
    }

    @Bean
    Upgrade upgrade(Engine engine, NodeMembership membership, EventHistory events) {
        return new StandaloneUpgrade(engine, membership, events);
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
    EventHistory eventHistory(Engine engine) {
        return new EventHistory(engine.nodeId().value(), InstantSource.system());
    }

    @Bean
    HistoryController historyController(EventHistory events, ActivityHistory activity) {
        return new HistoryController(events, activity);
    }
}
