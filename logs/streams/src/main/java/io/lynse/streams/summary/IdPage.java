package io.lynse.streams.summary;

import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.PackedLongs;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * One page of the id index, which maps {@link IdKeys} to chunks. The chunks of a block are numbered
 * from 0, in the order of its segments. The pages divide the signed 32-bit keys into equal ranges.
 *
 * <pre>
 * page    = chunkCount omitted(hexadecimal) omitted(other) entryCount [ packed(entries) ]
 * omitted = length bitmap          the chunks whose keys of this kind are not in the page
 * entry   = key * chunkCount + chunk                                in ascending order
 * </pre>
 */
final class IdPage {
    private IdPage() {}

    static int pageOf(int key, int pages) {
        return (int) ((((long) key - Integer.MIN_VALUE) * pages) >>> Integer.SIZE);
    }

    static long entry(int key, int chunk, int chunks) {
        return (long) key * chunks + chunk;
    }

    /** Sorts the first {@code count} entries, and returns the page. */
    static ByteSink encode(
            int chunks, BitSet omittedHex, BitSet omittedOther, long[] entries, int count) {
        var out = new ByteSink();
        out.writeVarint(chunks);
        for (BitSet omitted : List.of(omittedHex, omittedOther)) {
            byte[] bitmap = omitted.toByteArray();
            out.writeVarint(bitmap.length);
            out.write(bitmap, 0, bitmap.length);
        }
        out.writeVarint(count);
        Arrays.sort(entries, 0, count);
        if (count > 0) PackedLongs.write(entries, 0, count, out);
        return out;
    }

    /** Returns at least the chunks that have the key. */
    static BitSet candidates(ByteCursor page, int key, boolean hexadecimal) {
        int chunks = page.readVarint();
        BitSet omittedHex = readBitmap(page);
        BitSet omittedOther = readBitmap(page);
        BitSet candidates = hexadecimal ? omittedHex : omittedOther;
        int count = page.readVarint();
        if (count == 0) return candidates;
        long first = entry(key, 0, chunks);
        for (long entry : PackedLongs.readLongs(page, count))
            if (entry >= first && entry < first + chunks) candidates.set((int) (entry - first));
        return candidates;
    }

    private static BitSet readBitmap(ByteCursor in) {
        int length = in.readVarint();
        return BitSet.valueOf(ByteBuffer.wrap(in.array(), in.skip(length), length));
    }
}
