package io.lynse.http.scope;

import io.lynse.backend.Backend;
import io.lynse.backend.LogBackend;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.config.settings.AuditSettings;
import io.lynse.config.settings.HttpApiSettings;
import io.lynse.http.auth.TokenVerifier;
import io.lynse.http.auth.UsageRegistry;
import io.lynse.http.quota.ClusterMeter;
import io.lynse.http.quota.SnapshotMeter;
import io.lynse.http.quota.StorageQuotas;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.util.function.SingletonSupplier;

/**
 * Makes the scoped backend the default. Background work asks for the bean {@code backend} by name.
 */
@Configuration(proxyBeanMethods = false)
public class ScopedBeans {
    /** Only a keys file or a token can limit a caller, and only the audit log needs its targets. */
    @Bean
    @Primary
    Backend scopedBackend(
            Backend backend,
            StorageQuotas quotas,
            HttpApiSettings settings,
            AuditSettings audit,
            ObjectProvider<TokenVerifier> tokens) {
        boolean scoped =
                settings.apiKeysFile() != null
                        || tokens.stream().findAny().isPresent()
                        || audit.recordsAllRequests();
        return scoped ? ScopedBackend.of(backend, quotas) : backend;
    }

    @Bean
    StorageQuotas storageQuotas(
            @Qualifier("backend") Backend unscoped,
            ObjectProvider<CollectionInventory> inventory,
            ObjectProvider<LogBackend> logs,
            ObjectProvider<SnapshotMeter> snapshots,
            UsageRegistry usage) {
        var meter =
                new ClusterMeter(
                        unscoped.catalog(),
                        SingletonSupplier.of(inventory::getObject),
                        SingletonSupplier.of(logs::getObject),
                        SingletonSupplier.of(snapshots::getObject));
        return new StorageQuotas(meter, usage);
    }
}
