package io.lynse.http.snapshot;

import io.lynse.backend.Backend;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.quota.SnapshotMeter;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.http.route.RouteContext;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.snapshots.BackendCalls;
import io.lynse.snapshots.LocalSnapshotFiles;
import io.lynse.snapshots.SnapshotRoot;
import io.lynse.snapshots.SnapshotService;
import io.lynse.snapshots.SnapshotSettings;
import io.lynse.snapshots.SnapshotSizes;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the snapshot and export routes to a service that has a {@link SnapshotSettings} bean. */
@Configuration(proxyBeanMethods = false)
public class SnapshotRoutes {
    @Bean
    SnapshotService snapshotService(
            RouteContext routeContext,
            Backend backend,
            @Qualifier("backend") Backend unscoped,
            SnapshotSettings settings) {
        var calls = new BackendCalls(routeContext.requestTimeout(), settings.memories());
        return new SnapshotService(backend, unscoped.catalog(), calls, settings, JsonOut::encode);
    }

    @Bean
    SnapshotFiles snapshotFiles(
            SnapshotService service,
            SnapshotSettings settings,
            StorageQuotas quotas,
            ObjectProvider<SnapshotPeers> peers) {
        return new SnapshotFiles(
                new LocalSnapshotFiles(settings.root(), service, quotas::guard),
                peers.getIfAvailable(),
                settings.memories());
    }

    @Bean
    SnapshotController snapshotController(
            RouteContext routeContext,
            SnapshotService service,
            SnapshotSettings settings,
            StorageQuotas quotas) {
        return new SnapshotController(
                routeContext, new SnapshotRoot(settings.root()), service, quotas);
    }

    @Bean
    SnapshotSizes snapshotSizes(
            SnapshotSettings settings, ObjectProvider<CollectionInventory> inventory) {
        return new SnapshotSizes(
                settings.root(),
                () ->
                        inventory.getObject().collections().stream()
                                .map(CollectionInfo::name)
                                .toList());
    }

    @Bean
    SnapshotMeter snapshotMeter(SnapshotSizes sizes, ObjectProvider<SnapshotPeers> peers) {
        return new ClusterSnapshotMeter(sizes, peers.getIfAvailable());
    }
}
