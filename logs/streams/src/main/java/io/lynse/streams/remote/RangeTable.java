package io.lynse.streams.remote;

import io.lynse.streams.segment.ByteRange;

import java.util.Arrays;

/**
 * The positions of an object's ranges in a {@link CacheFile}. No range contains another. Not
 * thread-safe.
 */
final class RangeTable {
    private long[] offsets = new long[4];
    private long[] ends = new long[4];
    private long[] positions = new long[4];
    private int size;

    /** Returns the position of the wanted bytes, or -1 if no single range contains them. */
    long find(ByteRange wanted) {
        int at = floor(wanted.offset());
        return at < 0 || ends[at] < wanted.end()
                ? -1
                : positions[at] + wanted.offset() - offsets[at];
    }

    private int floor(long offset) {
        int found = Arrays.binarySearch(offsets, 0, size, offset);
        return found >= 0 ? found : -found - 2;
    }

    /** Adds a range, unless a longer one contains it. It replaces the ranges that it contains. */
    void add(ByteRange range, long position) {
        int floor = floor(range.offset());
        if (floor >= 0
                && ends[floor] >= range.end()
                && ends[floor] - offsets[floor] > range.bytes()) return;
        int from = floor(range.offset() - 1) + 1;
        int to = from;
        while (to < size && ends[to] <= range.end()) to++;
        offsets = replace(offsets, from, to, range.offset());
        ends = replace(ends, from, to, range.end());
        positions = replace(positions, from, to, position);
        size += 1 - (to - from);
    }

    private long[] replace(long[] values, int from, int to, long value) {
        long[] result = size < values.length ? values : Arrays.copyOf(values, size + size / 2);
        System.arraycopy(result, to, result, from + 1, size - to);
        result[from] = value;
        return result;
    }

    long heapBytes() {
        return 80 + 3L * Long.BYTES * offsets.length;
    }
}
