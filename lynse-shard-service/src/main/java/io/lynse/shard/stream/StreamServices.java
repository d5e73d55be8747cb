package io.lynse.shard.stream;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.warmup.IdleCpuDetector;
import io.lynse.memory.MemoryPlan;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.query.execution.ShardQueryStats;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.disk.DiskBudget;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.streams.StreamFormat;
import io.lynse.streams.StreamResources;
import io.lynse.streams.StreamSettings;
import io.lynse.streams.flush.StreamCounters;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.Compression;
import io.lynse.streams.warmup.QueryWarmUp;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;

/** The stream storage resources and the query executor that all replicas of a process share. */
public final class StreamServices implements AutoCloseable {
    /**
     * The configurable part of the services.
     *
     * @param cacheBytesMax the upper bound of the result cache
     * @param blocksMax the limit of the blocks, segments and summaries of all replicas
     */
    public record Options(Compression compression, long cacheBytesMax, long blocksMax) {
        public static final Options DEFAULT =
                new Options(Compression.ZSTD, 64 << 20, MemoryPlan.ofThisProcess().logBlocksMax());
    }

    private static final String CACHE_DIRECTORY = "segment-cache";

    private final @Nullable ObjectStore store;
    private final long blocksMax;
    private final StreamResources resources;
    private final ShardQueryExecutor executor;
    private final QueryWarmUp warmUp;

    /** Creates services that cannot read remote blocks. */
    public StreamServices(Options options) {
        this(options, null, SegmentCache.withoutStore());
    }

    /** Does no I/O, because the data directory may not be locked yet. */
    public StreamServices(
            Options options, ConfiguredStore configured, EngineSettings engine, DiskBudget budget) {
        this(options, configured.store().orElse(null), newCache(configured, engine, budget));
    }

    private StreamServices(Options options, @Nullable ObjectStore store, SegmentCache cache) {
        this.store = store;
        blocksMax = options.blocksMax();
        resources = new StreamResources(StreamSettings.defaults(options.compression()), cache);
        executor = new ShardQueryExecutor(ShardQuerySettings.defaults(options.cacheBytesMax()));
        warmUp =
                new QueryWarmUp(
                        executor,
                        options.compression(),
                        Path.of(System.getProperty("java.io.tmpdir")));
    }

    private static SegmentCache newCache(
            ConfiguredStore configured, EngineSettings engine, DiskBudget budget) {
        DiskSpace disk = DiskSpace.of(engine.directory());
        var cache =
                new SegmentCache(
                        configured.store().orElse(null),
                        engine.directory().resolve(CACHE_DIRECTORY),
                        configured.cacheBytes(),
                        () ->
                                budget.cacheHeadroom(
                                        disk,
                                        Watermarks.orDefaults(engine.diskWatermarks(), disk)));
        budget.setCache(cache);
        return cache;
    }

    /** Returns the format with which an engine must be opened to store streams. */
    public DatasetFormat format() {
        return new StreamFormat(resources);
    }

    /** Returns the streams of an engine that was opened with {@link #format}. */
    public ReplicaStreams streamsOf(Engine engine) {
        return new ReplicaStreams(
                engine, executor, store, () -> resources.blockCapacity(blocksMax));
    }

    /**
     * Warms up log queries in the background once the process has events. If the engine has no
     * collection, the warm-up starts earlier, as soon as the CPU has spare time. Call this at most
     * once.
     */
    public void startWarmUp(Engine engine) {
        boolean hasStreams = streamsOf(engine).hasStreams();
        boolean hasNoVectors = engine.largestCollectionId() == 0;
        // After the start, this process's own load comes from clients.
        Deadline startup = Deadline.after(Duration.ofSeconds(3));
        IdleCpuDetector cpu = IdleCpuDetector.ofThisMachine();
        // A busy compiler would not optimize the code, and the queries would delay the pushes.
        resources.afterFirstPush(() -> warmUp.startLogQlWhen(cpu::isIdle));
        // A node that has only logs needs no vector kernels. A later quantization warms them up
        // itself.
        if (hasNoVectors) resources.afterFirstPush(engine::cancelWarmUp);
        warmUp.startWhen(() ->
                hasStreams
                        || storageCounters().appendedEvents().sum() > 0
                        || (hasNoVectors && (startup.passed() ? cpu.isIdle() : cpu.hasSpareCpu())));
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
        warmUp.close();
        executor.close();
        resources.close();
    }
}
