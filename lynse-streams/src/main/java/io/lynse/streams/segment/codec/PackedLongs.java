package io.lynse.streams.segment.codec;

/**
 * Bit-packs a list of numbers whose count the reader knows. The writer chooses the smaller mode.
 *
 * <pre>
 * packed = 0:u8 { group }                the numbers
 *        | 1:u8 first:zigzag { group }   the differences between consecutive numbers
 * group  = base:zigzag width:u8 bits     128 numbers, or fewer in the last group
 * </pre>
 *
 * {@code bits} holds each number minus the base in {@code width} bits, least significant bit first,
 * padded to a whole byte. The width is 0 to 56, or 64. All arithmetic wraps around.
 */
public final class PackedLongs {
    private static final int DIRECT = 0;
    private static final int DELTA = 1;
    private static final int GROUP_SIZE = 128;

    /** A number of this width lies within one 8-byte word, at any bit offset. */
    private static final int UNALIGNED_WIDTH_MAX = 56;

    private PackedLongs() {}

    public static void write(int[] values, int count, ByteSink out) {
        var longs = new long[count];
        for (int i = 0; i < count; i++) longs[i] = values[i];
        write(longs, 0, count, out);
    }

    /** Writes the values from {@code from} to before {@code to}, which must be at least one. */
    public static void write(long[] values, int from, int to, ByteSink out) {
        var deltas = new long[to - from - 1];
        for (int i = 0; i < deltas.length; i++) deltas[i] = values[from + i + 1] - values[from + i];
        if (Long.SIZE + bits(deltas, 0, deltas.length) < bits(values, from, to)) {
            out.writeByte(DELTA);
            out.writeSigned(values[from]);
            writeGroups(deltas, 0, deltas.length, out);
        } else {
            out.writeByte(DIRECT);
            writeGroups(values, from, to, out);
        }
    }

    private static long bits(long[] values, int from, int to) {
        long bits = 0;
        for (int start = from; start < to; start += GROUP_SIZE) {
            int end = Math.min(to, start + GROUP_SIZE);
            bits += (long) (end - start) * width(values, start, end, min(values, start, end));
        }
        return bits;
    }

    private static long min(long[] values, int from, int to) {
        long min = Long.MAX_VALUE;
        for (int i = from; i < to; i++) min = Math.min(min, values[i]);
        return min;
    }

    private static int width(long[] values, int from, int to, long base) {
        long usedBits = 0;
        for (int i = from; i < to; i++) usedBits |= values[i] - base;
        int width = Long.SIZE - Long.numberOfLeadingZeros(usedBits);
        return width > UNALIGNED_WIDTH_MAX ? Long.SIZE : width;
    }

    private static void writeGroups(long[] values, int from, int to, ByteSink out) {
        for (int start = from; start < to; start += GROUP_SIZE) {
            int end = Math.min(to, start + GROUP_SIZE);
            long base = min(values, start, end);
            int width = width(values, start, end, base);
            out.writeSigned(base);
            out.writeByte(width);
            if (width == 0) continue;
            int groupEnd = out.size() + Math.ceilDiv((end - start) * width, Byte.SIZE);
            long word = 0;
            int filled = 0;
            for (int i = start; i < end; i++) {
                long value = values[i] - base;
                word |= value << filled;
                filled += width;
                if (filled >= Long.SIZE) {
                    out.writeLong(word);
                    filled -= Long.SIZE;
                    word = filled == 0 ? 0 : value >>> (width - filled);
                }
            }
            out.writeLong(word);
            out.truncate(groupEnd);
        }
    }

    /** Reads into a range of an array. The input needs 8 readable bytes after the list. */
    public static void read(ByteCursor in, long[] into, int from, int to) {
        boolean delta = in.readByte() == DELTA;
        if (delta) into[from] = in.readSigned();
        for (int start = delta ? from + 1 : from; start < to; start += GROUP_SIZE)
            readGroup(in, into, start, Math.min(to, start + GROUP_SIZE));
        if (delta) for (int i = from + 1; i < to; i++) into[i] += into[i - 1];
    }

    public static long[] readLongs(ByteCursor in, int count) {
        var values = new long[count];
        read(in, values, 0, count);
        return values;
    }

    public static int[] readInts(ByteCursor in, int count) {
        var values = new int[count];
        var group = new long[Math.min(count, GROUP_SIZE)];
        boolean delta = in.readByte() == DELTA;
        if (delta) values[0] = (int) in.readSigned();
        for (int start = delta ? 1 : 0; start < count; start += GROUP_SIZE) {
            int size = Math.min(GROUP_SIZE, count - start);
            readGroup(in, group, 0, size);
            for (int i = 0; i < size; i++) values[start + i] = (int) group[i];
        }
        if (delta) for (int i = 1; i < count; i++) values[i] += values[i - 1];
        return values;
    }

    private static void readGroup(ByteCursor in, long[] into, int from, int to) {
        long base = in.readSigned();
        int width = in.readByte();
        long mask = width == Long.SIZE ? -1 : (1L << width) - 1;
        byte[] bytes = in.array();
        int start = in.skip(Math.ceilDiv((to - from) * width, Byte.SIZE));
        for (int i = from, bit = 0; i < to; i++, bit += width) {
            long word = (long) ByteCursor.LONGS.get(bytes, start + (bit >>> 3));
            into[i] = base + ((word >>> (bit & 7)) & mask);
        }
    }
}
