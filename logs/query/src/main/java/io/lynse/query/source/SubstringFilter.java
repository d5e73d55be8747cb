package io.lynse.query.source;

import io.lynse.events.model.ByteWords;
import io.lynse.events.model.EventBatch;

/**
 * Rules out long texts, such as trace ids, in a batch of a memtable. Immutable.
 *
 * <p>Each line, and each value that is not a slice of its line, is divided into words of 8 bytes
 * from its start. Each whole word sets one bit, ignoring ASCII case. A searched text can start at 8
 * offsets within a word, and is absent if it has a word without a bit at each of them. The filter
 * therefore serves all fields and all substrings, and building it takes one pass over the batch. It
 * never rules out a text below 15 bytes, and is selective from about 23 bytes.
 */
public final class SubstringFilter {
    /** More words would hardly lower the rate of false positives. */
    private static final int PROBED_BYTES_MAX = 8 * Long.BYTES;

    /** The size is a power of two, from 1/48 to 1/24 of the batch. */
    private static final int BATCH_BYTES_PER_FILTER_BYTE_MIN = 24;

    private static final int OVERHEAD_BYTES = 56;
    private static final long EACH_BYTE = 0x0101010101010101L;
    private static final long CASE_BITS = 0x20 * EACH_BYTE;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final char ESC = '\033';

    private final long[] bits;
    private final int hashShift;

    // A byte has its high bit if a text has a character with which such a marker starts.
    private long colourMarks;
    private long backslashMarks;

    private SubstringFilter(EventBatch batch) {
        int wordsMax = batch.encodedBytes() / BATCH_BYTES_PER_FILTER_BYTE_MIN / Long.BYTES;
        bits = new long[Integer.highestOneBit(Math.max(1, wordsMax))];
        hashShift = Long.numberOfLeadingZeros((long) bits.length * Long.SIZE - 1);
    }

    static SubstringFilter of(EventBatch batch) {
        var filter = new SubstringFilter(batch);
        batch.forEachText(filter::add);
        return filter;
    }

    /** Returns the approximate heap size. */
    public long heapBytes() {
        return OVERHEAD_BYTES + (long) bits.length * Long.BYTES;
    }

    /** Every ingested byte passes through this loop. */
    private void add(byte[] bytes, int from, int to) {
        long[] words = bits;
        int shift = hashShift;
        long colours = 0;
        long backslashes = 0;
        int count = (to - from) >>> 3;
        for (int i = 0; i < count; i++) {
            long word = ByteWords.get(bytes, from + i * Long.BYTES);
            int bit = bitOf(word, shift);
            words[(bit >>> 6) & (words.length - 1)] |= 1L << bit;
            colours |= markColours(word);
            backslashes |= markBackslashes(word);
        }
        // An event starts with its time, so 8 bytes precede the end of every text.
        int restBits = ((to - from) % Long.BYTES) * Byte.SIZE;
        long rest = ByteWords.get(bytes, to - Long.BYTES) >>> 1 >>> (Long.SIZE - 1 - restBits);
        colourMarks |= colours | markColours(rest);
        backslashMarks |= backslashes | markBackslashes(rest);
    }

    /** Like {@link ByteWords#markEqual}, without clearing the low bits of each byte. */
    private static long markBackslashes(long word) {
        return ((word ^ ('\\' * EACH_BYTE)) - EACH_BYTE) & ~word;
    }

    private static long markColours(long word) {
        return (((word ^ (ESC * EACH_BYTE)) - EACH_BYTE) | ((word ^ ('#' * EACH_BYTE)) - EACH_BYTE))
                & ~word;
    }

    private static int bitOf(long word, int shift) {
        return (int) (((word | CASE_BITS) * MULTIPLIER) >>> shift);
    }

    /** Returns false only if no line and no value contains the text, ignoring ASCII case. */
    boolean mayContain(byte[] text) {
        int lastStart = Math.min(text.length, PROBED_BYTES_MAX) - Long.BYTES;
        for (int first = 0; first < Long.BYTES; first++) {
            int at = first;
            while (at <= lastStart && has(ByteWords.get(text, at))) at += Long.BYTES;
            if (at > lastStart) return true;
        }
        return false;
    }

    private boolean has(long word) {
        int bit = bitOf(word, hashShift);
        return (bits[bit >>> 6] & (1L << bit)) != 0;
    }

    /** Returns false only if no line and no value has the marker. */
    boolean mayHave(EscapeMarker marker) {
        return switch (marker.text().charAt(0)) {
            case ESC, '#' -> (colourMarks & ByteWords.HIGH_BITS) != 0;
            case '\\' -> (backslashMarks & ByteWords.HIGH_BITS) != 0;
            default -> true;
        };
    }
}
