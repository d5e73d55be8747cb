package io.lynse.engine.vector.half;

import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.hnsw.FlatVectorsReader;
import org.apache.lucene.codecs.hnsw.FlatVectorsScorer;
import org.apache.lucene.index.ByteVectorValues;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FieldInfos;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.util.hnsw.RandomVectorScorer;

import java.io.IOException;
import java.util.Map;
import java.util.stream.StreamSupport;

/** Reads stored byte vectors as float16 vectors. See {@link HalfFlatFormat}. */
final class HalfFlatReader extends FlatVectorsReader {

    private final FlatVectorsReader byteReader;
    private final FlatVectorsScorer scorer;
    private final FieldInfos fields;

    private HalfFlatReader(
            FlatVectorsReader byteReader, FlatVectorsScorer scorer, FieldInfos fields) {
        this.byteReader = byteReader;
        this.scorer = scorer;
        this.fields = fields;
    }

    static HalfFlatReader open(
            FlatVectorsFormat format, SegmentReadState state, FlatVectorsScorer scorer)
            throws IOException {
        FieldInfo[] fields =
                StreamSupport.stream(state.fieldInfos.spliterator(), false)
                        .filter(FieldInfo::hasVectorValues)
                        .map(HalfFlatFormat::asBytes)
                        .toArray(FieldInfo[]::new);
        var asBytes =
                new SegmentReadState(
                        state.directory,
                        state.segmentInfo,
                        new FieldInfos(fields),
                        state.context,
                        state.segmentSuffix);
        return new HalfFlatReader(format.fieldsReader(asBytes), scorer, state.fieldInfos);
    }

    @Override
    public FlatVectorsScorer getFlatVectorScorer(String field) {
        return scorer;
    }

    @Override
    public RandomVectorScorer getRandomVectorScorer(String field, float[] target)
            throws IOException {
        return scorer.getRandomVectorScorer(
                fields.fieldInfo(field).getVectorSimilarityFunction(),
                getFloatVectorValues(field),
                target);
    }

    @Override
    public RandomVectorScorer getRandomVectorScorer(String field, byte[] target) {
        throw new UnsupportedOperationException("byte vector queries are not supported");
    }

    @Override
    public FloatVectorValues getFloatVectorValues(String field) throws IOException {
        return new HalfVectorValues(byteReader.getByteVectorValues(field));
    }

    /** Returns the raw stored rows, for merges. */
    @Override
    public ByteVectorValues getByteVectorValues(String field) throws IOException {
        return byteReader.getByteVectorValues(field);
    }

    @Override
    public FlatVectorsReader getMergeInstance() throws IOException {
        return new HalfFlatReader(byteReader.getMergeInstance(), scorer, fields);
    }

    @Override
    public void finishMerge() throws IOException {
        byteReader.finishMerge();
    }

    @Override
    public int getVectorCount(FieldInfo field) throws IOException {
        return byteReader.getVectorCount(field);
    }

    @Override
    public Map<String, Long> getOffHeapByteSize(FieldInfo field) {
        return byteReader.getOffHeapByteSize(field);
    }

    @Override
    public void checkIntegrity() throws IOException {
        byteReader.checkIntegrity();
    }

    @Override
    public long ramBytesUsed() {
        return byteReader.ramBytesUsed();
    }

    @Override
    public void close() throws IOException {
        byteReader.close();
    }
}
