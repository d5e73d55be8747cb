package io.lynse.engine.vector;

import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.codecs.KnnFieldVectorsWriter;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.lucene95.OrdToDocDISIReaderConfiguration;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsFormat;
import org.apache.lucene.index.DocsWithFieldSet;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.Sorter;
import org.apache.lucene.index.VectorEncoding;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;

/**
 * Writes the float32 vectors of a flush to their file as they are added. Lucene's own writer keeps
 * a copy of every vector on the heap until the segment is complete.
 *
 * <p>The files are byte for byte those of {@link Lucene99FlatVectorsFormat}, whose reader opens
 * them. A segment must have one vector field and no index sort. Merges use Lucene's writer.
 */
public final class StreamingVectorsWriter extends KnnVectorsWriter {

    private static final int VERSION = 0;
    private static final int ALIGNMENT_BYTES = 64;
    private static final int MONOTONIC_BLOCK_SHIFT = 16;
    private static final int END_OF_FIELDS = -1;

    private final IndexOutput meta;
    private final IndexOutput data;
    private @Nullable StreamedField field;

    public StreamingVectorsWriter(SegmentWriteState state) throws IOException {
        meta = create(state, "vemf", "Lucene99FlatVectorsFormatMeta");
        try {
            data = create(state, "vec", "Lucene99FlatVectorsFormatData");
        } catch (IOException | RuntimeException failure) {
            IOUtils.closeWhileHandlingException(meta);
            throw failure;
        }
    }

    private static IndexOutput create(SegmentWriteState state, String extension, String codec)
            throws IOException {
        String name =
                IndexFileNames.segmentFileName(
                        state.segmentInfo.name, state.segmentSuffix, extension);
        IndexOutput out = state.directory.createOutput(name, state.context);
        try {
            CodecUtil.writeIndexHeader(
                    out, codec, VERSION, state.segmentInfo.getId(), state.segmentSuffix);
            return out;
        } catch (IOException | RuntimeException failure) {
            IOUtils.closeWhileHandlingException(out);
            throw failure;
        }
    }

    @Override
    public KnnFieldVectorsWriter<?> addField(FieldInfo info) throws IOException {
        if (field != null || info.getVectorEncoding() != VectorEncoding.FLOAT32) {
            throw new IllegalStateException(
                    "a segment must have exactly one float32 vector field: " + info.name);
        }
        field = new StreamedField(info, data.alignFilePointer(ALIGNMENT_BYTES));
        return field;
    }

    @Override
    public void flush(int maxDoc, Sorter.@Nullable DocMap sorted) throws IOException {
        if (sorted != null) throw new IllegalStateException("a segment must have no index sort");
        if (field == null) return;
        int count = field.documents.cardinality();
        meta.writeInt(field.info.number);
        meta.writeInt(ordinal(field.info.getVectorEncoding()));
        meta.writeInt(ordinal(field.info.getVectorSimilarityFunction()));
        meta.writeVLong(field.offset);
        meta.writeVLong(data.getFilePointer() - field.offset);
        meta.writeVInt(field.info.getVectorDimension());
        meta.writeInt(count);
        OrdToDocDISIReaderConfiguration.writeStoredMeta(
                MONOTONIC_BLOCK_SHIFT, meta, data, count, maxDoc, field.documents);
    }

    @SuppressWarnings("EnumOrdinal") // Lucene's format stores ordinals.
    private static int ordinal(Enum<?> constant) {
        return constant.ordinal();
    }

    @Override
    public void finish() throws IOException {
        meta.writeInt(END_OF_FIELDS);
        CodecUtil.writeFooter(meta);
        CodecUtil.writeFooter(data);
    }

    @Override
    public long ramBytesUsed() {
        return field == null ? 0 : field.ramBytesUsed();
    }

    @Override
    public void close() throws IOException {
        IOUtils.close(meta, data);
    }

    private final class StreamedField extends KnnFieldVectorsWriter<float[]> {
        private final FieldInfo info;
        private final long offset;
        private final DocsWithFieldSet documents = new DocsWithFieldSet();
        private final byte[] row;
        private final FloatBuffer elements;

        StreamedField(FieldInfo info, long offset) {
            this.info = info;
            this.offset = offset;
            row = new byte[info.getVectorDimension() * Float.BYTES];
            elements = ByteBuffer.wrap(row).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
        }

        @Override
        public void addValue(int document, float[] vector) throws IOException {
            documents.add(document); // Rejects a second vector for the same document.
            elements.put(0, vector);
            data.writeBytes(row, row.length);
        }

        @Override
        public float[] copyValue(float[] vector) {
            return vector.clone();
        }

        @Override
        public long ramBytesUsed() {
            return row.length + documents.ramBytesUsed();
        }
    }
}
