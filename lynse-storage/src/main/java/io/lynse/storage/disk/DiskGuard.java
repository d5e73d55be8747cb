package io.lynse.storage.disk;

import io.lynse.error.LynseError;
import io.lynse.storage.resource.TaskGroup;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the free disk space once a second and rejects writes that would fill the disk. Writes resume automatically when space is freed. Thread-safe. */
public final class DiskGuard implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(DiskGuard.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(10);
    private static final int ROOM_LOOKS = 10;
    private static final int EXHAUSTED_PART = 4; // The disk is exhausted below a quarter of the hard watermark.
    private static final int COPIES = 2; // An entry is stored twice: in the log and in the segments.

    private final DiskSpace disk;
    private final Watermarks marks;
    private final Runnable onShortage;
    private final Runnable onRoom;
    private final TaskGroup tasks;

    private volatile DiskLevel level = DiskLevel.OK;
    private volatile long free = Long.MAX_VALUE;
    private volatile boolean closed;
    private long looks; // Accessed only by the polling thread.

    /**
     * @param onShortage frees disk space. It runs whenever the level gets worse, even on an exhausted disk.
     * @param onRoom resumes work that a full disk stopped. It runs when the disk is no longer full, and every 10 seconds while it is not full.
     */
    public DiskGuard(DiskSpace disk, Watermarks marks, Runnable onShortage, Runnable onRoom, TaskGroup tasks) {
        this.tasks = tasks;
        this.disk = disk;
        this.marks = marks;
        this.onShortage = onShortage;
        this.onRoom = onRoom;
    }

    /** Checks the disk now, and then periodically until the guard is closed. */
    public void start() {
        look();
        tasks.schedule(this::start, INTERVAL);
    }

    public DiskLevel level() {
        return level;
    }

    /** Returns the free space at the last check, in bytes. */
    public long freeBytes() {
        return free;
    }

    public Watermarks watermarks() {
        return marks;
    }

    /** Returns whether there is too little space even to flush accepted writes. Any write that can be postponed should be. */
    public boolean isExhausted() {
        return !closed && free < marks.hardFreeBytes() / EXHAUSTED_PART; // Polling stops after close, so waiters would otherwise wait forever.
    }

    /** Returns the error with which to reject a write of this size, or null if it is allowed. Operations that free space skip this check. */
    public @Nullable LynseError refusal(long bytes) {
        if (level != DiskLevel.FULL && marks.fits(free, COPIES * bytes)) return null;
        return new LynseError.Unavailable(
                "the disk of this node is full: " + free + " bytes are free, and " + marks.hardFreeBytes()
                        + " must remain free; reads, deletes, compaction and drops still work", RETRY_AFTER);
    }

    /** Checks the free space now. Must not be called concurrently. */
    void look() {
        try {
            long now = disk.freeBytes();
            DiskLevel before = level;
            DiskLevel next = marks.next(before, now);
            free = now;
            level = next;
            looks++;
            if (next != DiskLevel.FULL && (before == DiskLevel.FULL || looks % ROOM_LOOKS == 0)) onRoom.run();
            if (next == before) return;
            var event = next == DiskLevel.FULL ? log.atError() : next == DiskLevel.LOW ? log.atWarn() : log.atInfo();
            event.addKeyValue("disk_level", next.text()).addKeyValue("free_bytes", now).addKeyValue("soft_free_bytes", marks.softFreeBytes())
                    .addKeyValue("hard_free_bytes", marks.hardFreeBytes()).log("disk space level changed");
            if (next.compareTo(before) > 0) onShortage.run();
        } catch (RuntimeException unknown) {
            log.atWarn().setCause(unknown).log("disk space check failed");
        }
    }

    @Override
    public void close() {
        closed = true;
        tasks.close();
    }
}
