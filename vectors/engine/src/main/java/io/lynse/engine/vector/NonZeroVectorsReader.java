package io.lynse.engine.vector;

import static io.lynse.engine.vector.NonZeroVectorsFormat.EXTENSION;
import static io.lynse.engine.vector.NonZeroVectorsFormat.NAME;
import static io.lynse.engine.vector.NonZeroVectorsFormat.VERSION;

import io.lynse.engine.row.RowDocument;

import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.index.ByteVectorValues;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.search.KnnCollector;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * Reads a {@link NonZeroVectorsFormat}. Every document has a vector, which is zeros unless it is
 * stored.
 */
final class NonZeroVectorsReader extends KnnVectorsReader {
    private final IndexInput file;
    private final int dimension;
    private final int size;
    private final long vectorsStart;
    private final int[] stored;
    private final boolean float16;

    NonZeroVectorsReader(SegmentReadState state) throws IOException {
        dimension = state.fieldInfos.fieldInfo(RowDocument.VECTOR).getVectorDimension();
        size = state.segmentInfo.maxDoc();
        String name =
                IndexFileNames.segmentFileName(
                        state.segmentInfo.name, state.segmentSuffix, EXTENSION);
        file = state.directory.openInput(name, state.context);
        try {
            CodecUtil.checkIndexHeader(
                    file, NAME, VERSION, VERSION, state.segmentInfo.getId(), state.segmentSuffix);
            vectorsStart = file.getFilePointer();
            CodecUtil.retrieveChecksum(file);
            long countStart = file.length() - CodecUtil.footerLength() - Integer.BYTES - 1;
            file.seek(countStart);
            int count = file.readInt();
            float16 = file.readByte() == 1;
            if (count < 0 || offset(count) + (long) count * Integer.BYTES != countStart)
                throw new CorruptIndexException(
                        "the length does not match " + count + " vectors", file);
            stored = new int[count];
            file.seek(offset(count));
            file.readInts(stored, 0, count);
        } catch (IOException | RuntimeException failure) {
            IOUtils.closeWhileHandlingException(file);
            throw failure;
        }
    }

    private long offset(int index) {
        return vectorsStart + (long) index * dimension * Float.BYTES;
    }

    @Override
    public FloatVectorValues getFloatVectorValues(String field) {
        return float16 ? new HalfValues() : new Values();
    }

    @Override
    public ByteVectorValues getByteVectorValues(String field) {
        throw new UnsupportedOperationException("the segment has no byte vectors");
    }

    @Override
    public void search(String field, float[] query, KnnCollector hits, AcceptDocs accepted) {
        throw new UnsupportedOperationException("the segment has no graph");
    }

    @Override
    public void search(String field, byte[] query, KnnCollector hits, AcceptDocs accepted) {
        throw new UnsupportedOperationException("the segment has no graph");
    }

    @Override
    public void checkIntegrity() throws IOException {
        CodecUtil.checksumEntireFile(file);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private class Values extends FloatVectorValues {
        private final IndexInput in = file.clone();
        private final float[] vector = new float[dimension];

        @Override
        public float[] vectorValue(int document) throws IOException {
            int index = Arrays.binarySearch(stored, document);
            if (index < 0) {
                Arrays.fill(vector, 0);
            } else {
                in.seek(offset(index));
                in.readFloats(vector, 0, dimension);
            }
            return vector;
        }

        @Override
        public FloatVectorValues copy() {
            return getFloatVectorValues(RowDocument.VECTOR);
        }

        @Override
        public int dimension() {
            return dimension;
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public DocIndexIterator iterator() {
            return createDenseIterator();
        }
    }

    private final class HalfValues extends Values implements MappedVectors.Float16Storage {
        @Override
        public @Nullable MemorySegment halves() {
            return null;
        }
    }
}
