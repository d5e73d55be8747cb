package io.lynse.streams.codec;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;

import java.util.BitSet;
import java.util.HexFormat;
import java.util.function.LongPredicate;

/**
 * The keys of a word filter. A word is a run of ASCII letters and digits. A search matches any part
 * of a word, so the keys are n-grams, in lower case:
 *
 * <ul>
 *   <li>Any 4 adjacent characters of a word, unless all of them are hexadecimal digits.
 *   <li>Each block of 6 digits in a run of hexadecimal digits, counted from the start of the run.
 *       Identifiers rarely repeat, so a key at every offset would be larger than the text.
 * </ul>
 *
 * <p>With an n-gram as a big-endian number, its key is {@code gram * MULTIPLIER >>> 43}. A Bloom
 * filter holds the XXH3 hash of each key as a 64-bit number. Filters are stored, so these rules
 * must not change. Not thread-safe.
 */
public final class WordKeys {
    private static final int GRAM = 4;
    private static final int BLOCK = 6;
    private static final int KEY_BITS = 21;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;
    private static final Hasher64 XXH3 = Hashing.xxh3_64();

    // Flags of a character.
    private static final int WORD = 1;
    private static final int HEX = 2;
    private static final byte[] KINDS = kinds();

    private final long[] keys = new long[(1 << KEY_BITS) / Long.SIZE];
    private int hexRunMax;

    private static byte[] kinds() {
        var kinds = new byte[256];
        for (int c = 0; c < 128; c++)
            if (Character.isLetterOrDigit(c))
                kinds[c] = (byte) (HexFormat.isHexDigit(c) ? WORD | HEX : WORD);
        return kinds;
    }

    public static boolean isInWord(byte character) {
        return KINDS[character & 0xFF] != 0;
    }

    private static boolean isHex(byte character) {
        return KINDS[character & 0xFF] >= HEX;
    }

    /** Adds the keys of a text. Branches on the kind of a character would often be mispredicted. */
    public void add(byte[] bytes, int from, int to) {
        long recent = 0;
        int wordRun = 0;
        int hexRun = 0;
        int longest = hexRunMax;
        for (int i = from; i < to; i++) {
            int kind = KINDS[bytes[i] & 0xFF];
            recent = shiftIn(recent, bytes[i]);
            wordRun = (wordRun + 1) & -(kind & WORD);
            hexRun = (hexRun + 1) & -(kind >> 1);
            longest = Math.max(longest, hexRun);
            // 1 if wordRun >= GRAM and hexRun < GRAM, otherwise 0
            int endsGram = ((GRAM - 1 - wordRun) & (hexRun - GRAM)) >>> (Integer.SIZE - 1);
            set(key(recent & -endsGram, GRAM), endsGram);
            if (hexRun >= BLOCK && hexRun % BLOCK == 0) set(key(recent, BLOCK), 1);
        }
        hexRunMax = longest;
    }

    private void set(int key, long bit) {
        keys[key >>> 6] |= bit << key;
    }

    /** Digits already have the bit that makes a letter lower-case. */
    private static long shiftIn(long recent, byte character) {
        return (recent << Byte.SIZE) | (character & 0xFF) | 0x20;
    }

    private static int key(long recent, int length) {
        long gram = recent & ((1L << (length * Byte.SIZE)) - 1);
        return (int) ((gram * MULTIPLIER) >>> (Long.SIZE - KEY_BITS));
    }

    /** Returns the length of the longest run of hexadecimal digits. */
    public int hexRunMax() {
        return hexRunMax;
    }

    /** Returns the hash of each distinct key. */
    public long[] hashes() {
        return BitSet.valueOf(keys).stream().mapToLong(XXH3::hashLongToLong).toArray();
    }

    /**
     * Returns false only if the filtered texts lack the word from {@code from} to before {@code
     * to}. Unless the word starts the searched text, it must also start a word of a filtered text.
     *
     * @param filter returns false only if a hash is not among the {@link #hashes}
     */
    public static boolean mayContain(
            byte[] text, int from, int to, int hexRunMax, LongPredicate filter) {
        int runStart = from;
        for (int end = from + 1; end <= to; end++) {
            if (!isHex(text[end - 1])) runStart = end;
            else if ((end == to || !isHex(text[end]))
                    && !mayHaveRun(text, runStart, end, hexRunMax, filter)) return false;
            if (end - from >= GRAM
                    && end - runStart < GRAM
                    && !filter.test(hash(text, end - GRAM, GRAM))) return false;
        }
        return true;
    }

    /** If a run starts the searched text, other digits can precede it in the filtered text. */
    private static boolean mayHaveRun(
            byte[] text, int from, int to, int hexRunMax, LongPredicate filter) {
        int precedingMax = Math.min(from == 0 ? BLOCK - 1 : 0, hexRunMax - (to - from));
        for (int preceding = 0; preceding <= precedingMax; preceding++) {
            int block = from + (BLOCK - preceding) % BLOCK;
            while (block + BLOCK <= to && filter.test(hash(text, block, BLOCK))) block += BLOCK;
            if (block + BLOCK > to) return true;
        }
        return false;
    }

    private static long hash(byte[] text, int from, int length) {
        long gram = 0;
        for (int i = from; i < from + length; i++) gram = shiftIn(gram, text[i]);
        return XXH3.hashLongToLong(key(gram, length));
    }

    /** Returns the end of the word at an offset, or the offset if no word is there. */
    public static int wordEnd(byte[] text, int from) {
        int end = from;
        while (end < text.length && isInWord(text[end])) end++;
        return end;
    }
}
