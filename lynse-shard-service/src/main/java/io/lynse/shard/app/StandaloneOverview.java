package io.lynse.shard.app;

import io.lynse.engine.Engine;
import io.lynse.http.history.ActivityHistory;
import io.lynse.http.history.EventHistory;
import io.lynse.http.history.HistoryController;
import io.lynse.http.inventory.CollectionInventory;
import io.lynse.http.inventory.InventoryController;
import io.lynse.shard.database.EngineInventory;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import java.time.InstantSource;

/** Adds the routes that describe a {@link ShardNode} to operators. */
@Configuration(proxyBeanMethods = false)
class StandaloneOverview {
    @Bean
    CollectionInventory collectionInventory(Engine engine) {
        return new EngineInventory(engine);
    }

    @Bean
    InventoryController inventoryController(CollectionInventory inventory) {
        return new InventoryController(inventory);
    }

    @Bean
    StandaloneReshardController reshardController() {
        return new StandaloneReshardController();
    }

    @Bean
    HistoryController historyController(Engine engine, ActivityHistory activity) {
        return new HistoryController(
                new EventHistory(engine.nodeId().value(), InstantSource.system()), activity);
    }
}
