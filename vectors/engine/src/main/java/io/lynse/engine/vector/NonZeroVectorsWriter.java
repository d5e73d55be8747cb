package io.lynse.engine.vector;

import static io.lynse.engine.vector.NonZeroVectorsFormat.EXTENSION;
import static io.lynse.engine.vector.NonZeroVectorsFormat.NAME;
import static io.lynse.engine.vector.NonZeroVectorsFormat.VERSION;

import io.lynse.model.row.ElementType;

import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.codecs.KnnFieldVectorsWriter;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.index.DocsWithFieldSet;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.Sorter;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.Arrays;

/**
 * Writes a {@link NonZeroVectorsFormat}. A segment must have one vector field and no index sort.
 */
final class NonZeroVectorsWriter extends KnnVectorsWriter {
    private final IndexOutput out;
    private final ElementType elements;
    private final DocsWithFieldSet stored = new DocsWithFieldSet();

    NonZeroVectorsWriter(SegmentWriteState state, ElementType elements) throws IOException {
        this.elements = elements;
        String name =
                IndexFileNames.segmentFileName(
                        state.segmentInfo.name, state.segmentSuffix, EXTENSION);
        out = state.directory.createOutput(name, state.context);
        try {
            CodecUtil.writeIndexHeader(
                    out, NAME, VERSION, state.segmentInfo.getId(), state.segmentSuffix);
        } catch (IOException | RuntimeException failure) {
            IOUtils.closeWhileHandlingException(out);
            throw failure;
        }
    }

    @Override
    public KnnFieldVectorsWriter<float[]> addField(FieldInfo field) {
        var zeros = new float[field.getVectorDimension()];
        var row = new byte[zeros.length * Float.BYTES];
        FloatBuffer components =
                ByteBuffer.wrap(row).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
        return new KnnFieldVectorsWriter<>() {
            @Override
            public void addValue(int document, float[] vector) throws IOException {
                // This comparison distinguishes -0 from 0, as the hash of a row does.
                if (Arrays.equals(vector, zeros)) return;
                stored.add(document);
                components.put(0, vector);
                out.writeBytes(row, row.length);
            }

            @Override
            public float[] copyValue(float[] vector) {
                return vector.clone();
            }

            @Override
            public long ramBytesUsed() {
                return stored.ramBytesUsed();
            }
        };
    }

    @Override
    public void flush(int maxDoc, Sorter.@Nullable DocMap sorted) {
        if (sorted != null) throw new IllegalStateException("a segment must have no index sort");
    }

    @Override
    public void finish() throws IOException {
        DocIdSetIterator documents = stored.iterator();
        for (int i = 0; i < stored.cardinality(); i++) out.writeInt(documents.nextDoc());
        out.writeInt(stored.cardinality());
        out.writeByte((byte) (elements == ElementType.FLOAT16 ? 1 : 0));
        CodecUtil.writeFooter(out);
    }

    @Override
    public long ramBytesUsed() {
        return stored.ramBytesUsed();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
