package io.lynse.engine.index.hnsw;

import io.lynse.engine.row.RowDocument;

import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.hnsw.HnswGraphProvider;
import org.apache.lucene.codecs.perfield.PerFieldKnnVectorsFormat;
import org.apache.lucene.index.ByteVectorValues;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.search.KnnCollector;
import org.apache.lucene.store.DataAccessHint;
import org.apache.lucene.util.hnsw.HnswGraph;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Map;

/**
 * Wraps Lucene's reader of a segment with a graph, and adds the graph's parameters and its {@link
 * Duplicates}.
 */
final class GraphReader extends KnnVectorsReader {

    private final KnnVectorsReader in;
    private final GraphSpec spec;
    private volatile @Nullable Duplicates duplicates;

    /**
     * @param in a {@link HnswGraphProvider}
     */
    GraphReader(KnnVectorsReader in, GraphSpec spec) {
        this.in = in;
        this.spec = spec;
    }

    /**
     * Returns the graph reader behind a segment's vector reader, or null if the segment has no
     * graph.
     */
    static @Nullable GraphReader of(@Nullable KnnVectorsReader vectors) {
        return vectors instanceof PerFieldKnnVectorsFormat.FieldsReader fields
                        && fields.getFieldReader(RowDocument.VECTOR) instanceof GraphReader graph
                ? graph
                : null;
    }

    GraphSpec spec() {
        return spec;
    }

    /** Returns the graph, for use by one thread. */
    HnswGraph graph() throws IOException {
        return ((HnswGraphProvider) in).getGraph(RowDocument.VECTOR);
    }

    /** Returns the unlinked rows. The first call reads level 0 of the graph. */
    Duplicates duplicates() throws IOException {
        Duplicates known = duplicates;
        return known != null ? known : readDuplicates();
    }

    private synchronized Duplicates readDuplicates() throws IOException {
        if (duplicates == null) duplicates = Duplicates.read(graph());
        return duplicates;
    }

    @Override
    public FloatVectorValues getFloatVectorValues(String field) throws IOException {
        return in.getFloatVectorValues(field);
    }

    @Override
    public FloatVectorValues getFloatVectorValues(String field, DataAccessHint hint)
            throws IOException {
        return in.getFloatVectorValues(field, hint);
    }

    @Override
    public ByteVectorValues getByteVectorValues(String field) throws IOException {
        return in.getByteVectorValues(field);
    }

    @Override
    public void search(String field, float[] target, KnnCollector collector, AcceptDocs accept)
            throws IOException {
        in.search(field, target, collector, accept);
    }

    @Override
    public void search(String field, byte[] target, KnnCollector collector, AcceptDocs accept)
            throws IOException {
        in.search(field, target, collector, accept);
    }

    @Override
    public KnnVectorsReader getMergeInstance() throws IOException {
        return new GraphReader(in.getMergeInstance(), spec);
    }

    @Override
    public void finishMerge() throws IOException {
        in.finishMerge();
    }

    @Override
    public void checkIntegrity() throws IOException {
        in.checkIntegrity();
    }

    @Override
    public int getVectorCount(FieldInfo field) throws IOException {
        return in.getVectorCount(field);
    }

    @Override
    public Map<String, Long> getOffHeapByteSize(FieldInfo field) {
        return in.getOffHeapByteSize(field);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
