package io.lynse.model.score;

import io.lynse.model.row.RowId;

/**
 * Describes how a shard computes the score of one row. A higher score is always better. A score
 * depends on no other row, so the results of shard groups can be merged.
 */
public sealed interface Scorer permits VectorScorer, FormulaScorer, Scorer.Shuffle {

    /**
     * Gives each row a pseudorandom score, so the best rows are a uniform sample. No vector is
     * read.
     */
    record Shuffle(long seed) implements Scorer {
        /** Returns a score in (-1, 0]. Floats are densest near 0, so the best rows rarely tie. */
        public float score(RowId id) {
            long hash = mix(seed);
            switch (id) {
                case RowId.IntId(long value) -> hash = mix(hash + value);
                case RowId.TextId(String text) -> {
                    hash = mix(hash);
                    for (int i = 0; i < text.length(); i++) hash = mix(hash + text.charAt(i));
                }
            }
            return VectorScorer.finite(-(hash >>> 11) * 0x1p-53);
        }

        /** The finalizer of SplitMix64. */
        private static long mix(long value) {
            long bits = value * 0x9E37_79B9_7F4A_7C15L + 1;
            bits = (bits ^ bits >>> 30) * 0xBF58_476D_1CE4_E5B9L;
            bits = (bits ^ bits >>> 27) * 0x94D0_49BB_1331_11EBL;
            return bits ^ bits >>> 31;
        }
    }
}
