package io.lynse.engine.index.graph;

import org.apache.lucene.util.Bits;

/**
 * Decides how far a traversal with a filter goes.
 *
 * <p>The traversal expands every node that is nearer than the last accepted node of its beam. If a
 * tenth of the nodes is accepted, it therefore expands ten times as many nodes as a search without
 * a filter, which is far more than its recall needs. So the beam narrows once the traversal has
 * expanded twice the usual number of nodes.
 *
 * <p>If the beam is nearly empty at that point, the accepted nodes are far from the query. Such a
 * search needs the whole beam, and a scan is usually faster.
 *
 * @param accepted the nodes that may be returned
 * @param beam the number of accepted nodes to keep at first, at least k
 * @param visitsMax the number of visited nodes at which a scan would have been faster
 */
public record FilteredTraversal(Bits accepted, int beam, int k, int visitsMax) {

    private static final int EXPANSION_FACTOR = 2;
    private static final int NARROW_DIVISOR = 3;
    private static final int NARROW_K_FACTOR = 3;

    /** A traversal that cannot fill the narrow beam gives up at this fraction of its visits. */
    private static final int EARLY_DIVISOR = 4;

    /**
     * Returns the approximate number of nodes that a traversal expands, if the filter does not
     * depend on the vectors.
     *
     * @param share the fraction of the nodes that are accepted, greater than 0
     */
    public static double expectedExpansions(int beam, int k, double share) {
        double narrowed = Math.max(EXPANSION_FACTOR * (double) beam, narrowBeam(beam, k) / share);
        return Math.min(beam / share, narrowed);
    }

    int narrowBeam() {
        return narrowBeam(beam, k);
    }

    /**
     * Returns whether the beam narrows after a step.
     *
     * @param expandedBefore the number of expanded nodes before the step
     * @param found the number of nodes in the beam
     */
    boolean narrows(int expandedBefore, int expanded, int found) {
        long usual = (long) EXPANSION_FACTOR * beam;
        return expandedBefore < usual && expanded >= usual && found >= narrowBeam();
    }

    /**
     * Returns whether the caller should scan instead.
     *
     * @param found the number of nodes in the beam
     */
    boolean givesUp(int visited, int found) {
        return visited > visitsMax || (visited > visitsMax / EARLY_DIVISOR && found < narrowBeam());
    }

    private static int narrowBeam(int beam, int k) {
        return (int) Math.min(beam, Math.max((long) NARROW_K_FACTOR * k, beam / NARROW_DIVISOR));
    }
}
