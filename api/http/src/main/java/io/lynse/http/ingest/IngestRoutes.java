package io.lynse.http.ingest;

import io.lynse.backend.LogBackend;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.http.route.RouteContext;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the native ingest routes, and the service that the shipper routes share. */
@Configuration(proxyBeanMethods = false)
public class IngestRoutes {

    @Bean
    IngestService ingestService(
            ObjectProvider<LogBackend> backend,
            StorageQuotas quotas,
            LogApiSettings settings,
            ObjectProvider<ActiveLogSettings> active,
            RouteContext routeContext,
            MeterRegistry registry) {
        return new IngestService(
                backend::getObject,
                quotas,
                active.getIfAvailable(() -> ActiveLogSettings.of(settings)),
                routeContext.requestTimeout(),
                registry);
    }

    @Bean
    IngestController ingestController(IngestService service) {
        return new IngestController(service);
    }
}
