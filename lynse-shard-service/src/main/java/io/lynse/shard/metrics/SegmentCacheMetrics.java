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
        gauge(registry, "bytes", CacheStats::bytes);
        gauge(registry, "limit.bytes", CacheStats::bytesMax);
        gauge(registry, "index.bytes", CacheStats::indexBytes);
        counter(registry, "index.rebuilds", CacheStats::filterFetches);
        counter(registry, "requests", CacheStats::requests);
        counter(registry, "hits", CacheStats::hits);
        counter(registry, "misses", CacheStats::misses);
        counter(registry, "bypasses", CacheStats::bypasses);
        counter(registry, "evictions", CacheStats::evictions);
        counter(registry, "failures", CacheStats::failures);
        counter(registry, "downloaded.bytes", CacheStats::downloadedBytes);
    }

    private void gauge(MeterRegistry registry, String name, ToLongFunction<CacheStats> value) {
        Gauge.builder(PREFIX + name, services, each -> value.applyAsLong(each.cacheStats()))
                .register(registry);
    }

    private void counter(MeterRegistry registry, String name, ToLongFunction<CacheStats> value) {
        FunctionCounter.builder(
                        PREFIX + name, services, each -> value.applyAsLong(each.cacheStats()))
                .register(registry);
    }
}
