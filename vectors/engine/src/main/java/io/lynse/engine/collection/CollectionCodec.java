package io.lynse.engine.collection;

import io.lynse.engine.vector.NonZeroVectorsFormat;
import io.lynse.engine.vector.hnsw.GraphBuildCounter;
import io.lynse.engine.vector.hnsw.GraphBuilds;
import io.lynse.engine.vector.hnsw.codec.VectorsFormat;
import io.lynse.model.row.ElementType;

import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;

/**
 * Lucene's default codec with a custom vector format. It keeps the default codec name, so
 * everything except the vectors is readable by stock Lucene. Segments written by older Lynse
 * versions name {@code Lucene99HnswVectorsFormat} and are read by that Lucene class.
 */
final class CollectionCodec extends Lucene104Codec {

    private final ElementType elements;
    private volatile KnnVectorsFormat vectors;

    CollectionCodec(ElementType elements, GraphBuilds builds, GraphBuildCounter buildCounter) {
        this.elements = elements;
        vectors = VectorsFormat.forWriting(elements, builds, buildCounter);
    }

    void omitZeroVectors() {
        vectors = new NonZeroVectorsFormat(elements);
    }

    @Override
    public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
        return vectors;
    }
}
