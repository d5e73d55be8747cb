package io.lynse.coordinator.app.status;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.reshard.ReshardingOverview;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Metrics for the reshardings of a cluster. */
public record ReshardingMetrics(MetadataAuthority authority, ReshardingOverview overview)
        implements MeterBinder {
    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder(
                        "lynse.reshardings.running",
                        () -> ReshardingOverview.running(authority.image()).size())
                .register(registry);
        Gauge.builder(
                        "lynse.reshardings.failing",
                        () -> overview.problems(authority.image()).size())
                .register(registry);
    }
}
