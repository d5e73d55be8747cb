package io.lynse.coordinator.app;

import io.lynse.coordinator.routing.ReadCounts;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Metrics for read routing. A read of a collection counts once for each of its shard groups. */
record ReadMetrics(ReadCounts reads) implements MeterBinder {

    @Override
    public void bindTo(MeterRegistry registry) {
        FunctionCounter.builder("lynse.reads", reads, ReadCounts::byPrimary)
                .tag("role", "primary")
                .description("shard group reads served by the primary")
                .register(registry);
        FunctionCounter.builder("lynse.reads", reads, ReadCounts::byReplica)
                .tag("role", "replica")
                .description("shard group reads served by an in-sync replica")
                .register(registry);
        FunctionCounter.builder("lynse.reads.unconfirmed", reads, ReadCounts::unconfirmedReads)
                .description(
                        "shard group reads that could not be confirmed and were marked as"
                                + " unconfirmed")
                .register(registry);
        FunctionCounter.builder("lynse.reads.retried", reads, ReadCounts::retries)
                .description("retries of shard group reads")
                .register(registry);
        FunctionCounter.builder("lynse.reads.hedged", reads, ReadCounts::hedges)
                .description("late shard group reads that were also sent to a second member")
                .register(registry);
    }
}
