package io.lynse.coordinator.app.status;

import io.lynse.coordinator.routing.ReadCounts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Metrics for read routing. A read of a collection counts once for each of its shard groups. */
public record ReadMetrics(ReadCounts reads) implements MeterBinder {

    @Override
    public void bindTo(MeterRegistry registry) {
        FunctionCounter.builder("lynse.reads", reads, ReadCounts::byPrimary)
                .tag("role", "primary")
                .register(registry);
        FunctionCounter.builder("lynse.reads", reads, ReadCounts::byReplica)
                .tag("role", "replica")
                .register(registry);
        FunctionCounter.builder("lynse.reads.unconfirmed", reads, ReadCounts::unconfirmedReads)
                .register(registry);
        FunctionCounter.builder("lynse.reads.retried", reads, ReadCounts::retries)
                .register(registry);
        FunctionCounter.builder("lynse.reads.hedged", reads, ReadCounts::hedges).register(registry);
    }
}
