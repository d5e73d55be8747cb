package io.lynse.storage.log;

import io.lynse.storage.log.SyncQueue.Waiter;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Truncates, resets and trims the log files. Runs on the log thread. Truncation and reset also require that all frames are written and that the caller holds the append lock. */
final class LogEnds {

    private final ReadableLog log;
    private final LogDisk disk;
    private final SegmentFiles files;
    private final LogImage image;
    private final LogThread thread;
    private final ReentrantLock lock;

    LogEnds(ReadableLog log, LogDisk disk, SegmentFiles files, LogImage image, LogThread thread, ReentrantLock lock) {
        this.log = log;
        this.disk = disk;
        this.files = files;
        this.image = image;
        this.thread = thread;
        this.lock = lock;
    }

    /** Removes the entries from {@code lsn} on, including the frames of an incomplete entry. */
    void cutFrom(long lsn) throws IOException {
        ReadableLog.Place place;
        try (var reader = new LogReader(log, lsn)) {
            place = reader.position();
        }
        Segment last = place.segment();
        new CutIntent(0, last.header.sequence(), place.offset(), lsn).write(disk);
        List<Segment> dropped;
        List<Waiter> withdrawn;
        lock.lock();
        try {
            dropped = image.dropAfter(last);
            image.cut(last, place.offset(), lsn);
            withdrawn = thread.forget(lsn, lsn - 1);
        } finally {
            lock.unlock();
        }
        for (Segment segment : dropped) files.remove(segment);
        LogDisk.File file = Objects.requireNonNull(last.file);
        SegmentFiles.zero(file, place.offset(), last.header.capacity());
        file.force();
        CutIntent.done(disk);
        fail(withdrawn);
    }

    /** Discards the whole log, which then continues after entry {@code last}. */
    void restartAfter(long last, long epoch) throws IOException {
        long sequence = image.active().header.sequence() + 1; // Only this thread and the holder of the append lock change the active segment.
        // Until the intent is durable, recovery drops this segment, because it does not continue its predecessor.
        Segment fresh = image.firstSegment(sequence, last, epoch);
        files.make(fresh);
        new CutIntent(sequence, sequence, SegmentHeader.BYTES, last + 1).write(disk);
        List<Segment> dropped;
        List<Waiter> withdrawn;
        lock.lock();
        try {
            dropped = image.restart(fresh, last, epoch);
            withdrawn = thread.forget(0, 0);
        } finally {
            lock.unlock();
        }
        for (Segment segment : dropped) files.remove(segment);
        CutIntent.done(disk);
        fail(withdrawn);
    }

    /**
     * Deletes the oldest segments as long as all their entries are durable and not retained.
     *
     * @param kept supplies the first retained entry. It is called under the lock for each segment, because pins can be added concurrently.
     */
    void trim(LongSupplier kept) throws IOException {
        while (true) {
            @Nullable Segment dropped;
            lock.lock();
            try {
                dropped = image.dropFirstBelow(Math.min(kept.getAsLong(), image.durable() + 1));
            } finally {
                lock.unlock();
            }
            if (dropped == null) return;
            files.remove(dropped);
        }
    }

    private static void fail(List<Waiter> withdrawn) {
        for (Waiter waiter : withdrawn) {
            waiter.future().completeExceptionally(new IllegalStateException("entry " + waiter.lsn() + " was truncated"));
        }
    }
}
