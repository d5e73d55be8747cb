package io.lynse.shard.metrics;

import io.lynse.query.execution.ShardQueryStats;
import io.lynse.shard.stream.StreamServices;
import io.lynse.streams.flush.StreamCounters;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/**
 * Exports the metrics of the stream storage, query executor and result cache that all replicas of a
 * process share.
 */
public final class StreamServiceMetrics implements MeterBinder {
    private final StreamServices services;

    public StreamServiceMetrics(StreamServices services) {
        this.services = services;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bindStorage(registry);
        bindQueries(registry);
        new SegmentCacheMetrics(services).bindTo(registry);
    }

    private void bindStorage(MeterRegistry registry) {
        StreamCounters counters = services.storageCounters();
        bindTotal(
                registry,
                "appended.events",
                counters.appendedEvents(),
                "log events applied by this process's replicas");
        bindTotal(registry, "flushes", counters.flushes(), "flushes of stream memtables");
        bindTotal(
                registry,
                "flushed.bytes",
                counters.flushedBytes(),
                "segment bytes written by flushes");
        bindTotal(registry, "merges", counters.merges(), "merges of stream segments");
        bindTotal(
                registry,
                "merged.bytes",
                counters.mergedBytes(),
                "segment bytes written by merges");
        bindTotal(
                registry,
                "expired.blocks",
                counters.expiredBlocks(),
                "blocks dropped by retention");
        FunctionCounter.builder(
                        "lynse.stream.backpressure.seconds",
                        counters.backpressureNanos(),
                        nanos -> nanos.sum() / 1e9)
                .description("time that writes waited for memtable memory")
                .register(registry);
        Gauge.builder("lynse.stream.memtable.bytes", services, StreamServices::memtableBytes)
                .description("heap used by the memtables of log streams")
                .register(registry);
    }

    private static void bindTotal(
            MeterRegistry registry, String name, LongAdder total, String description) {
        FunctionCounter.builder("lynse.stream." + name, total, LongAdder::sum)
                .description(description)
                .register(registry);
    }

    private void bindQueries(MeterRegistry registry) {
        bindQueryCounter(
                registry,
                "requests",
                ShardQueryStats::requests,
                "log query requests received by this process's replicas");
        bindQueryCounter(
                registry,
                "rejected",
                ShardQueryStats::rejectedRequests,
                "log query requests rejected because the queue was full");
        bindQueryCounter(
                registry,
                "scanned.events",
                ShardQueryStats::scannedEvents,
                "events considered by log queries");
        bindQueryCounter(
                registry,
                "cache.hits",
                ShardQueryStats::cacheHits,
                "hits in the log query result cache");
        bindQueryCounter(
                registry,
                "cache.misses",
                ShardQueryStats::cacheMisses,
                "misses in the log query result cache");
        bindQueryGauge(
                registry,
                "cache.bytes",
                ShardQueryStats::cacheBytes,
                "size of the log query result cache");
        bindQueryGauge(
                registry,
                "memory.bytes",
                ShardQueryStats::memoryBytes,
                "memory reserved by running log query requests");
        bindQueryGauge(
                registry, "active", ShardQueryStats::activeRequests, "running log query requests");
    }

    private void bindQueryCounter(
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

    private void bindQueryGauge(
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
