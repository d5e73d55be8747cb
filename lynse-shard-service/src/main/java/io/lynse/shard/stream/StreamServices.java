package io.lynse.shard.stream;

import io.lynse.engine.Engine;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.query.execution.ShardQueryStats;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.streams.StreamFormat;
import io.lynse.streams.StreamResources;
import io.lynse.streams.StreamSettings;
import io.lynse.streams.flush.StreamCounters;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.Compression;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/** The stream storage resources and the query executor that all replicas of a process share. */
public final class StreamServices implements AutoCloseable {
    /**
     * The configurable part of the services.
     *
     * @param cacheBytesMax the upper bound of the result cache
     */
    public record Options(Compression compression, long cacheBytesMax) {
        public static final Options DEFAULT = new Options(Compression.LZ4, 64 << 20);
    }

    private static final String CACHE_DIRECTORY = "segment-cache";

    private final @Nullable ObjectStore store;
    private final StreamResources resources;
    private final ShardQueryExecutor executor;

    /** Creates services that cannot read remote blocks. */
    public StreamServices(Options options) {
        this(options, ConfiguredStore.NONE, Path.of(""));
    }

    /** Does no I/O, because the data directory may not be locked yet. */
    public StreamServices(Options options, ConfiguredStore configured, Path dataDirectory) {
        store = configured.store().orElse(null);
        resources =
                new StreamResources(
                        StreamSettings.defaults(options.compression()),
                        new SegmentCache(
                                store,
                                dataDirectory.resolve(CACHE_DIRECTORY),
                                configured.cacheBytes()));
        executor = new ShardQueryExecutor(ShardQuerySettings.defaults(options.cacheBytesMax()));
    }

    /** Returns the format with which an engine must be opened to store streams. */
    public DatasetFormat format() {
        return new StreamFormat(resources);
    }

    /** Returns the streams of an engine that was opened with {@link #format}. */
    public ReplicaStreams streamsOf(Engine engine) {
        return new ReplicaStreams(engine, executor, store);
    }

    public StreamCounters storageCounters() {
        return resources.counters();
    }

    public long memtableBytes() {
        return resources.memtableBytes();
    }

    public SegmentCache.CacheStats cacheStats() {
        return resources.cacheStats();
    }

    public ShardQueryStats queryStats() {
        return executor.stats();
    }

    /** Close the engines first, because their final checkpoints use the flush pool. */
    @Override
    public void close() {
        executor.close();
        resources.close();
    }
}
