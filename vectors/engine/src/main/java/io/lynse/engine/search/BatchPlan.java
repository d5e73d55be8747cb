package io.lynse.engine.search;

/**
 * Splits a batch of queries into blocks to bound memory use. Only one block at a time has its
 * candidates on the heap.
 *
 * @param queries the number of queries in the batch
 * @param hits the maximum number of hits per query
 */
public record BatchPlan(int queries, long hits) {

    /** Enough queries to amortize a pass over the vectors. */
    private static final int BLOCK_QUERIES_MAX = 256;

    private static final int BLOCK_HITS_MAX = 256 * 1024;

    private static final long QUERY_BYTES = 160; // The size of a result without hits.
    private static final long HIT_BYTES = Long.BYTES + Float.BYTES;
    // The size of one candidate: its location, score, key and id.
    private static final long CANDIDATE_BYTES = 160;

    // The rows that one query keeps during a scan, whatever its k.
    private static final long SCAN_BYTES = 24 << 10;

    public BatchPlan {
        if (queries < 0 || hits < 0) {
            throw new IllegalArgumentException(
                    "counts must not be negative: " + queries + " queries, " + hits + " hits");
        }
    }

    /** Returns the number of queries per block. */
    public int blockQueries() {
        return (int)
                Math.clamp(
                        BLOCK_HITS_MAX / Math.max(1, hits),
                        1,
                        Math.clamp(queries, 1, BLOCK_QUERIES_MAX));
    }

    /** Returns the size of all results, excluding fields. */
    public long resultBytes() {
        return queries * (QUERY_BYTES + hits * HIT_BYTES);
    }

    /** Returns the additional memory that one block needs while it runs. */
    public long scratchBytes() {
        return Math.min(queries, blockQueries()) * (SCAN_BYTES + hits * CANDIDATE_BYTES);
    }
}
