package io.lynse.engine.vector;

import io.lynse.engine.row.RowDocument;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;

import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;

import java.io.IOException;

/**
 * The vector format of a collection whose main vector is removed. It stores only the vectors that
 * are not all zeros, which are those that still await their purge. It supports no search. Numbers
 * are little-endian.
 *
 * <pre>
 * size  content of the .vnz file
 *       Lucene's index header
 * n*d*4 the n stored vectors of dimension d, as float32
 * n*4   their document numbers, ascending
 * 4     n
 * 1     1 if the collection's element type is float16, otherwise 0
 * 16    Lucene's footer
 * </pre>
 */
public final class NonZeroVectorsFormat extends KnnVectorsFormat {
    /**
     * Must never change: it appears in file names, and Lucene looks it up when it opens a segment.
     */
    static final String NAME = "LynseNonZeroVectors";

    static final String EXTENSION = "vnz";
    static final int VERSION = 0;

    private final ElementType elements;

    /** Creates an instance for reading. Called by Lucene's service loader. */
    public NonZeroVectorsFormat() {
        this(ElementType.FLOAT32);
    }

    public NonZeroVectorsFormat(ElementType elements) {
        super(NAME);
        this.elements = elements;
    }

    public static boolean isUsedBy(LeafReader segment) {
        FieldInfo field = segment.getFieldInfos().fieldInfo(RowDocument.VECTOR);
        return NAME.equals(field.getAttribute(PerFieldKnnVectorsFormat.PER_FIELD_FORMAT_KEY));
    }

    @Override
    public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
        return new NonZeroVectorsWriter(state, elements);
    }

    @Override
    public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
        return new NonZeroVectorsReader(state);
    }

    @Override
    public int getMaxDimensions(String field) {
        return CollectionSpec.DIMENSION_MAX;
    }
}
