package io.lynse.storage.disk;

import io.lynse.error.LynseError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * Checks the free disk space once a second and rejects writes that would fill the disk. Writes
 * resume automatically when space is freed. Thread-safe.
 */
public final class DiskGuard implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DiskGuard.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(10);
    private static final int CHECKS_PER_RESUME = 10;
    // The disk is exhausted below a quarter of the hard watermark.
    private static final int EXHAUSTED_DIVISOR = 4;
    // An entry is stored twice: in the log and in the segments.
    private static final int WRITE_AMPLIFICATION = 2;

    private final DiskSpace disk;
    private final Watermarks watermarks;
    private final DiskBudget budget;
    private final Runnable onShortage;
    private final Runnable onSpaceAvailable;
    private final BiConsumer<Runnable, Duration> scheduler;

    private volatile DiskLevel level = DiskLevel.OK;
    private volatile long free = Long.MAX_VALUE;
    private volatile boolean closed;
    private long checkCount; // Accessed only by the polling thread.

    /**
     * @param onShortage frees disk space. It runs whenever the level gets worse, even on an
     *     exhausted disk.
     * @param onSpaceAvailable resumes work that a full disk stopped. It runs when the disk is no
     *     longer full, and every 10 seconds while it is not full.
     * @param scheduler repeats a task at an interval
     */
    public DiskGuard(
            DiskSpace disk,
            Watermarks watermarks,
            DiskBudget budget,
            Runnable onShortage,
            Runnable onSpaceAvailable,
            BiConsumer<Runnable, Duration> scheduler) {
        this.scheduler = scheduler;
        this.disk = disk;
        this.watermarks = watermarks;
        this.budget = budget;
        this.onShortage = onShortage;
        this.onSpaceAvailable = onSpaceAvailable;
    }

    /** Checks the disk now, and then periodically until the scheduler stops. */
    public void start() {
        checkFreeSpace();
        scheduler.accept(this::checkFreeSpace, INTERVAL);
    }

    public DiskLevel level() {
        return level;
    }

    /** Returns the free space at the last check, without that of a released {@link DiskReserve}. */
    public long freeBytes() {
        return free;
    }

    /** Returns what new data can use above the soft watermark. The cache counts as free. */
    public long spareBytes() {
        return free - watermarks.softFreeBytes() - budget.incomingBytes() + budget.cacheBytes();
    }

    public Watermarks watermarks() {
        return watermarks;
    }

    /**
     * Returns whether there is too little space even to flush accepted writes. Any write that can
     * be postponed should be.
     */
    public boolean isExhausted() {
        // Polling stops after close, so waiters would otherwise wait forever.
        return !closed && free < watermarks.hardFreeBytes() / EXHAUSTED_DIVISOR;
    }

    /**
     * Returns the error with which to reject a write of this size, or null if it is allowed.
     * Operations that free space skip this check.
     */
    public @Nullable LynseError rejectionFor(long bytes) {
        long needed = WRITE_AMPLIFICATION * bytes;
        // The next check takes the space from the cache. Most writes need not wait for the cache's
        // lock.
        if (level != DiskLevel.FULL
                && (watermarks.fits(free, needed)
                        || watermarks.fits(free, needed - budget.cacheBytes()))) {
            return null;
        }
        long required = watermarks.requiredFreeBytes(level, needed);
        return new LynseError.Unavailable(
                "the disk of this node is full: "
                        + free
                        + " bytes are free, but this write requires "
                        + required
                        + "; reads, deletes, compaction and drops still work",
                RETRY_AFTER);
    }

    /** Releases the {@link DiskReserve} if a drop needs its space. */
    public void makeRoomForDrop(boolean logStalled) {
        budget.releaseForDrop(logStalled, free);
    }

    /** Checks the free space now. Must not be called concurrently. */
    void checkFreeSpace() {
        try {
            budget.reclaim(disk, watermarks);
            long now = Math.max(0, disk.freeBytes() - budget.releasedForDropsBytes());
            DiskLevel before = level;
            DiskLevel next = watermarks.next(before, now);
            free = now;
            level = next;
            checkCount++;
            if (next != DiskLevel.FULL
                    && (before == DiskLevel.FULL || checkCount % CHECKS_PER_RESUME == 0)) {
                onSpaceAvailable.run();
            }
            if (next == before) return;
            var event =
                    next == DiskLevel.FULL
                            ? log.atError()
                            : next == DiskLevel.LOW ? log.atWarn() : log.atInfo();
            event.addKeyValue("disk_level", next.text())
                    .addKeyValue("free_bytes", now)
                    .addKeyValue("soft_free_bytes", watermarks.softFreeBytes())
                    .addKeyValue("hard_free_bytes", watermarks.hardFreeBytes())
                    .log("disk space level changed");
            if (next.compareTo(before) > 0) onShortage.run();
        } catch (RuntimeException failure) {
            log.atWarn().setCause(failure).log("disk space check failed");
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
