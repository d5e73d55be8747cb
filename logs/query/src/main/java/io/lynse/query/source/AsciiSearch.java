package io.lynse.query.source;

import io.lynse.query.budget.QueryWork;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/** Searches bytes for ASCII text, ignoring the case of ASCII letters. */
public final class AsciiSearch {
    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final long CASE_BITS = 0x20 * EACH_BYTE;

    private static final int UNCOUNTED_CHARS_MAX = 32;

    private AsciiSearch() {}

    /**
     * Returns the offset of the first match that lies between {@code from} and {@code to}
     * (exclusive), or -1.
     *
     * <p>Each step tests eight offsets for the first and the last character of the text, and only
     * the offsets that pass are compared in full.
     *
     * @param text not empty, and without upper-case letters
     */
    public static int indexOf(byte[] bytes, int from, int to, byte[] text) {
        int last = text.length - 1;
        long firstCharacter = ((text[0] & 0xFF) * EACH_BYTE) | CASE_BITS;
        long lastCharacter = ((text[last] & 0xFF) * EACH_BYTE) | CASE_BITS;
        int startsEnd = to - last;
        // A word may extend beyond the range, but not beyond the array.
        int wordsEnd = Math.min(startsEnd, bytes.length - last - (Long.BYTES - 1));
        int start = from;
        for (; start < wordsEnd; start += Long.BYTES) {
            long differences =
                    (((long) WORDS.get(bytes, start) | CASE_BITS) ^ firstCharacter)
                            | (((long) WORDS.get(bytes, start + last) | CASE_BITS) ^ lastCharacter);
            // This marks every zero byte, and possibly some bytes above a zero byte.
            long candidates = (differences - EACH_BYTE) & ~differences & HIGH_BITS;
            for (; candidates != 0; candidates &= candidates - 1) {
                int candidate = start + (Long.numberOfTrailingZeros(candidates) >>> 3);
                if (candidate < startsEnd && matchesAt(bytes, candidate, text)) return candidate;
            }
        }
        for (; start < startsEnd; start++) if (matchesAt(bytes, start, text)) return start;
        return -1;
    }

    /** Returns whether the lower-case text is at the offset. The text must fit in the array. */
    public static boolean matchesAt(byte[] bytes, int offset, byte[] text) {
        int equal = 0;
        while (equal < text.length && toLowerCase(bytes[offset + equal]) == text[equal]) equal++;
        // In repetitive text, a search can compare most of a long text at every offset.
        if (equal > UNCOUNTED_CHARS_MAX) QueryWork.count(equal);
        return equal == text.length;
    }

    public static byte toLowerCase(byte character) {
        return character >= 'A' && character <= 'Z' ? (byte) (character | 0x20) : character;
    }

    /** Converts the ASCII letters of the array in place. */
    public static void toLowerCase(byte[] bytes) {
        int i = 0;
        for (; i <= bytes.length - Long.BYTES; i += Long.BYTES) {
            long word = (long) WORDS.get(bytes, i);
            long ascii = word & ~HIGH_BITS;
            long atLeastA = ascii + (0x80 - 'A') * EACH_BYTE;
            long aboveZ = ascii + (0x7F - 'Z') * EACH_BYTE;
            WORDS.set(bytes, i, word | ((atLeastA & ~aboveZ & ~word & HIGH_BITS) >>> 2));
        }
        for (; i < bytes.length; i++) bytes[i] = toLowerCase(bytes[i]);
    }
}
