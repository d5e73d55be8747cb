package io.lynse.storage.log;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * One segment file and its in-memory state. Guarded by the log's lock, except for {@link #file},
 * which only the log thread uses. A sparse index locates entries. It stores the offset of one entry
 * about every {@value #INDEX_STEP} bytes.
 */
final class Segment {

    private static final int INDEX_STEP = 64 << 10;

    final SegmentHeader header;

    /** The log thread's file handle, or null until the file has been created. */
    LogDisk.@Nullable File file;

    /** Whether the log was found quiet while this segment was the newest. */
    boolean wasQuiet;

    /** The offset after the last frame. */
    private int end = SegmentHeader.BYTES;

    /** The offset up to which frames have been written. Later frames are still in memory. */
    private int written = SegmentHeader.BYTES;

    /** Whether the file has been deleted or recycled for another segment. */
    private boolean dropped;

    private long[] indexLsns = new long[8];
    private int[] indexOffsets = new int[8];
    private int indexed;

    Segment(SegmentHeader header) {
        this.header = header;
    }

    int end() {
        return end;
    }

    int written() {
        return written;
    }

    boolean dropped() {
        return dropped;
    }

    void drop() {
        dropped = true;
    }

    boolean hasSpaceFor(int frameBytes) {
        return header.capacity() - end >= frameBytes;
    }

    /** Records a frame that was appended. */
    void add(FrameHeader frame) {
        boolean first = frame.index() == 0 && !frame.isMarker();
        if (first && (indexed == 0 || end - indexOffsets[indexed - 1] >= INDEX_STEP)) {
            if (indexed == indexLsns.length) {
                indexLsns = Arrays.copyOf(indexLsns, indexed * 2);
                indexOffsets = Arrays.copyOf(indexOffsets, indexed * 2);
            }
            indexLsns[indexed] = frame.entry().lsn();
            indexOffsets[indexed++] = end;
        }
        end += frame.size();
    }

    void writtenUpTo(int offset) {
        assert written <= offset && offset <= end : offset + " is outside the unwritten frames";
        written = offset;
    }

    /** Removes the frames from {@code offset} on. */
    void truncate(int offset) {
        end = offset;
        written = Math.min(written, offset);
        while (indexed > 0 && indexOffsets[indexed - 1] >= offset) indexed--;
    }

    /** Returns a frame boundary at or before the start of an entry that starts in this segment. */
    int offsetBefore(long lsn) {
        int found = Arrays.binarySearch(indexLsns, 0, indexed, lsn);
        int index = found >= 0 ? found : -found - 2;
        return index < 0 ? SegmentHeader.BYTES : indexOffsets[index];
    }
}
