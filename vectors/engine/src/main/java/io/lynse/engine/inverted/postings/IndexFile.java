package io.lynse.engine.inverted.postings;

import io.lynse.engine.derived.container.BlockVerifier;
import io.lynse.engine.derived.container.IndexSection;

import org.apache.lucene.store.ByteArrayDataInput;
import org.apache.lucene.store.DataInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Objects;

/**
 * An inverted index in a section of a mapped file. All numbers are little-endian.
 *
 * <pre>
 * postings  for each: the row (int), and the value (float) if the stride is 2
 * terms     the bytes of all terms, in order
 * table     an entry of zeros, and for each term: the end of its bytes (long), the end of its
 *           postings (long), and its {@link #valueBound} (float)
 * trailer   postings (long), bytes of the terms (long), terms (int), rows (int), stride (int),
 *           and version (int)
 * </pre>
 */
public final class IndexFile extends InvertedIndex {

    /** Covers this layout, and the terms that each {@link PostingsKey} produces. */
    public static final int VERSION = 2;

    static final int TABLE_ENTRY_BYTES = 2 * Long.BYTES + Float.BYTES;

    record Trailer(long postings, long termBytes, int terms, int rows, int stride) {

        static final int BYTES = 2 * Long.BYTES + 4 * Integer.BYTES;

        static Trailer read(DataInput in) throws IOException {
            var trailer =
                    new Trailer(
                            in.readLong(), in.readLong(), in.readInt(), in.readInt(), in.readInt());
            if (in.readInt() != VERSION) throw new IOException("the index is of another version");
            return trailer;
        }

        void write(IndexOutput out) throws IOException {
            out.writeLong(postings);
            out.writeLong(termBytes);
            out.writeInt(terms);
            out.writeInt(rows);
            out.writeInt(stride);
            out.writeInt(VERSION);
        }

        long termsOffset() {
            return postings * stride * Integer.BYTES;
        }

        long tableEnd() {
            return termsOffset() + termBytes + (terms + 1L) * TABLE_ENTRY_BYTES;
        }
    }

    private final IndexSection section;
    private final Trailer trailer;
    private final long termsOffset;
    private final long tableOffset;

    // Both are null unless this is a result of verified().
    private final @Nullable IndexFile shared;
    private final @Nullable BlockVerifier verifier;

    private IndexFile(IndexSection section, Trailer trailer, @Nullable IndexFile shared) {
        super(0, trailer.rows, trailer.terms, trailer.stride);
        this.section = section;
        this.trailer = trailer;
        this.shared = shared;
        verifier = shared == null ? null : new BlockVerifier(section);
        termsOffset = trailer.termsOffset();
        tableOffset = termsOffset + trailer.termBytes;
    }

    /**
     * Opens a mapped section.
     *
     * @throws IOException if the index is of another version
     */
    public static IndexFile open(IndexSection section) throws IOException {
        var bytes = new byte[Trailer.BYTES];
        long offset = section.length() - bytes.length;
        new BlockVerifier(section).verify(offset, bytes.length);
        section.copy(offset, bytes, bytes.length);
        return new IndexFile(section, Trailer.read(new ByteArrayDataInput(bytes)), null);
    }

    @Override
    public InvertedIndex verified() {
        return new IndexFile(section, trailer, shared == null ? this : shared);
    }

    @Override
    LiveCounts liveCounts(FixedBitSet live) {
        return shared == null ? super.liveCounts(live) : shared.liveCounts(live);
    }

    /**
     * A binary search is right if the two terms around its result are, so only they are verified.
     */
    @Override
    public int search(BytesRef target, int prefixBytes, boolean skipEqual) {
        if (shared == null) return super.search(target, prefixBytes, skipEqual);
        int found;
        try {
            found = shared.search(target, prefixBytes, skipEqual);
        } catch (IndexOutOfBoundsException corruptTable) {
            return super.search(target, prefixBytes, skipEqual);
        }
        long from = readLong(tableEntry(Math.max(0, found - 1)));
        verify(tableEntry(found), Long.BYTES);
        long to = readLong(tableEntry(Math.min(termCount(), found + 1)));
        verify(termsOffset + from, (int) (to - from));
        return found;
    }

    @Override
    public int termAt(long position) {
        if (shared == null) return super.termAt(position);
        int term = shared.termAt(position);
        verify(tableEntry(term), 2 * TABLE_ENTRY_BYTES);
        return term;
    }

    @Override
    public long start(int term) {
        return readLong(tableEntry(term) + Long.BYTES);
    }

    @Override
    public BytesRef term(int term, BytesRefBuilder buffer) {
        long from = readLong(tableEntry(term));
        long to = readLong(tableEntry(term + 1));
        Objects.checkFromToIndex(from, to, termBytes());
        int length = (int) (to - from);
        buffer.growNoCopy(length);
        buffer.setLength(length);
        verify(termsOffset + from, length);
        section.copy(termsOffset + from, buffer.bytes(), length);
        return buffer.get();
    }

    @Override
    public float valueBound(int term) {
        return Float.intBitsToFloat(readInt(tableEntry(term + 1) + 2 * Long.BYTES));
    }

    private long tableEntry(int term) {
        return tableOffset + (long) term * TABLE_ENTRY_BYTES;
    }

    @Override
    long termBytes() {
        return tableOffset - termsOffset;
    }

    @Override
    int postingInt(long offset) {
        return readInt(offset * Integer.BYTES);
    }

    @Override
    void read(long position, int count, int[] into) {
        long offset = position * stride * Integer.BYTES;
        verify(offset, count * stride * Integer.BYTES);
        section.copy(offset, into, count * stride);
    }

    private int readInt(long offset) {
        verify(offset, Integer.BYTES);
        return section.getInt(offset);
    }

    private long readLong(long offset) {
        verify(offset, Long.BYTES);
        return section.getLong(offset);
    }

    private void verify(long offset, int length) {
        if (verifier != null) verifier.verify(offset, length);
    }

    public IndexSection section() {
        return section;
    }

    public long fileBytes() {
        return section.fileBytes();
    }

    @Override
    public long ramBytesUsed() {
        return 0;
    }
}
