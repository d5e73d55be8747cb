package io.lynse.streams.remote;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.LruCache;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.query.source.Pending;
import io.lynse.query.source.ScanWait;
import io.lynse.storage.disk.DiskBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The disk cache of remote segments, which all replicas of a process share. Thread-safe.
 *
 * <p>It holds the {@link CachedRanges} of each {@link RemoteObject}. The {@link FetchQueue} sends
 * the requests, and {@link CacheSpace} keeps the files within the limit.
 *
 * <p>The cache also yields to the {@link DiskBudget}: it does not grow into the soft watermark, and
 * it shrinks when other files need the space. A reader never waits for space.
 */
public final class SegmentCache implements DiskBudget.Cache, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SegmentCache.class);
    private static final String SUFFIX = ".cached";
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final int PARALLEL_RANGES =
            MemoryPlan.ofThisProcess().concurrency().rangeRequestsMax();

    /**
     * The state of the cache, and totals since the process started.
     *
     * @param bytes includes the index files
     * @param filterFetches how often a lookup has fetched filters of a segment
     * @param hits ranges that were cached or being fetched
     * @param misses ranges that had to be fetched
     * @param bypasses responses that the cache did not store
     * @param requests requests for a segment or a range, without retries
     * @param failures failed reads from the store
     */
    public record CacheStats(
            long bytes,
            long bytesMax,
            long indexBytes,
            long filterFetches,
            long hits,
            long misses,
            long bypasses,
            long evictions,
            long requests,
            long downloadedBytes,
            long failures) {}

    final SegmentDownloads downloads;
    final CacheSpace space;
    final FetchQueue fetches;

    final LongAdder hits = new LongAdder();
    final LongAdder misses = new LongAdder();
    final LongAdder bypasses = new LongAdder();
    final LongAdder filterFetches = new LongAdder();

    private final Path directory;
    private final AtomicLong lastFileNumber = new AtomicLong();
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("lynse-download-", 0).factory());
    private final ExecutorService indexThread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("lynse-segment-index").daemon().factory());
    private boolean cleaned;

    /** Creates a cache that only its own size limits. */
    public SegmentCache(@Nullable ObjectStore store, Path directory, long bytesMax) {
        this(store, directory, bytesMax, () -> Long.MAX_VALUE);
    }

    /**
     * Does no I/O.
     *
     * @param store null if none is configured; every read then fails
     * @param diskHeadroom supplies {@link DiskBudget#cacheHeadroom}
     */
    public SegmentCache(
            @Nullable ObjectStore store, Path directory, long bytesMax, LongSupplier diskHeadroom) {
        if (bytesMax < 0)
            throw new IllegalArgumentException("the cache size must not be negative: " + bytesMax);
        downloads = new SegmentDownloads(store);
        space = new CacheSpace(store == null ? 0 : bytesMax, diskHeadroom, System::nanoTime);
        fetches =
                new FetchQueue(
                        threads,
                        PARALLEL_RANGES,
                        MemoryPool.ofThisProcess().open(MemoryUse.REMOTE_READ_AHEAD),
                        new LruCache<>(MemoryUse.REMOTE_FRAME_CACHE));
        this.directory = directory;
        cleaned = store == null;
    }

    /** Returns the cache of a process that has no object store. It never writes a file. */
    public static SegmentCache withoutStore() {
        return new SegmentCache(null, Path.of(""), 0);
    }

    /**
     * Deletes the data files of an earlier process, on the first call. The caller must hold the
     * lock of the data directory.
     */
    public synchronized void deleteLeftovers() {
        if (cleaned) return;
        cleaned = true;
        if (!Files.isDirectory(directory)) return;
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path file : leftovers) Files.delete(file);
        } catch (IOException failure) {
            space.disable();
            log.atWarn()
                    .addKeyValue("path", directory)
                    .setCause(failure)
                    .log("failed to empty the segment cache; it is disabled until a restart");
        }
    }

    /** Returns an unused path for a data file. */
    Path newPath() {
        return directory.resolve(lastFileNumber.incrementAndGet() + SUFFIX);
    }

    static void logWriteFailure(Path file, Exception failure) {
        log.atWarn()
                .addKeyValue("path", file)
                .addKeyValue("reason", failure.toString())
                .log("failed to write to the segment cache; reading from the store");
    }

    /**
     * Starts dependent reads of the current query on a virtual thread, so they must compute little.
     * The wait repeats them after a transient failure.
     */
    public <T> Pending<T> startRead(Supplier<T> io) {
        var closed = new AtomicBoolean();
        Future<T> first = start(io, closed);
        return Pending.of(
                () -> ScanWait.await(first, () -> start(io, closed)), () -> closed.set(true));
    }

    private <T> CompletableFuture<T> start(Supplier<T> io, AtomicBoolean closed) {
        Requester requester = Requester.current();
        try {
            return CompletableFuture.supplyAsync(() -> requester.call(io, closed::get), threads);
        } catch (RejectedExecutionException stopped) {
            return CompletableFuture.failedFuture(unavailable("the node is stopping", stopped));
        }
    }

    /** Queues a task that copies an index from a local file. Such tasks run one at a time. */
    CompletableFuture<Void> startIndexing(Runnable task) {
        try {
            return CompletableFuture.runAsync(task, indexThread);
        } catch (RejectedExecutionException closed) {
            return CompletableFuture.failedFuture(unavailable("the node is stopping", closed));
        }
    }

    static LynseException unavailable(String reason, Exception cause) {
        return new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER), cause);
    }

    @Override
    public long bytes() {
        return space.writtenBytes();
    }

    @Override
    public void evict(long bytes) {
        space.evict(bytes);
    }

    public CacheStats stats() {
        return new CacheStats(
                space.usedBytes(),
                space.bytesMax(),
                space.indexBytes(),
                filterFetches.sum(),
                hits.sum(),
                misses.sum(),
                bypasses.sum(),
                space.evictions(),
                downloads.requests.sum(),
                downloads.downloadedBytes.sum(),
                downloads.failures.sum());
    }

    /** Interrupts the downloads, and deletes the data files. Close the replicas first. */
    @Override
    public void close() {
        threads.shutdownNow();
        indexThread.shutdown(); // the queued tasks find their segments closed
        space.removeData();
    }
}
