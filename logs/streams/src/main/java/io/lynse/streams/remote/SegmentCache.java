package io.lynse.streams.remote;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.LruCache;
import io.lynse.memory.MemoryUse;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.ScanWait;
import io.lynse.query.source.SegmentSummary;
import io.lynse.storage.disk.DiskBudget;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.LocalSegmentInput;
import io.lynse.streams.segment.SegmentIndex;
import io.lynse.streams.segment.SegmentInput;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The disk cache of remote segments, which all replicas of a process share. Thread-safe.
 *
 * <p>A download reserves its bytes before it starts, and they are released only after the file is
 * deleted, so the files never exceed the limit. A reader pins a segment for one chunk, and the
 * least recently used segments without a pin are evicted.
 *
 * <p>The cache also yields to the {@link DiskBudget}: it does not grow into the soft watermark, and
 * it shrinks when other files need the space.
 *
 * <p>A reader never waits for space. If the segment does not fit, it reads only its chunk from the
 * store. It does the same if its query has already downloaded the segment once, so concurrent scans
 * that evict each other's segments transfer each byte at most twice.
 */
public final class SegmentCache implements DiskBudget.Cache, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SegmentCache.class);
    private static final String SUFFIX = ".cached";
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /**
     * The state of the cache, and totals since the process started.
     *
     * @param bytes includes running downloads
     * @param hits chunk reads that found their segment cached or being downloaded
     * @param misses chunk reads that started a download of their segment
     * @param bypasses chunk reads that were served from the store without the cache
     * @param failures failed reads from the store
     */
    public record CacheStats(
            long bytes,
            long bytesMax,
            long hits,
            long misses,
            long bypasses,
            long evictions,
            long downloadedBytes,
            long failures) {}

    private record FrameKey(SegmentObject object, long offset, int bytes) {}

    private final SegmentDownloads downloads;
    private final Path directory;
    private final long bytesMax;
    private final LongSupplier diskHeadroom;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("lynse-download-", 0).factory());

    private final SummaryCache summaries = new SummaryCache(this::execute);
    private final LruCache<FrameKey, ObjectRange> frames =
            new LruCache<>(MemoryUse.REMOTE_FRAME_CACHE);

    // Least recently used first.
    private final Map<SegmentObject, CachedFile> files = new LinkedHashMap<>(16, 0.75f, true);
    private boolean cleaned;
    private long lastFileNumber;
    private long usedBytes;
    private long downloadingBytes;
    private long hits;
    private long misses;
    private long bypasses;
    private long evictions;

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
        this.directory = directory;
        this.diskHeadroom = diskHeadroom;
        this.bytesMax = store == null ? 0 : bytesMax;
        cleaned = store == null;
    }

    /** Returns the cache of a process that has no object store. It never accesses the disk. */
    public static SegmentCache withoutStore() {
        return new SegmentCache(null, Path.of(""), 0);
    }

    /**
     * Deletes the files of an earlier process, on the first call. The caller must hold the lock of
     * the data directory.
     */
    public synchronized void deleteLeftovers() {
        if (cleaned) return;
        cleaned = true;
        if (!Files.isDirectory(directory)) return;
        try (DirectoryStream<Path> leftovers = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path file : leftovers) Files.delete(file);
        } catch (IOException failure) {
            usedBytes = bytesMax; // the remaining files may fill the cache
            log.atWarn()
                    .addKeyValue("path", directory)
                    .setCause(failure)
                    .log("failed to empty the segment cache; it is disabled until a restart");
        }
    }

    /** Starts to read the index of a segment, without downloading the segment. */
    CompletableFuture<SegmentIndex> readIndex(SegmentObject object) {
        return start(
                () -> {
                    int bytes = SegmentIndex.tailBytes(object.description());
                    ObjectRange tail =
                            downloads.read(object, object.description().bytes() - bytes, bytes);
                    try {
                        return SegmentIndex.read(tail, object.description());
                    } catch (CorruptSegmentException corruption) {
                        throw downloads.corrupt(corruption);
                    }
                });
    }

    /** Starts to summarize the chunks of a segment, unless the summary is cached. */
    CompletableFuture<Optional<SegmentSummary>> summarize(
            SegmentObject object, Supplier<List<EventChunk>> chunks) {
        return summaries.get(object, chunks);
    }

    /**
     * Locates a chunk in the cache, and downloads its segment if necessary.
     *
     * @param downloaded whether the query has downloaded the segment; this method sets it
     */
    SegmentIndex.ChunkBytes locate(
            SegmentObject object, long offset, int bytes, AtomicBoolean downloaded) {
        CachedFile file = pin(object, downloaded);
        return file != null && awaitDownload(file) ? file : bypass(object, offset, bytes);
    }

    /**
     * Locates a chunk without downloading its segment.
     *
     * @param keepsFrames whether to keep the fetched frames on the heap, for a repeated query
     */
    SegmentIndex.ChunkBytes locatePartly(
            SegmentObject object, long offset, int bytes, boolean keepsFrames) {
        CachedFile file = pin(object, new AtomicBoolean(true));
        if (file != null && awaitDownload(file)) return file;
        return new RangedChunk(
                downloads.locate(object),
                object.description().bytes(),
                (position, length) ->
                        keepsFrames
                                ? readFrame(object, position, length)
                                : read(object, position, length),
                () -> read(object, offset, bytes),
                corruption -> {
                    frames.clear();
                    return downloads.corrupt(corruption);
                });
    }

    private ObjectRange readFrame(SegmentObject object, long offset, int bytes) {
        var key = new FrameKey(object, offset, bytes);
        ObjectRange frame = frames.get(key);
        if (frame == null) {
            frame = read(object, offset, bytes);
            frames.offer(key, frame, bytes);
        }
        return frame;
    }

    private ObjectRange read(SegmentObject object, long offset, int bytes) {
        return ScanWait.await(start(() -> downloads.read(object, offset, bytes)));
    }

    private synchronized @Nullable CachedFile pin(SegmentObject object, AtomicBoolean downloaded) {
        CachedFile file = files.get(object);
        if (file != null) {
            hits++;
        } else {
            if (downloaded.get() || !makeRoom(object.description().bytes())) return null;
            downloaded.set(true);
            misses++;
            file = new CachedFile(object, directory.resolve(++lastFileNumber + SUFFIX));
            files.put(object, file);
            usedBytes += object.description().bytes();
            downloadingBytes += object.description().bytes();
        }
        file.pins++;
        return file;
    }

    /** Evicts nothing unless that frees enough space. */
    private boolean makeRoom(long bytes) {
        if (bytes > bytesMax) return false;
        long excess =
                bytes - Math.min(bytesMax - usedBytes, diskHeadroom.getAsLong() - downloadingBytes);
        List<CachedFile> victims = leastRecentlyUsed(excess);
        if (victims.stream().mapToLong(file -> file.object.description().bytes()).sum() < excess)
            return false;
        long usedBefore = usedBytes;
        evict(victims);
        return usedBefore - usedBytes >= excess; // a deletion can fail
    }

    @Override
    public synchronized long bytes() {
        return usedBytes - downloadingBytes;
    }

    @Override
    public synchronized void evict(long bytes) {
        evict(leastRecentlyUsed(bytes));
    }

    private void evict(List<CachedFile> victims) {
        victims.forEach(this::remove);
        evictions += victims.size();
    }

    /** Returns unpinned files of at least this total size, or else all of them. */
    private List<CachedFile> leastRecentlyUsed(long bytes) {
        var found = new ArrayList<CachedFile>();
        long missing = bytes;
        for (CachedFile file : files.values()) {
            if (missing <= 0) break;
            if (file.pins > 0) continue;
            found.add(file);
            missing -= file.object.description().bytes();
        }
        return found;
    }

    /** Returns false if the file could not be written. Only a result of true keeps the pin. */
    private boolean awaitDownload(CachedFile file) {
        boolean cached = false;
        try {
            cached = ScanWait.await(file.download);
            return cached;
        } finally {
            if (!cached) file.release();
        }
    }

    private SegmentIndex.ChunkBytes bypass(SegmentObject object, long offset, int bytes) {
        synchronized (this) {
            bypasses++;
        }
        return new UncachedChunk(read(object, offset, bytes));
    }

    private <T> CompletableFuture<T> start(Supplier<T> io) {
        try {
            return CompletableFuture.supplyAsync(io, threads);
        } catch (RejectedExecutionException closed) {
            return CompletableFuture.failedFuture(unavailable("the node is stopping", closed));
        }
    }

    private void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException closed) {
            throw unavailable("the node is stopping", closed);
        }
    }

    private static LynseException unavailable(String reason, Exception cause) {
        return new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER), cause);
    }

    void copy(SegmentObject object, Path file) {
        downloads.copy(object, file);
    }

    /** Deletes the file of a segment as soon as no reader pins it. */
    synchronized void discard(SegmentObject object) {
        CachedFile file = files.get(object);
        if (file != null) remove(file);
    }

    private synchronized void remove(CachedFile file) {
        if (file.removed) return;
        file.removed = true;
        files.remove(file.object);
        if (file.pins == 0) delete(file);
    }

    private void delete(CachedFile file) {
        file.input.close();
        try {
            if (Files.isDirectory(directory)) Files.deleteIfExists(file.path);
            usedBytes -= file.object.description().bytes();
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("path", file.path)
                    .setCause(failure)
                    .log("failed to delete a cached segment; the next startup will retry");
        }
    }

    public synchronized CacheStats stats() {
        return new CacheStats(
                usedBytes,
                bytesMax,
                hits,
                misses,
                bypasses,
                evictions,
                downloads.downloadedBytes.sum(),
                downloads.failures.sum());
    }

    /** Interrupts the downloads, and deletes the files. */
    @Override
    public void close() {
        threads.shutdownNow();
        synchronized (this) {
            new ArrayList<>(files.values()).forEach(this::remove);
        }
    }

    /** A segment that is cached or being downloaded. The cache's lock guards its mutable fields. */
    private final class CachedFile implements SegmentIndex.ChunkBytes {
        final SegmentObject object;
        final Path path;
        final SegmentInput input;
        final CompletableFuture<Boolean> download;
        int pins = 1; // the download holds the first pin
        boolean removed;

        CachedFile(SegmentObject object, Path path) {
            this.object = object;
            this.path = path;
            input = new LocalSegmentInput(path);
            download = start(this::runDownload);
        }

        private boolean runDownload() {
            boolean cached = false;
            try {
                Files.createDirectories(directory);
                downloads.copy(object, path);
                cached = true;
            } catch (IOException | UncheckedIOException failure) {
                log.atWarn()
                        .addKeyValue("path", path)
                        .addKeyValue("reason", failure.toString())
                        .log("failed to write to the segment cache; reading from the store");
            } finally {
                synchronized (SegmentCache.this) {
                    downloadingBytes -= object.description().bytes();
                    if (!cached) remove(this);
                    release();
                }
            }
            return cached;
        }

        @Override
        public SegmentInput input() {
            return input;
        }

        @Override
        public RuntimeException onCorruption(CorruptSegmentException corruption) {
            remove(this);
            return unavailable(
                    corruption.getMessage()
                            + ". It was removed from the segment cache; retry the query",
                    corruption);
        }

        @Override
        public void release() {
            synchronized (SegmentCache.this) {
                if (--pins == 0 && removed) delete(this);
            }
        }
    }

    private final class UncachedChunk implements SegmentIndex.ChunkBytes {
        private final ObjectRange range;

        UncachedChunk(ObjectRange range) {
            this.range = range;
        }

        @Override
        public SegmentInput input() {
            return range;
        }

        @Override
        public RuntimeException onCorruption(CorruptSegmentException corruption) {
            return downloads.corrupt(corruption);
        }

        @Override
        public void release() {}
    }
}
