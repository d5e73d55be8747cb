package io.lynse.streams.codec;

import java.util.Arrays;
import java.util.BitSet;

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
        Groups groups = Groups.measure(values, from, to, DIRECT);
        if (groups.bits > Long.SIZE) {
            Groups deltas = Groups.measure(values, from + 1, to, DELTA);
            if (Long.SIZE + deltas.bits < groups.bits) groups = deltas;
        }
        out.writeByte(groups.mode);
        if (groups.mode == DELTA) out.writeSigned(values[from]);
        for (int start = from + groups.mode, group = 0; start < to; start += GROUP_SIZE, group++)
            writeGroup(values, start, Math.min(to, start + GROUP_SIZE), groups, group, out);
    }

    /** Returns the number that a mode stores for a value. */
    private static long stored(long[] values, int index, int mode) {
        return mode == DELTA ? values[index] - values[index - 1] : values[index];
    }

    /** The base and the width of each group of a list in one mode, and the bits of all numbers. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Groups(int mode, long[] bases, int[] widths, long bits) {
        static Groups measure(long[] values, int from, int to, int mode) {
            var bases = new long[Math.ceilDiv(to - from, GROUP_SIZE)];
            var widths = new int[bases.length];
            long bits = 0;
            for (int start = from, group = 0; start < to; start += GROUP_SIZE, group++) {
                int end = Math.min(to, start + GROUP_SIZE);
                long min = Long.MAX_VALUE;
                long max = Long.MIN_VALUE;
                for (int i = start; i < end; i++) {
                    long number = stored(values, i, mode);
                    min = Math.min(min, number);
                    max = Math.max(max, number);
                }
                int width = Long.SIZE - Long.numberOfLeadingZeros(max - min);
                bases[group] = min;
                widths[group] = width > UNALIGNED_WIDTH_MAX ? Long.SIZE : width;
                bits += (long) (end - start) * widths[group];
            }
            return new Groups(mode, bases, widths, bits);
        }
    }

    private static void writeGroup(
            long[] values, int from, int to, Groups groups, int group, ByteSink out) {
        long base = groups.bases[group];
        int width = groups.widths[group];
        out.writeSigned(base);
        out.writeByte(width);

        if (width == 0) return;
        int length = Math.ceilDiv((to - from) * width, Byte.SIZE);
        int at = out.extend(length + Long.BYTES);
        out.truncate(at + length);
        byte[] bytes = out.array();
        long word = 0;
        int filled = 0;
        for (int i = from; i < to; i++) {
            long value = stored(values, i, groups.mode) - base;
            word |= value << filled;
            filled += width;
            if (filled >= Long.SIZE) {
                ByteCursor.LONGS.set(bytes, at, word);
                at += Long.BYTES;
                filled -= Long.SIZE;
                word = filled == 0 ? 0 : value >>> (width - filled);
            }
        }
        ByteCursor.LONGS.set(bytes, at, word);
    }

    /** Reads a list. Each reading method needs 8 readable bytes after the list. */
    public static long[] readLongs(ByteCursor in, int count) {
        return readScaled(in, count, 0, 1);
    }

    /** Returns {@code origin + scale * n} for each number n. */
    public static long[] readScaled(ByteCursor in, int count, long origin, long scale) {
        var values = new long[count];
        boolean delta = in.readByte() == DELTA;
        if (delta) values[0] = origin + scale * in.readSigned();
        for (int start = delta ? 1 : 0; start < count; start += GROUP_SIZE) {
            int end = Math.min(count, start + GROUP_SIZE);
            if (delta) readDeltas(in, values, start, end, scale);
            else readGroup(in, values, start, end, origin, scale);
        }
        return values;
    }

    /** Returns one number of a list, mostly without unpacking the others. */
    public static long get(ByteCursor in, int count, int index) {
        if (in.array()[in.position()] == DELTA) return readLongs(in, count)[index];
        in.skip(1);
        skipGroups(in, index - index % GROUP_SIZE);
        long base = in.readSigned();
        int width = in.readByte();
        int bit = (index % GROUP_SIZE) * width;
        long word = (long) ByteCursor.LONGS.get(in.array(), in.position() + (bit >>> 3));
        return base + (width == Long.SIZE ? word : (word >>> (bit & 7)) & ((1L << width) - 1));
    }

    /** Moves the cursor to the end of a list. */
    static void skip(ByteCursor in, int count) {
        boolean delta = in.readByte() == DELTA;
        if (delta) in.readVarlong();
        skipGroups(in, delta ? count - 1 : count);
    }

    private static void skipGroups(ByteCursor in, int count) {
        for (int left = count; left > 0; left -= GROUP_SIZE) {
            in.readVarlong();
            in.skip(Math.ceilDiv(Math.min(left, GROUP_SIZE) * in.readByte(), Byte.SIZE));
        }
    }

    /** Returns the indexes at which a list has the number, mostly without unpacking the list. */
    public static BitSet find(ByteCursor in, int count, long number) {
        var found = new long[Math.ceilDiv(count, Long.SIZE)];
        if (in.array()[in.position()] == DELTA) {
            long[] values = readLongs(in, count);
            for (int i = 0; i < count; i++) if (values[i] == number) found[i >>> 6] |= 1L << i;
        } else {
            in.skip(1);
            for (int start = 0; start < count; start += GROUP_SIZE)
                findInGroup(in, start, Math.min(count, start + GROUP_SIZE), number, found);
        }
        return BitSet.valueOf(found);
    }

    /** Compares all numbers of one word at a time. */
    private static void findInGroup(ByteCursor in, int from, int to, long number, long[] found) {
        long wanted = number - in.readSigned();
        int width = in.readByte();
        int start = in.skip(Math.ceilDiv((to - from) * width, Byte.SIZE));
        if (Long.SIZE - Long.numberOfLeadingZeros(wanted) > width) return;
        if (width == 0) {
            for (int i = from; i < to; i++) found[i >>> 6] |= 1L << i;
            return;
        }
        int perWord = Math.max(1, UNALIGNED_WIDTH_MAX / width);
        long lowestBits = perWord == 1 ? 1 : ((1L << (perWord * width)) - 1) / ((1L << width) - 1);
        long highestBits = lowestBits << (width - 1);
        long otherBits = highestBits - lowestBits;
        byte[] bytes = in.array();
        for (int i = from, bit = 0; i < to; i += perWord, bit += perWord * width) {
            long word = (long) ByteCursor.LONGS.get(bytes, start + (bit >>> 3)) >>> (bit & 7);
            long different = word ^ (wanted * lowestBits);
            // The sum carries into the highest bit of a number if any of its other bits differs.
            long equal = ~(((different & otherBits) + otherBits) | different) & highestBits;
            for (; equal != 0; equal &= equal - 1) {
                int index = i + Long.numberOfTrailingZeros(equal) / width;
                if (index < to) found[index >>> 6] |= 1L << index;
            }
        }
    }

    public static int[] readInts(ByteCursor in, int count) {
        return readInts(in, count, 0);
    }

    /** Reads numbers that fit into an int, and adds {@code addend} to each. */
    public static int[] readInts(ByteCursor in, int count, int addend) {
        var values = new int[count];
        readInts(in, count, addend, values);
        return values;
    }

    /** Reads into the start of an array. */
    public static void readInts(ByteCursor in, int count, int addend, int[] values) {
        boolean delta = in.readByte() == DELTA;
        if (delta) values[0] = (int) in.readSigned() + addend;
        for (int start = delta ? 1 : 0; start < count; start += GROUP_SIZE)
            readGroup(in, values, start, Math.min(count, start + GROUP_SIZE), delta ? 0 : addend);
        if (delta) for (int i = 1; i < count; i++) values[i] += values[i - 1];
    }

    private static void readGroup(ByteCursor in, int[] into, int from, int to, int addend) {
        int base = (int) in.readSigned() + addend;
        int width = in.readByte();
        if (width == 0) {
            Arrays.fill(into, from, to, base);
            return;
        }
        int mask = width >= Integer.SIZE ? -1 : (1 << width) - 1;
        byte[] bytes = in.array();
        int start = in.skip(Math.ceilDiv((to - from) * width, Byte.SIZE));
        int i = from;
        // One word holds at least four numbers of the widths that dictionary codes have.
        if (width <= UNALIGNED_WIDTH_MAX / 4) {
            i += (to - from) & -Byte.SIZE;
            readEights(bytes, start, width, base, into, from, i);
        }
        for (int bit = (i - from) * width; i < to; i++, bit += width) {
            long word = (long) ByteCursor.LONGS.get(bytes, start + (bit >>> 3));
            into[i] = base + ((int) (word >>> (bit & 7)) & mask);
        }
    }

    /** Eight numbers take {@code width} whole bytes, so all shifts are the same in each round. */
    private static void readEights(
            byte[] bytes, int start, int width, int base, int[] into, int from, int to) {
        int mask = (1 << width) - 1;
        for (int i = from, at = start; i < to; i += Byte.SIZE, at += width) {
            long low = (long) ByteCursor.LONGS.get(bytes, at);
            into[i] = base + ((int) low & mask);
            into[i + 1] = base + ((int) (low >>>= width) & mask);
            into[i + 2] = base + ((int) (low >>>= width) & mask);
            into[i + 3] = base + ((int) (low >>> width) & mask);
            long high =
                    (long) ByteCursor.LONGS.get(bytes, at + (width >>> 1)) >>> (4 * (width & 1));
            into[i + 4] = base + ((int) high & mask);
            into[i + 5] = base + ((int) (high >>>= width) & mask);
            into[i + 6] = base + ((int) (high >>>= width) & mask);
            into[i + 7] = base + ((int) (high >>> width) & mask);
        }
    }

    private static void readGroup(
            ByteCursor in, long[] into, int from, int to, long origin, long scale) {
        long base = origin + scale * in.readSigned();
        int width = in.readByte();
        long mask = width == Long.SIZE ? -1 : (1L << width) - 1;
        byte[] bytes = in.array();
        int start = in.skip(Math.ceilDiv((to - from) * width, Byte.SIZE));
        for (int i = from, bit = 0; i < to; i++, bit += width) {
            long word = (long) ByteCursor.LONGS.get(bytes, start + (bit >>> 3));
            into[i] = base + scale * ((word >>> (bit & 7)) & mask);
        }
    }

    /** Reads a group of differences, and continues from the value before {@code from}. */
    private static void readDeltas(ByteCursor in, long[] into, int from, int to, long scale) {
        long base = scale * in.readSigned();
        int width = in.readByte();
        long mask = width == Long.SIZE ? -1 : (1L << width) - 1;
        byte[] bytes = in.array();
        int start = in.skip(Math.ceilDiv((to - from) * width, Byte.SIZE));
        long value = into[from - 1];
        int i = from;
        int bit = 0;
        for (; width <= UNALIGNED_WIDTH_MAX / 4 && i + 4 <= to; i += 4, bit += 4 * width) {
            long word = (long) ByteCursor.LONGS.get(bytes, start + (bit >>> 3)) >>> (bit & 7);
            into[i] = value += base + scale * (word & mask);
            into[i + 1] = value += base + scale * ((word >>>= width) & mask);
            into[i + 2] = value += base + scale * ((word >>>= width) & mask);
            into[i + 3] = value += base + scale * ((word >>> width) & mask);
        }
        for (; i < to; i++, bit += width) {
            long word = (long) ByteCursor.LONGS.get(bytes, start + (bit >>> 3));
            into[i] = value += base + scale * ((word >>> (bit & 7)) & mask);
        }
    }
}
