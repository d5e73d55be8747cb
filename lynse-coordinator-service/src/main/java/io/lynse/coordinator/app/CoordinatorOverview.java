package io.lynse.coordinator.app;

import io.lynse.coordinator.database.ClusterInventory;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.http.inventory.InventoryController;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the routes that describe the cluster to operators to a {@link CoordinatorNode}. */
@Configuration(proxyBeanMethods = false)
class CoordinatorOverview {
    @Bean
    InventoryController inventoryController(MetadataAuthority authority, GroupCalls groups) {
        return new InventoryController(new ClusterInventory(authority, groups));
    }
}
