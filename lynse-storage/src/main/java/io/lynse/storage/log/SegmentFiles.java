package io.lynse.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Makes, reuses and deletes segment files. A file is filled with zeros and forced before it is used, so that a later force has
 * no length or block map to write (2 to 4 times faster, NOTES 4); the next file is filled in the background. A segment that
 * was trimmed becomes the next one as it is: its old frames carry another segment id.
 * <p>Names: {@code 0000000001.wal} a segment, {@code spare} one to come, {@code *.tmp} one being filled, which a crash leaves behind.
 */
final class SegmentFiles {

    private static final String SUFFIX = ".wal";
    private static final String SPARE = "spare";
    private static final String FRESH = "fresh.tmp";
    private static final String FILLING = "spare.tmp";
    private static final int FIRST_CAPACITY = 4 << 20;

    private final LogDisk disk;
    private final int capacityMax;
    private final Executor background;
    private boolean filling; // a file is being written in the background, right now
    private boolean closed;

    private enum Spare { NONE, FILLING, READY }

    private Spare spare = Spare.NONE; // guarded by this

    SegmentFiles(LogDisk disk, int capacityMax, Executor background) {
        this.disk = disk;
        this.capacityMax = capacityMax;
        this.background = background;
    }

    static String name(long sequence) {
        return "%010d%s".formatted(sequence, SUFFIX);
    }

    /** Sequence numbers of the segments on disk, ascending. What a crash left half made is deleted. */
    List<Long> recover() throws IOException {
        List<String> names = disk.list();
        for (String name : names) {
            if (name.endsWith(".tmp")) disk.delete(name);
        }
        if (names.contains(SPARE)) {
            long bytes;
            try (LogDisk.File file = disk.open(SPARE)) {
                bytes = file.size();
            }
            if (bytes == capacityMax) spare = Spare.READY;
            else disk.delete(SPARE);
        }
        return names.stream()
                .filter(name -> name.matches("\\d{10,18}\\.wal"))
                .map(name -> Long.parseLong(name.substring(0, name.length() - SUFFIX.length())))
                .sorted()
                .toList();
    }

    /** Bytes of the segment after one of {@code previous} bytes (0: the first): small at first, so that a small node stays small. */
    int capacityAfter(int previous) {
        return (int) Math.min(capacityMax, previous == 0 ? FIRST_CAPACITY : 4L * previous);
    }

    /** Makes the file of a segment and leaves it open. */
    void make(Segment segment) throws IOException {
        SegmentHeader header = segment.header;
        boolean reuse;
        synchronized (this) {
            reuse = spare == Spare.READY && header.capacity() == capacityMax;
            if (reuse) spare = Spare.NONE;
        }
        LogDisk.File file = reuse ? disk.open(SPARE) : filled(FRESH, header.capacity());
        file.write(header.encode(), 0);
        file.force();
        disk.rename(reuse ? SPARE : FRESH, header.fileName());
        disk.forceDirectory();
        segment.file = file;
    }

    /** Closes and removes the file of a segment that is no longer part of the log; keeps one such file for reuse. */
    void remove(Segment segment) throws IOException {
        LogDisk.File file = segment.file;
        segment.file = null;
        if (file == null) return; // it was never made
        file.close();
        boolean keep;
        synchronized (this) {
            keep = spare == Spare.NONE && segment.header.capacity() == capacityMax;
        }
        if (keep) disk.rename(segment.header.fileName(), SPARE);
        else disk.delete(segment.header.fileName());
        disk.forceDirectory(); // before the next: segments must go in order, or a crash would leave a gap
        if (keep) setSpare(Spare.READY);
    }

    /** Sees to it that a file is ready by the time the segment that now begins to fill is full. */
    void prepareNext(int capacity) {
        if (capacityAfter(capacity) != capacityMax) return;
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
            filled(FILLING, capacityMax).close();
            disk.rename(FILLING, SPARE);
            result = Spare.READY;
        } catch (IOException tooEarly) {
            // Only an advance: if the disk is full or broken, the log's thread finds out when it needs the file, and reports it.
        } finally {
            ended(result);
        }
    }

    private synchronized void setSpare(Spare state) {
        spare = state;
    }

    private synchronized void ended(Spare result) {
        spare = result;
        filling = false;
        notifyAll();
    }

    /** Fills no more, and waits for a file that is being filled: after a close the directory may be another process's. */
    synchronized void close() {
        closed = true;
        boolean interrupted = false;
        while (filling) {
            try {
                wait();
            } catch (InterruptedException again) {
                interrupted = true;
            }
        }
        if (interrupted) Thread.currentThread().interrupt();
    }

    private LogDisk.File filled(String name, int capacity) throws IOException {
        LogDisk.@Nullable File file = disk.create(name);
        try {
            zero(file, 0, capacity);
            file.force();
            LogDisk.File made = file;
            file = null;
            return made;
        } finally {
            if (file != null) {
                file.close();
                discard(name); // a half made file would only take the room that is missing
            }
        }
    }

    private void discard(String name) {
        try {
            disk.delete(name);
        } catch (IOException stays) {
            // The next attempt overwrites it, the next start deletes it.
        }
    }

    /** Overwrites a range with zeros. */
    static void zero(LogDisk.File file, int from, int to) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(Math.min(1 << 20, Math.max(1, to - from)));
        for (int at = from; at < to; at += zeros.capacity()) {
            file.write(zeros.clear().limit(Math.min(zeros.capacity(), to - at)), at);
        }
    }
}
