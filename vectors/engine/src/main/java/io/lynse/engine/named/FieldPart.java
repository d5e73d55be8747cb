package io.lynse.engine.named;

import io.lynse.engine.index.StoredElements;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.VectorPart;
import io.lynse.engine.memtable.VectorRows;
import io.lynse.engine.memtable.ViewPart;
import io.lynse.model.ElementType;

import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/**
 * The vectors of a named field in one segment of a view. Row numbers are the ordinals of the {@link
 * FieldDirectory}.
 *
 * @param packed the packed copy, or null to read each vector from the row's attachments
 */
record FieldPart(
        SegmentView segment,
        AttachedVectors field,
        FieldDirectory directory,
        @Nullable PackedVectors packed)
        implements VectorPart {

    @Override
    public int size() {
        return directory.size();
    }

    @Override
    public boolean isLive(int ordinal) {
        return segment.isLive(directory.doc(ordinal));
    }

    @Override
    public ElementType elements() {
        return field.elements();
    }

    @Override
    public @Nullable List<ViewPart.VectorBlock> vectorBlocks() {
        return packed == null
                ? null
                : List.of(new ViewPart.VectorBlock(packed.memory(), 0, size()));
    }

    @Override
    public VectorRows rows() {
        PartRows rows = segment.rows();
        var vector = new float[field.dimension()];
        return new VectorRows() {
            @Override
            public BytesRef key(int ordinal) throws IOException {
                return rows.key(directory.doc(ordinal));
            }

            @Override
            public float[] vector(int ordinal) throws IOException {
                if (packed == null) {
                    field.get(rows, directory.doc(ordinal)).copyRow(0, vector);
                } else {
                    long offset = (long) ordinal * field.rowBytes();
                    StoredElements.read(elements(), packed.memory(), offset, vector, vector.length);
                }
                return vector;
            }
        };
    }

    @Override
    public void countReads(int rows) {
        segment.countReads(rows);
    }

    @Override
    public float[] norms() {
        return directory.norms();
    }

    @Override
    public float largestNorm() {
        return directory.largestNorm();
    }

    /** Converts a set of documents to the set of their ordinals. */
    FixedBitSet ordinalsOf(FixedBitSet docs) {
        if (size() == segment.size()) return docs;
        var ordinals = new FixedBitSet(size());
        for (int ordinal = 0; ordinal < size(); ordinal++) {
            if (docs.get(directory.doc(ordinal))) ordinals.set(ordinal);
        }
        return ordinals;
    }
}
