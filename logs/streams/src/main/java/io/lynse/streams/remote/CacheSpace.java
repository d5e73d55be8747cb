package io.lynse.streams.remote;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.streams.segment.LocalSegmentInput;
import io.lynse.streams.segment.SegmentInput;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * Keeps the files of the {@link SegmentCache} within its size, and decides which ones to evict.
 * Thread-safe. The owners of the files guard their own state with this object's monitor.
 *
 * <p>Bytes are reserved before they are written, and released only after the file is deleted.
 * <i>Data files</i> are evicted in LRU order, unless a reader pins them. <i>Indexes</i> get up to
 * half of the space, and only the index of a newer block displaces one. With LRU, a lookup in more
 * blocks than have room would rebuild every index each time.
 */
final class CacheSpace {
    private static final Logger log = LoggerFactory.getLogger(CacheSpace.class);

    /** A file in the cache. The monitor of the space guards the mutable fields. */
    static final class CacheFile {
        final Path path;
        final SegmentInput input;
        private final Runnable onRemoval;
        private long bytes;
        private long unwrittenBytes;
        private long heapBytes;
        private long arrivalMillis;
        private int pins;
        private boolean removed;

        /**
         * @param onRemoval runs once, with the monitor of the space
         */
        CacheFile(Path path, Runnable onRemoval) {
            this.path = path;
            this.onRemoval = onRemoval;
            input = new LocalSegmentInput(path);
        }
    }

    private final long bytesMax;
    private final LongSupplier diskHeadroom;
    private final MemoryAccount memory;

    // Each set is in the order of eviction.
    private final SequencedSet<CacheFile> data = new LinkedHashSet<>();
    private final NavigableSet<CacheFile> indexes =
            new TreeSet<>(
                    Comparator.comparingLong((CacheFile file) -> file.arrivalMillis)
                            .thenComparing(file -> file.path));
    private long usedBytes;
    private long indexBytes;
    private long unwrittenBytes;
    private long evictions;

    CacheSpace(long bytesMax, LongSupplier diskHeadroom) {
        this.bytesMax = bytesMax;
        this.diskHeadroom = diskHeadroom;
        MemoryUse use = MemoryUse.REMOTE_FRAME_CACHE;
        memory =
                MemoryPool.ofThisProcess()
                        .openEvictable(
                                use, MemoryPlan.ofThisProcess().bytesMax(use), this::evictHeap);
    }

    /** Adds a data file, or reserves more space for it. Returns false if there is no room. */
    synchronized boolean grow(CacheFile file, long bytes, long heapBytes) {
        file.pins++;
        boolean fits = !file.removed && makeRoom(bytes, diskHeadroom.getAsLong());
        file.pins--;
        if (!fits) return false;
        data.addLast(file);
        reserve(file, bytes);
        file.heapBytes += heapBytes;
        memory.add(heapBytes);
        evictHeap(memory.usedBytes() - memory.capacity());
        return !file.removed;
    }

    /** Returns whether the share of the indexes has room, after any older ones are evicted. */
    synchronized boolean hasRoomForIndex(long bytes, long arrivalMillis) {
        long excess = indexBytes + bytes - bytesMax / 2;
        for (CacheFile file : indexes) {
            if (excess <= 0 || file.arrivalMillis >= arrivalMillis) break;
            excess -= file.bytes;
        }
        return excess <= 0;
    }

    /**
     * Adds an index. Returns false if there is no room.
     *
     * @param arrivalMillis the arrival time of the newest event of its block
     * @param exists whether the file is already written
     */
    synchronized boolean addIndex(CacheFile file, long bytes, long arrivalMillis, boolean exists) {
        if (!hasRoomForIndex(bytes, arrivalMillis)) return false;
        evict(select(indexes, indexBytes + bytes - bytesMax / 2, each -> each.bytes));
        if (!makeRoom(bytes, exists ? Long.MAX_VALUE : diskHeadroom.getAsLong())) return false;
        file.arrivalMillis = arrivalMillis;
        indexes.add(file);
        indexBytes += bytes;
        reserve(file, bytes);
        if (exists) onWritten(file, bytes);
        return true;
    }

    private void reserve(CacheFile file, long bytes) {
        file.bytes += bytes;
        file.unwrittenBytes += bytes;
        usedBytes += bytes;
        unwrittenBytes += bytes;
    }

    /** Records that reserved bytes are on the disk, or will not be written. */
    synchronized void onWritten(CacheFile file, long bytes) {
        long written = Math.min(bytes, file.unwrittenBytes); // 0 after a deletion
        file.unwrittenBytes -= written;
        unwrittenBytes -= written;
    }

    /** Evicts nothing unless that frees enough space. */
    private boolean makeRoom(long bytes, long headroom) {
        if (bytes > bytesMax) return false;
        long excess = bytes - Math.min(bytesMax - usedBytes, headroom - unwrittenBytes);
        List<CacheFile> victims = select(data, excess, file -> file.bytes);
        if (victims.stream().mapToLong(file -> file.bytes).sum() < excess) return false;
        long usedBefore = usedBytes;
        evict(victims);
        return usedBefore - usedBytes >= excess; // a deletion can fail
    }

    /** Evicts at least this many bytes, or else all unpinned files. Indexes are evicted last. */
    synchronized void evict(long bytes) {
        long target = usedBytes - bytes;
        evict(select(data, bytes, file -> file.bytes));
        evict(select(indexes, usedBytes - target, file -> file.bytes));
    }

    private synchronized void evictHeap(long bytes) {
        evict(select(data, bytes, file -> file.heapBytes));
    }

    private void evict(List<CacheFile> victims) {
        victims.forEach(this::remove);
        evictions += victims.size();
    }

    /** Returns the first unpinned files of at least this total size, or else all of them. */
    private static List<CacheFile> select(
            Iterable<CacheFile> files, long bytes, ToLongFunction<CacheFile> size) {
        var found = new ArrayList<CacheFile>();
        long missing = bytes;
        for (CacheFile file : files) {
            if (missing <= 0) break;
            if (file.pins > 0 || size.applyAsLong(file) == 0) continue;
            found.add(file);
            missing -= size.applyAsLong(file);
        }
        return found;
    }

    /** Makes a data file the most recently used one. */
    synchronized void touch(CacheFile file) {
        if (!file.removed) data.addLast(file);
    }

    synchronized void pin(CacheFile file) {
        file.pins++;
        touch(file);
    }

    synchronized void unpin(CacheFile file) {
        if (--file.pins == 0 && file.removed) delete(file);
    }

    /** Deletes a file as soon as no reader pins it. */
    synchronized void remove(CacheFile file) {
        if (unlist(file) && file.pins == 0) delete(file);
    }

    /** Stops managing an index, without deleting it. */
    synchronized void forget(CacheFile file) {
        if (!unlist(file)) return;
        file.input.close();
        release(file);
    }

    private boolean unlist(CacheFile file) {
        if (file.removed) return false;
        file.removed = true;
        if (!data.remove(file) && indexes.remove(file)) indexBytes -= file.bytes;
        memory.release(file.heapBytes);
        file.onRemoval.run();
        return true;
    }

    private void delete(CacheFile file) {
        file.input.close();
        try {
            if (Files.exists(file.path)) Files.deleteIfExists(file.path);
            release(file);
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("path", file.path)
                    .setCause(failure)
                    .log("failed to delete a file of the segment cache");
        }
    }

    private void release(CacheFile file) {
        onWritten(file, file.bytes);
        usedBytes -= file.bytes;
    }

    /** Counts all space as used, because files of an unknown size are in the cache. */
    synchronized void disable() {
        usedBytes = bytesMax;
    }

    synchronized void removeData() {
        new ArrayList<>(data).forEach(this::remove);
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Returns the reserved bytes, which include those that are not written yet. */
    synchronized long usedBytes() {
        return usedBytes;
    }

    synchronized long writtenBytes() {
        return usedBytes - unwrittenBytes;
    }

    synchronized long indexBytes() {
        return indexBytes;
    }

    synchronized long evictions() {
        return evictions;
    }
}
