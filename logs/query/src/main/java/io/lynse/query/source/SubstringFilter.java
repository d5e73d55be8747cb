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

    private static final int BATCH_BYTES_PER_FILTER_BYTE = 32;
    private static final int OVERHEAD_BYTES = 56;
    private static final long CASE_BITS = 0x2020202020202020L;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final char ESC = '\033';

    private final long[] bits;

    // Each is 0 only if no text has the character with which a group of markers starts.
    private long escMarks;
    private long hashMarks;
    private long backslashMarks;

    private SubstringFilter(EventBatch batch) {
        bits = new long[1 + batch.encodedBytes() / BATCH_BYTES_PER_FILTER_BYTE / Long.BYTES];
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

    private void add(byte[] bytes, int from, int to) {
        long esc = 0;
        long hash = 0;
        long backslash = 0;
        int at = from;
        for (; at <= to - Long.BYTES; at += Long.BYTES) {
            long word = ByteWords.get(bytes, at);
            int bit = bitOf(word);
            bits[bit >>> 6] |= 1L << bit;
            esc |= ByteWords.markEqual(word, ESC);
            hash |= ByteWords.markEqual(word, '#');
            backslash |= ByteWords.markEqual(word, '\\');
        }
        // An event starts with its time, so 8 bytes precede the end of every text.
        long rest =
                at == to ? 0 : ByteWords.get(bytes, to - Long.BYTES) >>> ((at - to) * Byte.SIZE);
        escMarks |= esc | ByteWords.markEqual(rest, ESC);
        hashMarks |= hash | ByteWords.markEqual(rest, '#');
        backslashMarks |= backslash | ByteWords.markEqual(rest, '\\');
    }

    private int bitOf(long word) {
        long hash = ((word | CASE_BITS) * MULTIPLIER) >>> Integer.SIZE;
        return (int) ((hash * bits.length * Long.SIZE) >>> Integer.SIZE);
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
        int bit = bitOf(word);
        return (bits[bit >>> 6] & (1L << bit)) != 0;
    }

    /** Returns false only if no line and no value has the marker. */
    boolean mayHave(EscapeMarker marker) {
        return switch (marker.text().charAt(0)) {
            case ESC -> escMarks != 0;
            case '#' -> hashMarks != 0;
            case '\\' -> backslashMarks != 0;
            default -> true;
        };
    }
}
