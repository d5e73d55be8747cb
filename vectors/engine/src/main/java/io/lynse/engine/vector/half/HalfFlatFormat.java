package io.lynse.engine.vector.half;

import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.hnsw.FlatVectorsReader;
import org.apache.lucene.codecs.hnsw.FlatVectorsScorer;
import org.apache.lucene.codecs.hnsw.FlatVectorsWriter;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.index.DocValuesSkipIndexType;
import org.apache.lucene.index.DocValuesType;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.VectorEncoding;

import java.io.IOException;
import java.util.HashMap;

/**
 * A flat vector format that stores float32 fields as float16, in two bytes per component. Values
 * that float16 can represent are preserved exactly, and others are rounded.
 *
 * <p>The files use Lucene's flat format, including its headers, versions and checksums. A row of n
 * float16 values is stored as a byte vector of length 2n, little-endian. Merges therefore copy
 * bytes and never round twice. A reader that does not know this format rejects the field, because
 * it does not match its field info.
 */
public final class HalfFlatFormat extends FlatVectorsFormat {

    private static final String NAME = "LynseHalfFlat";

    private final FlatVectorsScorer scorer;
    private final FlatVectorsFormat byteFormat;

    /**
     * @param scorer a float32 scorer, which receives {@link HalfVectorValues}
     */
    public HalfFlatFormat(FlatVectorsScorer scorer) {
        super(NAME);
        this.scorer = scorer;
        byteFormat = new Lucene99FlatVectorsFormat(scorer);
    }

    @Override
    public FlatVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
        return new HalfFlatWriter(byteFormat.fieldsWriter(state), scorer);
    }

    @Override
    public FlatVectorsReader fieldsReader(SegmentReadState state) throws IOException {
        return HalfFlatReader.open(byteFormat, state, scorer);
    }

    /** Returns the field info of the byte vector field that Lucene's flat format stores. */
    static FieldInfo asBytes(FieldInfo field) {
        return new FieldInfo(
                field.name,
                field.number,
                false,
                false,
                false,
                IndexOptions.NONE,
                DocValuesType.NONE,
                DocValuesSkipIndexType.NONE,
                -1,
                new HashMap<>(),
                0,
                0,
                0,
                Short.BYTES * field.getVectorDimension(),
                VectorEncoding.BYTE,
                field.getVectorSimilarityFunction(),
                false,
                false);
    }
}
