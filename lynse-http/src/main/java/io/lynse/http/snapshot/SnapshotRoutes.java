package io.lynse.http.snapshot;

import io.lynse.http.backend.Backend;
import io.lynse.http.route.RouteContext;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Adds the snapshot and export routes to a service that has a {@link SnapshotSettings} bean. */
@Configuration(proxyBeanMethods = false)
public class SnapshotRoutes {
    @Bean
    SnapshotController snapshotController(
            RouteContext routeContext, Backend backend, SnapshotSettings settings) {
        var calls = new BackendCalls(routeContext.requestTimeout(), settings.memories());
        return new SnapshotController(
                routeContext,
                new SnapshotRoot(settings.root()),
                new SnapshotService(backend, calls, settings));
    }
}
