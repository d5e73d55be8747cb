package io.lynse.shard.metrics;

import io.lynse.query.execution.ShardQueryStats;
import io.lynse.shard.stream.StreamServices;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import java.util.function.ToLongFunction;

/**
 * Exports the metrics of the log query executor and its result cache, which all replicas of a
 * process share.
 */
public final class ShardQueryMetrics implements MeterBinder {
    private final StreamServices services;

    public ShardQueryMetrics(StreamServices services) {
        this.services = services;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bindCounter(
                registry,
                "requests",
                ShardQueryStats::requests,
                "log query requests received by this process's replicas");
        bindCounter(
                registry,
                "rejected",
                ShardQueryStats::rejectedRequests,
                "log query requests rejected because the queue was full");
        bindCounter(
                registry,
                "scanned.events",
                ShardQueryStats::scannedEvents,
                "events considered by log queries");
        bindCounter(
                registry,
                "cache.hits",
                ShardQueryStats::cacheHits,
                "hits in the log query result cache");
        bindCounter(
                registry,
                "cache.misses",
                ShardQueryStats::cacheMisses,
                "misses in the log query result cache");
        bindGauge(
                registry,
                "cache.bytes",
                ShardQueryStats::cacheBytes,
                "size of the log query result cache");
        bindGauge(
                registry,
                "memory.bytes",
                ShardQueryStats::memoryBytes,
                "memory reserved by running log query requests");
        bindGauge(
                registry, "active", ShardQueryStats::activeRequests, "running log query requests");
    }

    private void bindCounter(
            MeterRegistry registry,
            String name,
            ToLongFunction<ShardQueryStats> value,
            String description) {
        FunctionCounter.builder(
                        "lynse.shard.query." + name,
                        services,
                        each -> value.applyAsLong(each.queryStats()))
                .description(description)
                .register(registry);
    }

    private void bindGauge(
            MeterRegistry registry,
            String name,
            ToLongFunction<ShardQueryStats> value,
            String description) {
        Gauge.builder(
                        "lynse.shard.query." + name,
                        services,
                        each -> value.applyAsLong(each.queryStats()))
                .description(description)
                .register(registry);
    }
}
