package io.lynse.events.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Tests eight bytes of text at a time. A test returns marks: the high bit of the first byte that
 * passes is set, and no bit below it. The bytes after that one may be marked wrongly.
 */
public final class ByteWords {
    public static final long HIGH_BITS = 0x8080808080808080L;

    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private ByteWords() {}

    /** Returns eight bytes as a little-endian number. */
    public static long get(byte[] bytes, int offset) {
        return (long) WORDS.get(bytes, offset);
    }

    static void set(byte[] bytes, int offset, long word) {
        WORDS.set(bytes, offset, word);
    }

    /** Compares two ranges. For up to 16 bytes, this is much faster than {@link Arrays#equals}. */
    public static boolean equal(
            byte[] left, int leftOffset, byte[] right, int rightOffset, int length) {
        if (length > 2 * Long.BYTES
                || leftOffset > left.length - Long.BYTES
                || rightOffset > right.length - Long.BYTES)
            return Arrays.equals(
                    left,
                    leftOffset,
                    leftOffset + length,
                    right,
                    rightOffset,
                    rightOffset + length);
        int tail = Math.max(0, length - Long.BYTES);
        long difference =
                (get(left, leftOffset) ^ get(right, rightOffset))
                        | (get(left, leftOffset + tail) ^ get(right, rightOffset + tail));
        return Long.numberOfTrailingZeros(difference) >= Math.min(length, Long.BYTES) * Byte.SIZE;
    }

    /** Returns a hash that ignores the case of ASCII letters. It is never stored or sent. */
    public static int caselessHash(byte[] bytes, int offset, int length) {
        long hash = length;
        int end = offset + length;
        int at = offset;
        for (; at <= end - Long.BYTES; at += Long.BYTES)
            hash =
                    (Long.rotateLeft(hash, Integer.SIZE) ^ (get(bytes, at) | (0x20 * EACH_BYTE)))
                            * MULTIPLIER;
        for (; at < end; at++) hash = (hash + (bytes[at] | 0x20)) * MULTIPLIER;
        return Long.hashCode(hash);
    }

    public static long markEqual(long word, int asciiCharacter) {
        return markBelow(word ^ (asciiCharacter * EACH_BYTE), 1);
    }

    /** Marks the first byte whose unsigned value is less than the ASCII character. */
    public static long markBelow(long word, int asciiCharacter) {
        return (word - asciiCharacter * EACH_BYTE) & ~word & HIGH_BITS;
    }

    /** Marks the first byte that is less than the ASCII character, or is not ASCII. */
    public static long markBelowOrNonAscii(long word, int asciiCharacter) {
        return ((word - asciiCharacter * EACH_BYTE) | word) & HIGH_BITS;
    }

    /** Returns the index of the first marked byte, or 8 if there is none. */
    public static int firstMarked(long marks) {
        return Long.numberOfTrailingZeros(marks) >>> 3;
    }
}
