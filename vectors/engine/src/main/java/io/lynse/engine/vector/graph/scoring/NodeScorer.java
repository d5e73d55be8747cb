package io.lynse.engine.vector.graph.scoring;

import java.io.IOException;

/**
 * Computes distances from one origin to nodes. A smaller distance is better, and no distance is
 * NaN. Not thread-safe.
 *
 * <p>The distance from a query is the collection's score, negated for inner product. The distance
 * from a node is the <em>link distance</em>, by which neighbors are chosen. It is the same, except
 * for inner product, where it is {@code |x - y|^2 / (|x| |y|)}. By the inner product itself, the
 * longest vectors would be the nearest neighbors of all nodes, and no node would link to the
 * others. The link distance grows with the angle and with the ratio of the lengths, so every node
 * has its own neighborhood. For vectors of equal length, it ranks like the inner product.
 */
public sealed interface NodeScorer extends DistanceScorer permits CodeScorer, VectorScorer {

    /** Sets whether distances may be {@link CodeScorer coarse}. Initially they may not. */
    default void setCoarse(boolean coarse) {}

    /** Sets whether the next nodes were scored recently, and so need no prefetching. */
    default void setCached(boolean cached) {}

    /** Sets the origin to a query. The array must not change while it is the origin. */
    void fromQuery(float[] query);

    /** Sets the origin to a node. */
    void fromNode(int node) throws IOException;

    /**
     * Returns a lower bound, up to rounding, for the distance of a node's full vector. The origin
     * must be a query.
     *
     * @param distance the distance from this scorer, which must not be coarse
     */
    float lowerBound(int node, float distance);

    /** Returns whether distances of this size from the origin node are accurate enough to rank. */
    boolean resolves(float distance);

    /** Rounds a distance to float32. A distance that overflow made undefined becomes the worst. */
    static float rounded(double distance) {
        return Double.isNaN(distance) ? Float.POSITIVE_INFINITY : (float) distance;
    }
}
