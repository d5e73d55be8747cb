package io.lynse.http.erasure;

import io.lynse.backend.Backend;
import io.lynse.http.route.RouteContext;
import io.lynse.http.snapshot.SnapshotFiles;
import io.lynse.maintenance.erasure.ErasureService;
import io.lynse.maintenance.erasure.ErasureTarget;
import io.lynse.objectstore.store.ConfiguredStore;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the erasure routes to a service that has an {@link ErasureTarget} bean. */
@Configuration(proxyBeanMethods = false)
public class ErasureRoutes {
    @Bean
    ErasureController erasureController(
            RouteContext context,
            ErasureTarget target,
            Backend backend,
            ConfiguredStore store,
            SnapshotFiles snapshots) {
        return new ErasureController(
                context, new ErasureService(target, backend, store, snapshots::findOlder));
    }
}
