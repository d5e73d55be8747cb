package io.lynse.model.score;

/**
 * Describes how a shard computes the score of one row. A higher score is always better. A score
 * depends on no other row, so the results of shard groups can be merged.
 */
public sealed interface Scorer permits VectorScorer, Scorer.Shuffle {

    /**
     * Gives each row a pseudorandom score, so the best rows are a uniform sample. No vector is
     * read.
     */
    record Shuffle(long seed) implements Scorer {}
}
