package io.lynse.coordinator.app;

import io.lynse.config.settings.RestoreSettings;
import io.lynse.coordinator.app.controller.RestoreController;
import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.restore.RestoreService;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.http.app.RestoreFilter;
import io.lynse.objectstore.store.ConfiguredStore;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.function.SingletonSupplier;

import java.util.function.Supplier;

/** Adds restores from the object store to a {@link CoordinatorNode}. */
@Configuration(proxyBeanMethods = false)
class CoordinatorRestores {

    @Bean(initMethod = "start")
    RestoreService restoreService(
            MetadataAuthority authority,
            LeaseElector lease,
            ShardClients shards,
            ClusterHealth health,
            FormatGate gate,
            PromotionStats promotions,
            ConfiguredStore store,
            RestoreSettings settings) {
        return new RestoreService(
                authority, lease, shards, health, gate, promotions, store, settings);
    }

    @Bean
    RestoreController restoreController(RestoreService restores) {
        return new RestoreController(restores);
    }

    @Bean
    FilterRegistrationBean<RestoreFilter> restoreFilter(ObjectProvider<RestoreService> provider) {
        Supplier<RestoreService> restores = SingletonSupplier.of(provider::getObject);
        return RestoreFilter.registration(() -> restores.get().progress());
    }
}
