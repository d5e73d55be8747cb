package io.lynse.engine.vector;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.lucene.codecs.KnnFieldVectorsWriter;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.DefaultFlatVectorScorer;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99FlatVectorsWriter;
import org.apache.lucene.index.DocValuesSkipIndexType;
import org.apache.lucene.index.DocValuesType;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.VectorEncoding;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.util.IOFunction;
import org.apache.lucene.util.InfoStream;
import org.apache.lucene.util.StringHelper;
import org.apache.lucene.util.Version;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

class StreamingVectorsWriterTest {

    private static final int DOCUMENTS = 300;

    @ParameterizedTest(name = "dimension {0}, a vector in one of {1} documents")
    @CsvSource({"1, 1", "7, 1", "384, 1", "7, 3"})
    void writesTheSameFilesAsLucene(int dimension, int step) throws IOException {
        Map<String, ByteBuffer> expected =
                write(
                        state ->
                                new Lucene99FlatVectorsWriter(
                                        state, DefaultFlatVectorScorer.INSTANCE),
                        dimension,
                        step);

        assertThat(write(StreamingVectorsWriter::new, dimension, step))
                .hasSize(2)
                .isEqualTo(expected);
    }

    @SuppressWarnings("unchecked") // A float32 field has float[] values.
    private static Map<String, ByteBuffer> write(
            IOFunction<SegmentWriteState, KnnVectorsWriter> writers, int dimension, int step)
            throws IOException {
        try (var directory = new ByteBuffersDirectory()) {
            var segment =
                    new SegmentInfo(
                            directory,
                            Version.LATEST,
                            Version.LATEST,
                            "_0",
                            DOCUMENTS,
                            false,
                            false,
                            new Lucene104Codec(),
                            Map.of(),
                            new byte[StringHelper.ID_LENGTH],
                            Map.of(),
                            null);
            var state =
                    new SegmentWriteState(
                            InfoStream.NO_OUTPUT,
                            directory,
                            segment,
                            null,
                            null,
                            IOContext.DEFAULT,
                            "suffix");
            try (KnnVectorsWriter writer = writers.apply(state)) {
                var field = (KnnFieldVectorsWriter<float[]>) writer.addField(field(dimension));
                var random = new Random(dimension);
                var vector = new float[dimension];
                for (int document = 0; document < DOCUMENTS; document += step) {
                    for (int i = 0; i < dimension; i++) vector[i] = random.nextFloat();
                    field.addValue(document, vector);
                }
                writer.flush(DOCUMENTS, null);
                writer.finish();
            }
            var files = new HashMap<String, ByteBuffer>();
            for (String name : directory.listAll()) {
                try (IndexInput in = directory.openInput(name, IOContext.DEFAULT)) {
                    var bytes = new byte[Math.toIntExact(in.length())];
                    in.readBytes(bytes, 0, bytes.length);
                    files.put(name, ByteBuffer.wrap(bytes));
                }
            }
            return files;
        }
    }

    private static FieldInfo field(int dimension) {
        return new FieldInfo(
                "vector",
                5,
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
                dimension,
                VectorEncoding.FLOAT32,
                VectorSimilarityFunction.EUCLIDEAN,
                false,
                false);
    }
}
