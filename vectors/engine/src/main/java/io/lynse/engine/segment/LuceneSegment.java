package io.lynse.engine.segment;

import io.lynse.engine.row.RowDocument;
import io.lynse.engine.vector.MappedVectors;
import io.lynse.model.row.ElementType;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.atomic.LongAdder;

/**
 * One segment of a Lucene reader, without any memtable changes applied. Every document has a
 * vector, which is zeros for a row without one, so document ids and vector ordinals are equal.
 * Thread-safe.
 */
public final class LuceneSegment {

    private final LeafReader reader;
    private final @Nullable Bits stored;
    private final @Nullable FixedBitSet tombstones;
    private final int tombstoneCount;
    private final @Nullable FixedBitSet withMainVector;
    private final MappedVectors vectors;
    private final SegmentNorms norms;
    private final LongAdder reads;

    // Computed on first use. Concurrent readers may both compute it, which is harmless.
    private volatile @Nullable FixedBitSet live;

    private LuceneSegment(
            LeafReader reader,
            @Nullable Bits stored,
            @Nullable FixedBitSet tombstones,
            @Nullable FixedBitSet withMainVector,
            MappedVectors vectors,
            SegmentNorms norms,
            LongAdder reads) {
        this.reader = reader;
        this.stored = stored;
        this.tombstones = tombstones;
        tombstoneCount = tombstones == null ? 0 : tombstones.cardinality();
        this.withMainVector = withMainVector;
        this.vectors = vectors;
        this.norms = norms;
        this.reads = reads;
    }

    /**
     * @param norms the norms from an earlier reader of the same segment, or null if there is none
     */
    static LuceneSegment of(
            LeafReader reader,
            int dimension,
            ElementType elements,
            @Nullable SegmentNorms norms,
            LongAdder reads)
            throws IOException {
        FloatVectorValues values = reader.getFloatVectorValues(RowDocument.VECTOR);
        if (values == null || values.size() != reader.maxDoc() || values.dimension() != dimension) {
            throw new CorruptIndexException(
                    "not every row has a vector of dimension " + dimension, reader.toString());
        }
        var mapped = MappedVectors.of(values);
        if (mapped.elements() != elements) {
            throw new CorruptIndexException(
                    "the segment stores "
                            + mapped.elements().text()
                            + " vectors, but the collection uses "
                            + elements.text(),
                    reader.toString());
        }
        return new LuceneSegment(
                reader,
                reader.getLiveDocs(),
                tombstones(reader),
                withMainVector(reader),
                mapped,
                norms == null ? new SegmentNorms() : norms,
                reads);
    }

    public LeafReader reader() {
        return reader;
    }

    /** Returns the number of documents, including deleted ones. */
    public int size() {
        return reader.maxDoc();
    }

    /** Returns whether the document is not deleted in Lucene. It may still have a tombstone. */
    public boolean isStored(int doc) {
        return stored == null || stored.get(doc);
    }

    public boolean isTombstoned(int doc) {
        return tombstones != null && tombstones.get(doc);
    }

    /** Returns the number of stored rows that have a tombstone. */
    public int tombstoneCount() {
        return tombstoneCount;
    }

    /** Returns false if no document has attachments. */
    public boolean mayHoldAttachments() {
        return reader.getFieldInfos().fieldInfo(RowDocument.ATTACHMENTS) != null;
    }

    /** Returns a new row reader, for use by one thread. */
    public PartRows rows() {
        return new SegmentRows(reader, reads);
    }

    public void countReads(int rows) {
        reads.add(rows);
    }

    /** Returns the stored rows without a tombstone. Do not modify the result. */
    public FixedBitSet liveRows() {
        FixedBitSet rows = live;
        if (rows != null) return rows;
        rows = new FixedBitSet(size());
        rows.set(0, size());
        if (stored != null) stored.applyMask(rows, 0);
        if (tombstones != null) rows.andNot(tombstones);
        live = rows;
        return rows;
    }

    public RowState state(int doc) {
        if (!isStored(doc)) return RowState.OBSOLETE;
        return isTombstoned(doc) ? RowState.TOMBSTONED : RowState.LIVE;
    }

    /** See {@code ViewPart.rowsWithMainVector}. */
    public @Nullable FixedBitSet rowsWithMainVector() {
        return withMainVector;
    }

    public MappedVectors vectors() {
        return vectors;
    }

    static FloatVectorValues vectorValues(LeafReader reader) throws IOException {
        FloatVectorValues values = reader.getFloatVectorValues(RowDocument.VECTOR);
        if (values == null) {
            throw new CorruptIndexException("the segment has no vector field", reader.toString());
        }
        return values;
    }

    public SegmentNorms norms() {
        return norms;
    }

    private static @Nullable FixedBitSet withMainVector(LeafReader reader) throws IOException {
        NumericDocValues lacking = reader.getNumericDocValues(RowDocument.NO_VECTOR);
        // A merge keeps the field even if no document has it any more.
        if (lacking == null || lacking.nextDoc() == DocIdSetIterator.NO_MORE_DOCS) return null;
        var rows = new FixedBitSet(reader.maxDoc());
        rows.set(0, reader.maxDoc());
        for (int doc = lacking.docID();
                doc != DocIdSetIterator.NO_MORE_DOCS;
                doc = lacking.nextDoc()) {
            rows.clear(doc);
        }
        return rows;
    }

    private static @Nullable FixedBitSet tombstones(LeafReader reader) throws IOException {
        NumericDocValues tombstoneValues = reader.getNumericDocValues(RowDocument.DELETED);
        if (tombstoneValues == null) return null;
        Bits stored = reader.getLiveDocs();
        var tombstones = new FixedBitSet(reader.maxDoc());
        for (int doc = tombstoneValues.nextDoc();
                doc != DocIdSetIterator.NO_MORE_DOCS;
                doc = tombstoneValues.nextDoc()) {
            if (tombstoneValues.longValue() == 1 && (stored == null || stored.get(doc))) {
                tombstones.set(doc);
            }
        }
        return tombstones;
    }
}
