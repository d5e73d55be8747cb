package io.lynse.engine.search;

import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.inverted.postings.PostingScorer;
import io.lynse.engine.view.ViewPart;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Passes the live rows of one part that match the filter to a ranking. Not thread-safe. */
public final class PartRanking implements PostingScorer.Ranking {
    /** The heap size of a hit while it is ranked and returned, without its fields. */
    public static final long HIT_BYTES = 160;

    private final RankedRows ranked;
    private final int partIndex;
    private final ViewPart part;
    private final @Nullable FixedBitSet selected;
    private float scoreMin;

    /**
     * @param ranked a ranking in which higher scores are better
     */
    public PartRanking(RankedRows ranked, FilteredRows scope, int partIndex) {
        this.ranked = ranked;
        this.partIndex = partIndex;
        part = scope.view().parts().get(partIndex);
        selected = scope.selected(partIndex);
        scoreMin = ranked.worstAcceptableScore();
    }

    public boolean accepts(int row) {
        return (selected == null || selected.get(row)) && part.isLive(row);
    }

    @Override
    public void offer(int row, float score) throws IOException {
        if (score < scoreMin || !accepts(row)) return;
        ranked.offer(partIndex, row, score);
        scoreMin = ranked.worstAcceptableScore();
    }

    @Override
    public float scoreMin() {
        return scoreMin;
    }

    @Override
    public @Nullable FixedBitSet selected() {
        return selected;
    }
}
