package io.lynse.shard.metrics;

import io.lynse.shard.stream.StreamServices;
import io.lynse.streams.remote.SegmentCache.CacheStats;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import java.util.function.ToLongFunction;

/** Exports the disk cache of remote log segments. All values are 0 without an object store. */
record SegmentCacheMetrics(StreamServices services) implements MeterBinder {
    private static final String PREFIX = "lynse.segment.cache.";

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "bytes", CacheStats::bytes, "disk space used by the segment cache");
        gauge(registry, "limit.bytes", CacheStats::bytesMax, "maximum size of the segment cache");
        gauge(registry, "index.bytes", CacheStats::indexBytes, "disk space used by local indexes");
        counter(
                registry,
                "index.rebuilds",
                CacheStats::indexRebuilds,
                "local indexes rebuilt from the object store");
        counter(
                registry,
                "requests",
                CacheStats::requests,
                "requests for segments or their ranges");
        counter(registry, "hits", CacheStats::hits, "chunk reads that found their segment cached");
        counter(registry, "misses", CacheStats::misses, "chunk reads that downloaded a segment");
        counter(registry, "bypasses", CacheStats::bypasses, "chunks read without the cache");
        counter(registry, "evictions", CacheStats::evictions, "files evicted to make room");
        counter(registry, "failures", CacheStats::failures, "failed reads of remote segments");
        counter(
                registry,
                "downloaded.bytes",
                CacheStats::downloadedBytes,
                "segment bytes read from the object store");
    }

    private void gauge(
            MeterRegistry registry, String name, ToLongFunction<CacheStats> value, String help) {
        Gauge.builder(PREFIX + name, services, each -> value.applyAsLong(each.cacheStats()))
                .description(help)
                .register(registry);
    }

    private void counter(
            MeterRegistry registry, String name, ToLongFunction<CacheStats> value, String help) {
        FunctionCounter.builder(
                        PREFIX + name, services, each -> value.applyAsLong(each.cacheStats()))
                .description(help)
                .register(registry);
    }
}
