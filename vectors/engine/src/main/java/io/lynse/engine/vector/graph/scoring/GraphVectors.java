package io.lynse.engine.vector.graph.scoring;

import io.lynse.model.index.Metric;

import org.apache.lucene.index.FloatVectorValues;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * The vectors of a graph's rows. Thread-safe, because each scorer reads its own copy of the values.
 *
 * @param codes the codes of the values, or null to compare only the full vectors
 */
public record GraphVectors(FloatVectorValues values, Metric metric, @Nullable GraphCodes codes) {

    public VectorScorer newPreciseScorer() throws IOException {
        return new VectorScorer(values.copy(), metric);
    }

    /** Returns a scorer of the codes if there are any, and otherwise one of the full vectors. */
    public NodeScorer newFastScorer() throws IOException {
        return codes == null ? newPreciseScorer() : new CodeScorer(codes);
    }
}
