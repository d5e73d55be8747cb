package io.lynse.engine.memtable;

import io.lynse.engine.row.RowDocument;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.LuceneSegment;
import io.lynse.engine.segment.SegmentSet;

import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * A Bloom filter over the ids in Lucene. For most new ids, it replaces a term lookup in every
 * segment with one memory access. It has no false negatives.
 *
 * <p>This is a blocked Bloom filter (Putze, Sanders and Singler, "Cache-, Hash- and Space-Efficient
 * Bloom Filters", 2007). Each id sets eight bits, two in each word of one 32-byte block. With at
 * least 12 bits per id, the false positive rate is about 1%. The filter is stored off-heap and
 * grows by being rebuilt from the segments. It never exceeds {@link #BYTES_MAX}, so the false
 * positive rate rises beyond that size. Removed ids stay in the filter until it is rebuilt.
 *
 * <p>Only one thread may add ids. Other threads may query concurrently, and can get either result
 * for an id that is being added.
 */
public final class IdBloomFilter {

    static final long BYTES_MAX = 64 << 20;

    private static final ValueLayout.OfLong WORD = ValueLayout.JAVA_LONG;
    private static final int BLOCK_BYTES = 4 * Long.BYTES;
    private static final int BITS_PER_ID = 12;
    private static final int MIN_CAPACITY = 1_024;

    private final MemorySegment bits;
    private final long blocks;
    private final long bytesMax;
    private long ids;

    IdBloomFilter(long expectedIds, long bytesMax) {
        this.bytesMax = bytesMax;
        blocks =
                Math.max(
                        1, Math.min(expectedIds * BITS_PER_ID / Byte.SIZE, bytesMax) / BLOCK_BYTES);
        bits = ChunkPool.allocate(blocks * BLOCK_BYTES);
    }

    /** Returns the filter for an empty collection. */
    public static IdBloomFilter empty() {
        return new IdBloomFilter(MIN_CAPACITY, BYTES_MAX);
    }

    /**
     * Builds a filter from all ids in the segments, sized for twice as many. Reads every id term.
     */
    public static IdBloomFilter of(SegmentSet segments) throws IOException {
        long rows = segments.segments().stream().mapToLong(LuceneSegment::size).sum();
        var filter = new IdBloomFilter(Math.max(MIN_CAPACITY, 2 * rows), BYTES_MAX);
        for (LuceneSegment segment : segments.segments()) {
            Terms terms = segment.reader().terms(RowDocument.ID);
            if (terms == null) continue;
            TermsEnum iterator = terms.iterator();
            for (BytesRef key = iterator.next(); key != null; key = iterator.next()) {
                filter.add(key);
            }
        }
        return filter;
    }

    /**
     * Returns the filter for the segments after a flush or merge: either this filter with the new
     * ids added, or a larger one.
     *
     * @param flushed the flushed rows, or null after a merge
     */
    public IdBloomFilter update(SegmentSet next, @Nullable MemtableState flushed)
            throws IOException {
        for (int slot = 0; flushed != null && slot < flushed.slots(); slot++) {
            if (!flushed.existsBelow(slot)) add(flushed.key(slot));
        }
        boolean full = ids * BITS_PER_ID > blocks * BLOCK_BYTES * Byte.SIZE;
        return full && bits.byteSize() + BLOCK_BYTES <= bytesMax ? of(next) : this;
    }

    void add(BytesRef key) {
        long hash = hash(key);
        long blockOffset = block(hash);
        long bitSelectors = mix(hash);
        for (int word = 0; word < BLOCK_BYTES; word += Long.BYTES, bitSelectors >>>= 12) {
            bits.set(
                    WORD,
                    blockOffset + word,
                    bits.get(WORD, blockOffset + word) | mask(bitSelectors));
        }
        ids++;
    }

    /**
     * Returns false if the id is definitely not in Lucene.
     *
     * @param key the encoded row id
     */
    public boolean mightContain(BytesRef key) {
        long hash = hash(key);
        long blockOffset = block(hash);
        long bitSelectors = mix(hash);
        for (int word = 0; word < BLOCK_BYTES; word += Long.BYTES, bitSelectors >>>= 12) {
            long mask = mask(bitSelectors);
            if ((bits.get(WORD, blockOffset + word) & mask) != mask) return false;
        }
        return true;
    }

    long bytes() {
        return bits.byteSize();
    }

    private long block(long hash) {
        return ((hash >>> 32) * blocks >>> 32) * BLOCK_BYTES;
    }

    private static long mask(long twelveBits) {
        return 1L << twelveBits | 1L << (twelveBits >>> 6); // Shift distances are taken modulo 64.
    }

    private static long hash(BytesRef key) {
        return RowKey.isInt(key)
                ? mix(RowKey.intId(key))
                : StringHelper.murmurhash3_x64_128(key.bytes, key.offset, key.length, 0)[0];
    }

    /** The MurmurHash3 finalizer. */
    private static long mix(long value) {
        long mixed = (value ^ value >>> 33) * 0xFF51_AFD7_ED55_8CCDL;
        mixed = (mixed ^ mixed >>> 33) * 0xC4CE_B9FE_1A85_EC53L;
        return mixed ^ mixed >>> 33;
    }
}
