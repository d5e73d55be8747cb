package io.lynse.storage.disk;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Divides the free space of a process's disk. Checkpoint receivers reserve what they will still
 * write, and the cache gets only what is left above the soft watermark. Thread-safe.
 */
public final class DiskBudget {

    /** Files that can be deleted at any time. */
    public interface Cache {
        long bytes();

        /** Deletes at least this many bytes, or else every file that is not in use. */
        void evict(long bytes);
    }

    private final Map<Path, LongSupplier> reservations = new ConcurrentHashMap<>();
    private volatile @Nullable Cache cache;
    private volatile @Nullable DiskReserve dropReserve;

    public void setDropReserve(DiskReserve reserve) {
        dropReserve = reserve;
    }

    /** See {@link DiskReserve#releasedBytes}. */
    long releasedForDropsBytes() {
        DiskReserve current = dropReserve;
        return current == null ? 0 : current.releasedBytes();
    }

    /** See {@link DiskReserve#releaseForDrop}. */
    void releaseForDrop(boolean logStalled, long freeBytes) {
        DiskReserve current = dropReserve;
        if (current != null) current.releaseForDrop(logStalled, freeBytes);
    }

    public void setCache(Cache cache) {
        this.cache = cache;
    }

    public long cacheBytes() {
        Cache current = cache;
        return current == null ? 0 : current.bytes();
    }

    /** Returns the free bytes that are set aside for receivers and for drops. */
    public long reservedBytes() {
        return incomingBytes() + releasedForDropsBytes();
    }

    /** Returns the bytes that all receivers will still write. */
    long incomingBytes() {
        return reservations.values().stream().mapToLong(LongSupplier::getAsLong).sum();
    }

    /** Returns the bytes that the receiver of a data directory will still write. */
    public long reservedBytes(Path directory) {
        LongSupplier remaining = reservations.get(directory);
        return remaining == null ? 0 : remaining.getAsLong();
    }

    /**
     * Returns the bytes by which the cache may grow, or if negative, by which it must shrink. Takes
     * no lock, so the cache can call it while holding its own.
     */
    public long cacheHeadroom(DiskSpace disk, Watermarks watermarks) {
        return disk.freeBytes() - reservedBytes() - watermarks.recoveredFreeBytes();
    }

    /** Shrinks the cache until the disk is no longer low. */
    public synchronized void reclaim(DiskSpace disk, Watermarks watermarks) {
        Cache current = cache;
        if (current == null || current.bytes() == 0) return;
        long headroom = cacheHeadroom(disk, watermarks);
        if (headroom < 0) current.evict(-headroom);
    }

    /**
     * Reserves space for the checkpoint of a data directory, in place of its earlier reservation.
     *
     * @param remaining supplies the bytes that are not written yet
     * @return the bytes that are missing above the hard watermark, or 0 if the space was reserved
     */
    public synchronized long reserve(
            Path directory, LongSupplier remaining, DiskSpace disk, Watermarks watermarks) {
        release(directory);
        // In this order, bytes that are written meanwhile count twice instead of not at all.
        long needed = remaining.getAsLong() + reservedBytes() + watermarks.hardFreeBytes();
        long missing = needed - disk.freeBytes() - cacheBytes();
        if (missing > 0) return missing;
        reservations.put(directory, remaining);
        reclaim(disk, watermarks);
        return 0;
    }

    public void release(Path directory) {
        reservations.remove(directory);
    }
}
