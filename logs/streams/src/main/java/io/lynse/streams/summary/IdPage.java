package io.lynse.streams.summary;

import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.PackedLongs;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.TreeMap;

/**
 * One page of the id index, which maps {@link IdKeys} to chunks. The chunks of a block are numbered
 * from 0, in the order of its segments. The pages divide the signed 32-bit keys into equal ranges.
 *
 * <pre>
 * page    = chunkCount omitted(hexadecimal) omitted(other) commonCount { common }
 *           entryCount [ packed(entries) ]
 * omitted = length bitmap          the chunks whose keys of this kind are not in the page
 * common  = key:u32 length bitmap  the chunks of a key that has no entries
 * entry   = key * chunkCount + chunk                                in ascending order
 * </pre>
 *
 * Every page is padded to the longest one. A key in many chunks, such as a container id, therefore
 * gets a bitmap instead of an entry per chunk.
 */
final class IdPage {
    private static final int ENTRY_BYTES_MEAN = 3;

    private IdPage() {}

    static int pageOf(int key, int pages) {
        return (int) ((((long) key - Integer.MIN_VALUE) * pages) >>> Integer.SIZE);
    }

    static long entry(int key, int chunk, int chunks) {
        return (long) key * chunks + chunk;
    }

    /** Returns the page of the first {@code count} entries, and overwrites them. */
    static ByteSink encode(
            int chunks, BitSet omittedHex, BitSet omittedOther, long[] entries, int count) {
        Arrays.sort(entries, 0, count);
        int bitmapBytes = Integer.BYTES + 1 + Math.ceilDiv(chunks, Byte.SIZE);
        var common = new TreeMap<Integer, BitSet>();
        int kept = 0;
        for (int from = 0, to = 0; from < count; from = to) {
            int key = (int) Math.floorDiv(entries[from], chunks);
            long first = entry(key, 0, chunks);
            while (to < count && entries[to] < first + chunks) to++;
            if ((to - from) * ENTRY_BYTES_MEAN > bitmapBytes) {
                var bitmap = new BitSet(chunks);
                for (int i = from; i < to; i++) bitmap.set((int) (entries[i] - first));
                common.put(key, bitmap);
            } else {
                for (int i = from; i < to; i++) entries[kept++] = entries[i];
            }
        }

        var out = new ByteSink();
        out.writeVarint(chunks);
        writeBitmap(omittedHex, out);
        writeBitmap(omittedOther, out);
        out.writeVarint(common.size());
        common.forEach((key, bitmap) -> {
            out.writeInt(key);
            writeBitmap(bitmap, out);
        });
        out.writeVarint(kept);
        if (kept > 0) PackedLongs.write(entries, 0, kept, out);
        return out;
    }

    private static void writeBitmap(BitSet chunks, ByteSink out) {
        byte[] bitmap = chunks.toByteArray();
        out.writeVarint(bitmap.length);
        out.write(bitmap, 0, bitmap.length);
    }

    /** Returns at least the chunks that have the key. */
    static BitSet candidates(ByteCursor page, int key, boolean hexadecimal) {
        int chunks = page.readVarint();
        BitSet omittedHex = readBitmap(page);
        BitSet omittedOther = readBitmap(page);
        BitSet candidates = hexadecimal ? omittedHex : omittedOther;
        for (int common = page.readVarint(); common > 0; common--) {
            if (page.readInt() == key) candidates.or(readBitmap(page));
            else page.skip(page.readVarint());
        }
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
