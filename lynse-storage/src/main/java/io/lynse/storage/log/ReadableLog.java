package io.lynse.storage.log;

import io.lynse.model.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The view of the log for {@link LogReader}s during concurrent appends, truncations and trims. It locates frames and serves those that are not written yet. */
final class ReadableLog {

    private final LogDisk disk;
    private final LogImage image;
    private final ReentrantLock lock;

    ReadableLog(LogDisk disk, LogImage image, ReentrantLock lock) {
        this.disk = disk;
        this.image = image;
        this.lock = lock;
    }

    /** A frame boundary at or before the requested frame. */
    record Place(Segment segment, int offset, int generation) {}

    /** A snapshot of a segment's state. */
    record Extent(int end, @Nullable Segment next, boolean dropped, int generation) {}

    long firstLsn() {
        lock.lock();
        try {
            return image.firstLsn();
        } finally {
            lock.unlock();
        }
    }

    long lastLsn() {
        lock.lock();
        try {
            return image.lastLsn();
        } finally {
            lock.unlock();
        }
    }

    /** @throws LogTrimmedException if the entry has been trimmed */
    Place place(long lsn) {
        lock.lock();
        try {
            if (lsn > image.lastLsn() + 1) throw new IllegalStateException("entry " + lsn + " is not in the log, which ends at " + image.lastLsn());
            if (lsn < image.firstLsn()) throw new LogTrimmedException(new Lsn(lsn), new Lsn(image.firstLsn()));
            Segment segment = image.segmentOf(lsn);
            return new Place(segment, segment.offsetBefore(lsn), image.generation());
        } finally {
            lock.unlock();
        }
    }

    Extent extent(Segment segment) {
        lock.lock();
        try {
            return new Extent(segment.end(), segment.dropped() ? null : image.after(segment), segment.dropped(), image.generation());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the lowest LSN at which the log has been truncated since the given generation. */
    long lowestCutSince(int generation) {
        lock.lock();
        try {
            return image.lowestCutSince(generation);
        } finally {
            lock.unlock();
        }
    }

    /** Copies unwritten bytes starting at {@code offset} into the buffer and returns 0. If that offset is already written, copies nothing and returns the number of bytes that the file has from there on. */
    int copyPending(Segment segment, int offset, ByteBuffer into) {
        lock.lock();
        try {
            int onFile = segment.written() - offset;
            if (onFile <= 0 && offset < segment.end()) image.pending.copy(segment, offset, into);
            return Math.max(0, onFile);
        } finally {
            lock.unlock();
        }
    }

    /**
     * See {@link LogImage#parts}.
     *
     * @param behind the position at which the entry after {@code upTo} starts
     */
    List<LogPart> parts(long from, long upTo, Place behind) {
        lock.lock();
        try {
            return image.parts(from, upTo, behind.segment(), behind.offset());
        } finally {
            lock.unlock();
        }
    }

    LogDisk.File open(Segment segment) throws IOException {
        return disk.open(segment.header.fileName());
    }

    String path(Segment segment) {
        return disk.path(segment.header.fileName());
    }
}
