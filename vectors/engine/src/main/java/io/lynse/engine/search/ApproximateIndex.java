package io.lynse.engine.search;

import io.lynse.engine.view.VectorPart;

import org.apache.lucene.util.IOFunction;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.stream.IntStream;

/**
 * Selects candidate rows of a part for a query. The search computes the exact score of each
 * candidate, so an index affects which rows are found but never their scores. {@link
 * ApproximateIndexes} chooses the implementation. Thread-safe.
 */
public interface ApproximateIndex {

    /**
     * Returns the candidates in ascending order, each row once, or null if the part should be
     * scanned: the index is not built, a scan is faster, or the index found too few rows.
     * Candidates that the part does not accept are ignored.
     *
     * @param query a vector with finite components and the part's dimension
     * @param k the number of results, at least 1
     * @param beam the request's {@code nprobe}, or 0 for the index's own setting
     * @param worstScore the worst score that can still enter the result, given the parts that were
     *     already searched. The index may omit worse rows.
     */
    int @Nullable [] candidates(SearchedPart part, float[] query, int k, int beam, float worstScore)
            throws IOException;

    /**
     * Like {@link #candidates}, for a <em>minor</em> part: one that is much smaller than the parts
     * that were already searched, and so has few of the best rows.
     *
     * @param isCompetitive tests whether a row can enter the result
     */
    default int @Nullable [] candidatesOfMinorPart(
            SearchedPart part,
            float[] query,
            int k,
            int beam,
            float worstScore,
            IOFunction<Integer, Boolean> isCompetitive)
            throws IOException {
        return candidates(part, query, k, beam, worstScore);
    }

    /**
     * Estimates the work of {@link #candidates}, as the number of rows that a scan reads in the
     * same time. The estimate only decides which thread runs the search.
     */
    default long cost(SearchedPart part, int k, int beam) {
        return part.part().size();
    }

    /** Names the index in the plan of a search. */
    default String method(SearchedPart part) {
        return "index";
    }

    /** Returns whether the index is built for the part. */
    default boolean covers(SearchedPart part) {
        return true;
    }

    /** Like {@link #cost}, for the scan that follows if there are no candidates. */
    default long scanCost(SearchedPart part) {
        return part.scanCost();
    }

    /**
     * Returns whether the part has, or will soon have, codes that replace its quantized vectors. A
     * scan of such a part does not request them.
     */
    default boolean hasOwnCodes(VectorPart part) {
        return false;
    }

    /**
     * Returns the other rows that a candidate represents, in ascending order, or null if there are
     * none.
     */
    default @Nullable IntStream duplicatesOf(VectorPart part, int candidate) throws IOException {
        return null;
    }

    /**
     * Returns an upper bound for the difference between the score of a candidate and the scores of
     * its duplicates.
     */
    default double duplicateTolerance(int dimension) {
        return 0;
    }
}
