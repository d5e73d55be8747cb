package io.lynse.streams.codec;

/**
 * A Bloom filter that is divided into pages, so that a lookup reads only one page from the file.
 * With 12 bits per value, about 0.5% of the lookups of absent values are false positives.
 *
 * <p>The page of a 64-bit hash is {@code (hash >>> 32) * pageCount >>> 32}. For i from 1 to 8, the
 * value sets bit {@code hash * MULTIPLIER^i >>> 54} of the page, where the product wraps around and
 * bit 0 is the lowest bit of the first byte.
 */
public final class BloomPages {
    public static final int PAGE_BYTES = 128;
    private static final int BITS_PER_VALUE = 12;
    private static final int PROBES = 8;
    private static final int PROBE_SHIFT = 54;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private BloomPages() {}

    /** Returns the pages of a filter that holds the hashes. */
    public static byte[] build(long[] hashes) {
        int pageCount = pageCount(hashes.length);
        var pages = new byte[pageCount * PAGE_BYTES];
        for (long hash : hashes) {
            int start = pageOf(hash, pageCount) * PAGE_BYTES;
            long state = hash;
            for (int probe = 0; probe < PROBES; probe++) {
                state *= MULTIPLIER;
                int bit = (int) (state >>> PROBE_SHIFT);
                pages[start + (bit >>> 3)] |= (byte) (1 << (bit & 7));
            }
        }
        return pages;
    }

    public static int pageCount(int values) {
        return Math.ceilDiv(values * BITS_PER_VALUE, PAGE_BYTES * Byte.SIZE);
    }

    public static int pageOf(long hash, int pageCount) {
        return (int) (((hash >>> 32) * pageCount) >>> 32);
    }

    /** Probes the page that begins at {@code start}. */
    public static boolean mayContain(byte[] bytes, int start, long hash) {
        long state = hash;
        for (int probe = 0; probe < PROBES; probe++) {
            state *= MULTIPLIER;
            int bit = (int) (state >>> PROBE_SHIFT);
            if ((bytes[start + (bit >>> 3)] & (1 << (bit & 7))) == 0) return false;
        }
        return true;
    }
}
