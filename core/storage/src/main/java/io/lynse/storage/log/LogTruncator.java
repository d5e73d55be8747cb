package io.lynse.storage.log;

import io.lynse.storage.log.SyncQueue.Waiter;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Truncates, resets and trims the log files. Runs on the log thread. Truncation and reset also
 * require that all frames are written and that the caller holds the append lock.
 */
final class LogTruncator {

    private final ReadableLog log;
    private final LogDisk disk;
    private final SegmentFiles files;
    private final LogState state;
    private final LogThread thread;
    private final ReentrantLock lock;

    LogTruncator(
            ReadableLog log,
            LogDisk disk,
            SegmentFiles files,
            LogState state,
            LogThread thread,
            ReentrantLock lock) {
        this.log = log;
        this.disk = disk;
        this.files = files;
        this.state = state;
        this.thread = thread;
        this.lock = lock;
    }

    /** Removes the entries from {@code lsn} on, including the frames of an incomplete entry. */
    void truncateFrom(long lsn) throws IOException {
        ReadableLog.Position position;
        try (var reader = new LogReader(log, lsn)) {
            position = reader.position();
        }
        Segment last = position.segment();
        new TruncationIntent(0, last.header.sequence(), position.offset(), lsn).write(disk);
        List<Segment> dropped;
        List<Waiter> cancelledWaiters;
        lock.lock();
        try {
            dropped = state.dropAfter(last);
            state.truncate(last, position.offset(), lsn);
            cancelledWaiters = thread.onTruncate(lsn, lsn - 1);
        } finally {
            lock.unlock();
        }
        for (Segment segment : dropped) files.remove(segment);
        LogDisk.File file = Objects.requireNonNull(last.file);
        SegmentFiles.zero(file, position.offset(), last.header.capacity());
        file.sync();
        TruncationIntent.clear(disk);
        failWaiters(cancelledWaiters);
    }

    /** Discards the whole log, which then continues after entry {@code last}. */
    void resetAfter(long last, long epoch) throws IOException {
        // Only this thread and the holder of the append lock change the active segment.
        long sequence = state.active().header.sequence() + 1;
        // Until the intent is durable, recovery drops this segment, because it does not continue
        // its predecessor.
        Segment fresh = state.firstSegment(sequence, last, epoch);
        files.create(fresh);
        new TruncationIntent(sequence, sequence, SegmentHeader.BYTES, last + 1).write(disk);
        List<Segment> dropped;
        List<Waiter> cancelledWaiters;
        lock.lock();
        try {
            dropped = state.reset(fresh, last, epoch);
            cancelledWaiters = thread.onTruncate(0, 0);
        } finally {
            lock.unlock();
        }
        for (Segment segment : dropped) files.remove(segment);
        TruncationIntent.clear(disk);
        failWaiters(cancelledWaiters);
    }

    /**
     * Deletes the oldest segments as long as all their entries are durable and not retained.
     *
     * @param firstRetained supplies the first retained entry. It is called under the lock for each
     *     segment, because pins can be added concurrently.
     */
    void trim(LongSupplier firstRetained) throws IOException {
        // A checkpoint can release dozens of segments, and no write proceeds during a trim.
        var removed = new ArrayList<LogDisk.File>();
        try {
            removeOldest(firstRetained, removed);
        } finally {
            files.closeInBackground(removed);
        }
    }

    private void removeOldest(LongSupplier firstRetained, List<LogDisk.File> removed)
            throws IOException {
        while (true) {
            @Nullable Segment dropped;
            lock.lock();
            try {
                dropped =
                        state.dropFirstBelow(
                                Math.min(firstRetained.getAsLong(), state.durable() + 1));
            } finally {
                lock.unlock();
            }
            if (dropped == null) return;
            files.removeWithoutClosing(dropped, removed);
        }
    }

    /** See {@link SegmentFiles#onIdle}. */
    void releaseSpare() throws IOException {
        Segment current;
        lock.lock();
        try {
            current = state.active();
        } finally {
            lock.unlock();
        }
        files.onIdle(current);
    }

    /**
     * Removes the old frames that recycled files have after their last frame, and the spare file.
     */
    void eraseUnusedSpace() throws IOException {
        files.deleteSpare();
        // Only this thread and the holder of the append lock change the segments.
        for (Segment segment : state.segments()) {
            LogDisk.File file = segment.file;
            if (file == null) continue;
            SegmentFiles.zeroUsedPages(file, segment.end(), segment.header.capacity());
            file.sync();
        }
    }

    private static void failWaiters(List<Waiter> cancelledWaiters) {
        for (Waiter waiter : cancelledWaiters) {
            waiter.future()
                    .completeExceptionally(
                            new IllegalStateException("entry " + waiter.lsn() + " was truncated"));
        }
    }
}
