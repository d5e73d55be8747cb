package io.lynse.streams.summary;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.streams.segment.ChunkTexts;

/**
 * Derives the keys of the id index from a text. A search matches substrings, so each key of a text
 * is also a key of every text that contains it.
 *
 * <p>A <i>run</i> consists of ASCII letters, digits and hyphens. It is converted to lower case, and
 * its hyphens are removed. A <i>window</i> is any 16 adjacent characters of a run that include a
 * digit. Each window selects one of its seven 10-grams by its own content: if its first 3-gram of
 * the lowest rank is at offset x, the 10-gram is at x mod 7. Adjacent windows mostly select the
 * same 10-gram, so a UUID has about four keys instead of 17. This is the mod-minimizer of Groot
 * Koerkamp and Pibiri.
 *
 * <p>The rank is the 3-gram as a big-endian number, times {@link #MULTIPLIER}, as a signed 32-bit
 * number. The key is the low half of the 10-gram's XXH3 hash. Keys are stored, so these rules must
 * not change. Not thread-safe.
 */
final class IdKeys {
    static final int WINDOW = 16;

    private static final int GRAM = 10;
    private static final int RANKED_GRAM = 3;
    private static final int MULTIPLIER = 0x9E3779B1;
    private static final Hasher64 XXH3 = Hashing.xxh3_64();

    /** Receives the keys in the order of the text. A key can repeat. */
    interface KeyConsumer {
        /**
         * @param hexadecimal whether the window has only hexadecimal digits
         */
        void accept(int key, boolean hexadecimal);
    }

    private final KeyConsumer consumer;
    private byte[] run = new byte[0];

    IdKeys(KeyConsumer consumer) {
        this.consumer = consumer;
    }

    void add(byte[] text, int from, int to) {
        int start = from;
        while (to - start >= WINDOW) {
            // Most words are short, so a backward search skips most bytes.
            int end = start + WINDOW;
            int first = end;
            while (first > start && ChunkTexts.isInRun(text[first - 1])) first--;
            if (first > start) {
                start = first;
                continue;
            }
            while (end < to && ChunkTexts.isInRun(text[end])) end++;
            addRun(text, start, end);
            start = end + 1;
        }
    }

    private void addRun(byte[] text, int from, int to) {
        if (run.length < to - from) run = new byte[to - from];
        int length = 0;
        int lastDigit = -1;
        int lastNonHex = -1;
        int lowest = -1;
        int lowestRank = 0;
        int selected = -1;
        boolean selectedHex = false;
        for (int at = from; at < to; at++) {
            if (text[at] == '-') continue;
            int character = text[at] | 0x20; // digits already have this bit
            lastDigit = character <= '9' ? length : lastDigit;
            lastNonHex = character > 'f' ? length : lastNonHex;
            run[length++] = (byte) character;
            int window = length - WINDOW;
            if (window < 0 || lastDigit < window) {
                lowest = -1;
                continue;
            }
            if (lowest < window) {
                lowest = lowestIn(window);
                lowestRank = rank(lowest);
            } else if (rank(length - RANKED_GRAM) < lowestRank) {
                lowest = length - RANKED_GRAM;
                lowestRank = rank(lowest);
            }
            int gram = window + (lowest - window) % (WINDOW - GRAM + 1);
            boolean hex = lastNonHex < window;
            if (gram == selected && hex == selectedHex) continue;
            selected = gram;
            selectedHex = hex;
            consumer.accept((int) XXH3.hashBytesToLong(run, gram, GRAM), hex);
        }
    }

    private int lowestIn(int window) {
        long lowest = Long.MAX_VALUE;
        for (int at = window; at <= window + WINDOW - RANKED_GRAM; at++)
            lowest = Math.min(lowest, ((long) rank(at) << Integer.SIZE) + at);
        return (int) lowest;
    }

    private int rank(int at) {
        return ((run[at] << 16) + (run[at + 1] << 8) + run[at + 2]) * MULTIPLIER;
    }
}
