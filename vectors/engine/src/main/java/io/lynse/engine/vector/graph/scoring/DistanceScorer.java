package io.lynse.engine.vector.graph.scoring;

import java.io.IOException;

/** What a traversal needs: distances from one origin. Smaller is better, and none is NaN. */
public sealed interface DistanceScorer permits NodeScorer, SignScorer {
    float distance(int node) throws IOException;

    /** Computes the distances of the first {@code count} nodes. */
    void distances(int[] nodes, int count, float[] distances) throws IOException;
}
