package io.lynse.engine.vector.graph;

import org.apache.lucene.util.Bits;

/**
 * Decides when a traversal with a filter gives way to a scan.
 *
 * <p>If its beam stays nearly empty, the accepted nodes are far from the query, and a scan is
 * usually faster.
 *
 * @param accepted the nodes that may be returned
 * @param beam the number of accepted nodes to keep, at least k
 * @param visitsMax the number of visited nodes at which a scan would have been faster
 */
record FilteredTraversal(Bits accepted, int beam, int k, int visitsMax) {

    /** A beam is nearly empty below this fraction of its width, or below this multiple of k. */
    private static final int NEARLY_EMPTY_FACTOR = 3;

    /** A traversal with a nearly empty beam gives up at this fraction of its visits. */
    private static final int EARLY_DIVISOR = 4;

    /**
     * Returns whether the caller should scan instead.
     *
     * @param found the number of nodes in the beam
     */
    boolean givesUp(int visited, int found) {
        return visited > visitsMax || (visited > visitsMax / EARLY_DIVISOR && isNearlyEmpty(found));
    }

    private boolean isNearlyEmpty(int found) {
        return found < beam
                && found < Math.max((long) NEARLY_EMPTY_FACTOR * k, beam / NEARLY_EMPTY_FACTOR);
    }
}
