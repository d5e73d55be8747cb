package io.lynse.streams.codec;

import io.lynse.events.model.ByteWords;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The shapes of a list of values. A shape is a value with every digit replaced by {@code 0}, so
 * timestamps, identifiers and paths have few shapes even if all values differ. The layout is {@code
 * shapeCount text(shapes) packed(shape of each value)}.
 */
final class ValueShapes {
    static final int DECIMAL = 10;
    static final int HEX = 16;
    static final String DIGITS = "0123456789abcdef";

    private static final int VALUES_MIN = 8;
    private static final int VALUES_PER_SHAPE_MIN = 8;
    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final byte[] DECIMAL_SHAPE = shapeTable(DECIMAL);
    private static final byte[] HEX_SHAPE = shapeTable(HEX);

    /**
     * The shapes of values that are being written.
     *
     * @param digitPositions for each shape, the offsets of its digits
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Draft(BytesDictionary shapes, int[] shapeOfValue, int[][] digitPositions) {
        void writeTo(ByteSink out) {
            out.writeVarint(shapes.size());
            TextValues.write(shapes, shapes.ids(), out);
            PackedLongs.write(shapeOfValue, shapeOfValue.length, out);
        }
    }

    private final TextValues shapes;
    private final int size;

    /** Empty if there is one shape. */
    private final int[] shapeOfValue;

    private final int[][] digitPositions;

    ValueShapes(ByteCursor in, int size) {
        shapes = new TextValues(in, in.readVarint());
        this.size = size;
        if (shapes.size() == 1) PackedLongs.skip(in, size);
        shapeOfValue = shapes.size() == 1 ? new int[0] : PackedLongs.readInts(in, size);
        digitPositions = new int[shapes.size()][];
        var shape = new ByteSink();
        for (int id = 0; id < shapes.size(); id++) {
            shape.truncate(0);
            shapes.appendTo(id, shape);
            digitPositions[id] = findDigits(shape.array(), 0, shape.size());
        }
    }

    private static byte[] shapeTable(int radix) {
        var table = new byte[256];
        for (int i = 0; i < table.length; i++) table[i] = (byte) i;
        for (int digit = 0; digit < radix; digit++) table[DIGITS.charAt(digit)] = '0';
        return table;
    }

    /** Returns the shapes, or null if there are too many for the encoding to save space. */
    static @Nullable Draft draft(BytesDictionary values, int[] ids, int radix) {
        if (ids.length < VALUES_MIN) return null;
        var shapes = new BytesDictionary();
        var shapeOfValue = new int[ids.length];
        var shape = new ByteSink();
        for (int i = 0; i < ids.length; i++) {
            shapeOfValue[i] =
                    addShape(
                            values,
                            ids[i],
                            radix,
                            shape,
                            shapes,
                            i == 0 ? -1 : shapeOfValue[i - 1]);
            if (shapes.size() > ids.length / VALUES_PER_SHAPE_MIN) return null;
        }
        var positions = new int[shapes.size()][];
        Arrays.setAll(
                positions, id -> findDigits(shapes.array(), shapes.start(id), shapes.end(id)));
        return new Draft(shapes, shapeOfValue, positions);
    }

    /** Returns the id of a value's shape, which is usually that of the previous value. */
    private static int addShape(
            BytesDictionary values,
            int id,
            int radix,
            ByteSink scratch,
            BytesDictionary shapes,
            int previous) {
        int length = values.length(id);
        if (previous >= 0
                && shapes.length(previous) == length
                && hasShape(
                        values.array(),
                        values.start(id),
                        shapes.array(),
                        shapes.start(previous),
                        length,
                        radix)) return previous;
        scratch.truncate(0);
        scratch.write(values.array(), values.start(id), length);
        replaceDigits(scratch.array(), length, radix);
        return shapes.add(scratch.array(), 0, length, 0);
    }

    private static boolean hasShape(
            byte[] value, int start, byte[] shape, int shapeStart, int length, int radix) {
        if (length < Long.BYTES) {
            byte[] table = radix == HEX ? HEX_SHAPE : DECIMAL_SHAPE;
            for (int i = 0; i < length; i++)
                if (table[value[start + i] & 0xFF] != shape[shapeStart + i]) return false;
            return true;
        }
        // The last word can overlap the word before it.
        for (int i = 0; i < length; i += Long.BYTES) {
            int at = Math.min(i, length - Long.BYTES);
            if (shapeOfWord(ByteWords.get(value, start + at), radix)
                    != ByteWords.get(shape, shapeStart + at)) return false;
        }
        return true;
    }

    /** Replaces the digits among eight bytes. */
    static long shapeOfWord(long word, int radix) {
        long digits = markBetween(word, '0', '9');
        if (radix == HEX) digits |= markBetween(word, 'a', 'f');
        long mask = (digits >>> 7) * 0xFF;
        return word ^ ((word ^ ('0' * EACH_BYTE)) & mask);
    }

    /** Sets the high bit of each byte from {@code first} to {@code last}, which are ASCII. */
    private static long markBetween(long word, char first, char last) {
        long low = word & ~ByteWords.HIGH_BITS;
        return (low + (0x80 - first) * EACH_BYTE)
                & ~(low + (0x7F - last) * EACH_BYTE)
                & ~word
                & ByteWords.HIGH_BITS;
    }

    static void replaceDigits(byte[] bytes, int length, int radix) {
        byte[] table = radix == HEX ? HEX_SHAPE : DECIMAL_SHAPE;
        for (int i = 0; i < length; i++) bytes[i] = table[bytes[i] & 0xFF];
    }

    private static int[] findDigits(byte[] shape, int from, int to) {
        var positions = new int[to - from];
        int count = 0;
        // A branch here would often be mispredicted.
        for (int i = from; i < to; i++) {
            positions[count] = i - from;
            count += (((shape[i] & 0xFF) ^ '0') - 1) >>> 31;
        }
        return Arrays.copyOf(positions, count);
    }

    int shapeCount() {
        return shapes.size();
    }

    int valueCount() {
        return size;
    }

    int shapeOf(int index) {
        return shapeOfValue.length == 0 ? 0 : shapeOfValue[index];
    }

    int[] digitPositions(int shape) {
        return digitPositions[shape];
    }

    void appendShape(int shape, ByteSink out) {
        shapes.appendTo(shape, out);
    }

    BitSet searchShapes(byte[] text) {
        return shapes.search(text);
    }
}
