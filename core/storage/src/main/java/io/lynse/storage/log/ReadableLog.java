package io.lynse.storage.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The view of the log for {@link LogReader}s during concurrent appends, truncations and trims. It
 * locates frames and serves those that are not written yet.
 */
final class ReadableLog {

    private final LogDisk disk;

    @GuardedBy("lock")
    private final LogState state;

    private final ReentrantLock lock;

    ReadableLog(LogDisk disk, LogState state, ReentrantLock lock) {
        this.disk = disk;
        this.state = state;
        this.lock = lock;
    }

    /** A frame boundary at or before the requested frame. */
    record Position(Segment segment, int offset, int generation) {}

    /** A copy of a segment's state. */
    record Extent(int end, @Nullable Segment next, boolean dropped, int generation) {}

    long firstLsn() {
        lock.lock();
        try {
            return state.firstLsn();
        } finally {
            lock.unlock();
        }
    }

    long lastLsn() {
        lock.lock();
        try {
            return state.lastLsn();
        } finally {
            lock.unlock();
        }
    }

    /**
     * @throws LogTrimmedException if the entry has been trimmed
     */
    Position locate(long lsn) {
        lock.lock();
        try {
            if (lsn > state.lastLsn() + 1) {
                throw new IllegalStateException(
                        "entry " + lsn + " is not in the log, which ends at " + state.lastLsn());
            }
            if (lsn < state.firstLsn()) {
                throw new LogTrimmedException(new Lsn(lsn), new Lsn(state.firstLsn()));
            }
            Segment segment = state.segmentOf(lsn);
            return new Position(segment, segment.offsetBefore(lsn), state.generation());
        } finally {
            lock.unlock();
        }
    }

    Extent extent(Segment segment) {
        lock.lock();
        try {
            return new Extent(
                    segment.end(),
                    segment.dropped() ? null : state.after(segment),
                    segment.dropped(),
                    state.generation());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the lowest LSN at which the log has been truncated since the given generation. */
    long lowestTruncationSince(int generation) {
        lock.lock();
        try {
            return state.lowestTruncationSince(generation);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Copies unwritten bytes starting at {@code offset} into the buffer and returns 0. If that
     * offset is already written, copies nothing and returns the number of bytes that the file has
     * from there on.
     */
    int copyPending(Segment segment, int offset, ByteBuffer into) {
        lock.lock();
        try {
            int bytesInFile = segment.written() - offset;
            if (bytesInFile <= 0 && offset < segment.end()) {
                state.pending.copy(segment, offset, into);
            }
            return Math.max(0, bytesInFile);
        } finally {
            lock.unlock();
        }
    }

    /**
     * See {@link LogState#segmentPrefixes}.
     *
     * @param end the position at which the entry after {@code upTo} starts
     */
    List<SegmentPrefix> segmentPrefixes(long from, long upTo, Position end) {
        lock.lock();
        try {
            return state.segmentPrefixes(from, upTo, end.segment(), end.offset());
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
