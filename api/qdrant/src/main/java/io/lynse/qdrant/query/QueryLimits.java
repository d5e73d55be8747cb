package io.lynse.qdrant.query;

import io.lynse.model.score.VectorScorer;
import io.lynse.qdrant.model.QdrantErrors;

/** The limits of one request. {@code --max-top-k} also limits the result of every stage. */
public final class QueryLimits {
    /** The maximum number of nested levels of prefetches. */
    public static final int PREFETCH_DEPTH_MAX = 16;

    /** The maximum number of prefetches in one query, over all levels. */
    public static final int PREFETCHES_MAX = 256;

    /** The maximum number of queries in a batch. */
    public static final int BATCH_MAX = 10_000;

    /** The maximum number of vectors and point ids in one query, including its target. */
    public static final int EXAMPLES_MAX = VectorScorer.VECTORS_MAX;

    /** The maximum number of candidates for MMR, as in Qdrant. */
    public static final int MMR_CANDIDATES_MAX = 16_384;

    private QueryLimits() {}

    static void require(String subject, int count, int max) {
        if (count > max) {
            throw QdrantErrors.badRequest(
                    "the number of " + subject + " exceeds the limit of " + max);
        }
    }

    /** Converts an unsigned count. No result can exceed the largest int, so that means "all". */
    static int saturate(long unsigned) {
        return unsigned < 0 ? Integer.MAX_VALUE : (int) Math.min(unsigned, Integer.MAX_VALUE);
    }
}
