package io.lynse.storage.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.files.Shortage;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;

/**
 * Creates, recycles and deletes segment files. A file is zero-filled and fsynced before use, so
 * that later fsyncs need not write its length or block map, which makes them 2 to 4 times faster.
 * The next file is preallocated in the background. A trimmed segment is recycled without zeroing,
 * because its old frames carry a different segment id.
 *
 * <p>A bulk load uses sparse files instead. Large fsyncs gain little from zero-filling, which would
 * double the bytes that the log writes. A hole reads as zeros, so recovery treats both kinds alike.
 *
 * <p>A segment is named like {@code 0000000001.wal}, and the preallocated file is {@code spare}. A
 * {@code *.tmp} file is being zero-filled or was left by a crash.
 */
final class SegmentFiles {

    private static final String SUFFIX = ".wal";
    private static final String SPARE = "spare";
    private static final String FRESH = "fresh.tmp";
    private static final String FILLING = "spare.tmp";

    /**
     * The first segment, and those of a quiet log. Four times this size fits the largest frame,
     * which every release assumes of the next segment.
     */
    private static final int SMALL_CAPACITY = 260 << 10;

    private static final int BULK_SYNC_BYTES = 64 << 10;
    private static final int SECTOR_BYTES = 512;
    private static final int PAGE_BYTES = 4096;

    private final LogDisk disk;
    private final int capacityMax;
    private final Executor background;
    private boolean filling; // Whether a background preallocation is running.
    private boolean closed;

    // Whether the log was idle since the current segment was created. Used only by the log thread.
    private boolean wasIdle;

    private enum Spare {
        NONE,
        FILLING,
        READY
    }

    @GuardedBy("this")
    private Spare spare = Spare.NONE;

    SegmentFiles(LogDisk disk, int capacityMax, Executor background) {
        this.disk = disk;
        this.capacityMax = capacityMax;
        this.background = background;
    }

    static String name(long sequence) {
        return String.format(Locale.ROOT, "%010d%s", sequence, SUFFIX);
    }

    /**
     * Deletes incomplete files left by a crash, and returns the sequence numbers of the segments in
     * ascending order.
     */
    synchronized List<Long> recover() throws IOException {
        List<String> names = disk.list();
        for (String name : names) {
            if (name.endsWith(".tmp")) disk.delete(name);
        }
        if (names.contains(SPARE)) {
            long bytes;
            try (LogDisk.File file = disk.open(SPARE)) {
                bytes = file.size();
            }
            if (bytes == capacityMax) {
                spare = Spare.READY;
            } else {
                disk.delete(SPARE);
            }
        }
        return names.stream()
                .filter(name -> name.matches("\\d{10,18}\\.wal"))
                .map(name -> Long.parseLong(name.substring(0, name.length() - SUFFIX.length())))
                .sorted()
                .toList();
    }

    /**
     * Returns the size of the segment after one of {@code previous} bytes, or of the first segment
     * if that is 0. Segments start small, so that a small node uses little disk space.
     */
    int capacityAfter(int previous) {
        return (int) Math.min(capacityMax, previous == 0 ? SMALL_CAPACITY : 4L * previous);
    }

    int smallCapacity() {
        return capacityAfter(0);
    }

    /** Returns whether fsyncs of this average size are too large to gain from zero-filling. */
    boolean isBulkLoad(long bytesPerSync) {
        return bytesPerSync >= Math.min(BULK_SYNC_BYTES, capacityMax / 4);
    }

    /** Creates the file of a segment and leaves it open. */
    void create(Segment segment) throws IOException {
        create(segment, false);
    }

    /**
     * Creates the file of a segment and leaves it open.
     *
     * @param sparse whether to skip zero-filling if there is no spare file
     */
    void create(Segment segment, boolean sparse) throws IOException {
        wasIdle = false;
        SegmentHeader header = segment.header;
        boolean reuse;
        synchronized (this) {
            reuse = spare == Spare.READY && header.capacity() == capacityMax;
            if (reuse) spare = Spare.NONE;
        }
        LogDisk.File file =
                reuse ? disk.open(SPARE) : createBlank(FRESH, header.capacity(), sparse);
        file.write(header.encode(), 0);
        file.sync();
        disk.rename(reuse ? SPARE : FRESH, header.fileName());
        disk.syncDirectory();
        segment.file = file;
    }

    /** Closes and deletes the file of a dropped segment. One such file is kept for recycling. */
    void remove(Segment segment) throws IOException {
        LogDisk.File file = segment.file;
        segment.file = null;
        if (file == null) return; // The file was never created.
        file.close();
        unlink(segment);
    }

    /**
     * Like {@link #remove}, but leaves the file open. The kernel frees the pages and blocks of a
     * deleted file when it is closed, which takes milliseconds.
     *
     * @param open receives the file, for {@link #closeInBackground}
     */
    void removeWithoutClosing(Segment segment, List<LogDisk.File> open) throws IOException {
        LogDisk.File file = segment.file;
        segment.file = null;
        if (file == null) return;
        open.add(file);
        unlink(segment);
    }

    void closeInBackground(List<LogDisk.File> removed) {
        if (!removed.isEmpty())
            background.execute(() -> removed.forEach(SegmentFiles::closeRemoved));
    }

    private static void closeRemoved(LogDisk.File file) {
        try {
            file.close();
        } catch (IOException ignored) {
            // The log no longer needs the file's contents.
        }
    }

    private void unlink(Segment segment) throws IOException {
        boolean keep;
        synchronized (this) {
            keep = spare == Spare.NONE && segment.header.capacity() == capacityMax;
        }
        if (keep) {
            disk.rename(segment.header.fileName(), SPARE);
        } else {
            disk.delete(segment.header.fileName());
        }
        // Sync each deletion, because a crash could leave a gap if they were reordered.
        disk.syncDirectory();
        if (keep) setSpare(Spare.READY);
    }

    /** Durably deletes the spare file, which may be a recycled segment. */
    void deleteSpare() throws IOException {
        synchronized (this) {
            if (spare != Spare.READY) return;
        }
        disk.delete(SPARE);
        disk.syncDirectory();
        setSpare(Spare.NONE);
    }

    /** Frees the spare file of an idle log, unless the current segment is almost full. */
    void onIdle(Segment current) throws IOException {
        wasIdle = true;
        if (!needsSpare(current.end(), current.header.capacity())) deleteSpare();
    }

    /** A slow log gets its spare late, so that it is not filled again after each idle moment. */
    private boolean needsSpare(int usedBytes, int capacity) {
        return capacityAfter(capacity) == capacityMax
                && usedBytes > (wasIdle ? capacity - capacity / 16 : capacity / 2);
    }

    /** Starts preallocating the next file, so that it is ready when the current segment is full. */
    void prepareNext(int usedBytes, int capacity) {
        if (!needsSpare(usedBytes, capacity)) return;
        synchronized (this) {
            if (spare != Spare.NONE) return;
            spare = Spare.FILLING;
        }
        background.execute(this::fillSpare);
    }

    private void fillSpare() {
        Spare result = Spare.NONE;
        synchronized (this) {
            if (closed) return;
            filling = true;
        }
        try {
            createBlank(FILLING, capacityMax, false).close();
            disk.rename(FILLING, SPARE);
            result = Spare.READY;
        } catch (IOException ignored) {
            // Preallocation is optional. If the disk is full or broken, the log thread reports that
            // when it needs the file.
        } finally {
            finishPreallocation(result);
        }
    }

    private synchronized void setSpare(Spare state) {
        spare = state;
    }

    private synchronized void finishPreallocation(Spare result) {
        spare = result;
        filling = false;
        notifyAll();
    }

    /**
     * Stops preallocating and waits for a running preallocation, because another process may own
     * the directory after close.
     */
    synchronized void close() {
        closed = true;
        boolean interrupted = false;
        while (filling) {
            try {
                wait();
            } catch (InterruptedException interruption) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }

    /** Creates a file that reads as zeros. The length of a sparse file is not durable yet. */
    private LogDisk.File createBlank(String name, int capacity, boolean sparse) throws IOException {
        LogDisk.@Nullable File file = disk.create(name);
        try {
            if (sparse) {
                file.write(ByteBuffer.allocate(SegmentHeader.BYTES), 0); // Reserves its disk space.
                file.write(ByteBuffer.allocate(1), capacity - 1L);
            } else {
                fill(file, 0, capacity);
                file.sync();
            }
            LogDisk.File complete = file;
            file = null;
            return complete;
        } finally {
            if (file != null) {
                file.close();
                discard(name); // An incomplete file would only waste disk space.
            }
        }
    }

    private void discard(String name) {
        try {
            disk.delete(name);
        } catch (IOException ignored) {
            // The next attempt overwrites the file, or the next startup deletes it.
        }
    }

    /** Makes a range read as zeros. On a full disk, the holes of a sparse file stay unallocated. */
    static void zero(LogDisk.File file, int from, int to) throws IOException {
        try {
            fill(file, from, to);
        } catch (IOException failed) {
            if (!Shortage.DISK_SPACE.isCauseOf(failed) || file.size() < to) throw failed;
            zeroUsed(file, from, to, SECTOR_BYTES);
        }
    }

    /** Zeroes the pages of a range that have other bytes. This needs no disk space. */
    static void zeroUsedPages(LogDisk.File file, int from, int to) throws IOException {
        zeroUsed(file, from, to, PAGE_BYTES);
    }

    private static void zeroUsed(LogDisk.File file, int from, int to, int unitBytes)
            throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(unitBytes);
        ByteBuffer stored = ByteBuffer.allocate(unitBytes);
        for (int position = from; position < to; ) {
            int length = Math.min(unitBytes - position % unitBytes, to - position);
            file.read(stored.clear().limit(length), position);
            if (!stored.flip().equals(zeros.clear().limit(length))) file.write(zeros, position);
            position += length;
        }
    }

    private static void fill(LogDisk.File file, int from, int to) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(Math.min(1 << 20, Math.max(1, to - from)));
        for (int position = from; position < to; position += zeros.capacity()) {
            file.write(zeros.clear().limit(Math.min(zeros.capacity(), to - position)), position);
        }
    }
}
