package io.lynse.events.model;

import java.util.Arrays;

/** A fixed text that is compared many times. Up to 16 bytes take two masked word comparisons. */
public final class ByteLiteral {
    private static final int WORDS_BYTES = 2 * Long.BYTES;

    private final byte[] bytes;
    private final int length;
    private final long first;
    private final long second;
    private final long firstMask;
    private final long secondMask;

    /** Copies the bytes from {@code from} to before {@code to}. */
    public ByteLiteral(byte[] source, int from, int to) {
        length = to - from;
        bytes = new byte[Math.max(length, WORDS_BYTES)];
        System.arraycopy(source, from, bytes, 0, length);
        first = ByteWords.get(bytes, 0);
        second = ByteWords.get(bytes, Long.BYTES);
        firstMask = mask(length);
        secondMask = mask(Math.max(0, length - Long.BYTES));
    }

    private static long mask(int byteCount) {
        return byteCount >= Long.BYTES ? -1 : (1L << (byteCount * Byte.SIZE)) - 1;
    }

    public int length() {
        return length;
    }

    /** Returns whether the text from {@code from} to before {@code to} is this literal. */
    public boolean isBetween(byte[] text, int from, int to) {
        return to - from == length && isAt(text, from);
    }

    /** Returns whether the text has this literal at an offset. The literal must fit in the text. */
    public boolean isAt(byte[] text, int offset) {
        if (length > WORDS_BYTES || offset > text.length - WORDS_BYTES)
            return Arrays.equals(bytes, 0, length, text, offset, offset + length);
        long difference =
                ((ByteWords.get(text, offset) ^ first) & firstMask)
                        | ((ByteWords.get(text, offset + Long.BYTES) ^ second) & secondMask);
        return difference == 0;
    }
}
