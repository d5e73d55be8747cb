package io.lynse.engine.score;

import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ViewPart;
import io.lynse.model.score.Scorer;

import java.io.IOException;

/** Computes the scores of one request on one view. Not thread-safe. */
public interface RowScorer {

    /**
     * Prepares to score one part. The scorer of the previous part is no longer used.
     *
     * @param partIndex the index of the part in the view
     */
    PartScorer open(int partIndex, ViewPart part) throws IOException;

    /** Scores the live rows of one part, in ascending order. */
    interface PartScorer {
        /**
         * Returns the score of a row, or NaN to skip the row.
         *
         * @param candidate the row's position among the request's candidates, or -1 if the request
         *     has none
         */
        float score(int row, int candidate) throws IOException;
    }

    static RowScorer of(Scorer.Shuffle shuffle) {
        return (_, part) -> {
            PartRows rows = part.rows();
            return (row, _) -> shuffle.score(RowKey.id(rows.key(row)));
        };
    }
}
