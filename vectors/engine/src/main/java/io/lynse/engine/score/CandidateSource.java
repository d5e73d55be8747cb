package io.lynse.engine.score;

import io.lynse.engine.view.ViewPart;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Narrows the rows that one request scores. It never affects the score of a row. */
public interface CandidateSource {

    /** Scores every selected row. */
    CandidateSource SCAN = (_, _) -> null;

    /**
     * Returns the rows to score in ascending order, each row once, or null to score all selected
     * rows. Candidates that are deleted or not selected are ignored.
     *
     * @param selected the rows that match the filter, or null for all. The set can include deleted
     *     rows, and must not be modified.
     */
    int @Nullable [] candidates(ViewPart part, @Nullable FixedBitSet selected) throws IOException;
}
