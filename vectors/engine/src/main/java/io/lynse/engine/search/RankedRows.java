package io.lynse.engine.search;

import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.memory.RequestMemory;
import io.lynse.model.index.Metric;
import io.lynse.model.search.Hits;

import org.apache.lucene.util.BytesRef;

import java.io.IOException;
import java.util.List;
import java.util.OptionalDouble;

/**
 * Collects the best k of the scored rows of a view, and converts them to {@link Hits}. Ties go to
 * the smaller id. The view must stay retained during use. Not thread-safe.
 */
public final class RankedRows {

    private final ReadView view;
    private final int k;
    private final TopRows top;
    private final PartRows[] readers;

    /**
     * @param metric gives the order of the scores. With {@link Metric#IP}, higher is better.
     * @param threshold the worst acceptable score
     */
    public RankedRows(ReadView view, Metric metric, int k, OptionalDouble threshold) {
        this.view = view;
        this.k = k;
        this.top = new TopRows(metric, Math.max(1, k), threshold);
        this.readers = new PartRows[view.parts().size()];
    }

    /** Returns the worst score that can still enter the result, which may be infinite. */
    public float worstAcceptableScore() {
        return top.worstAcceptableScore();
    }

    /** Returns whether a row with this score can enter the result. */
    public boolean admits(float score) {
        return k > 0 && top.admits(score);
    }

    /**
     * Adds a row if its score is good enough. The caller checks that the row is live and matches
     * the filter. Ascending row order is fastest.
     *
     * @param part the index of the row's part in the view
     */
    public void offer(int part, int row, float score) throws IOException {
        if (!admits(score)) return;
        if (readers[part] == null) readers[part] = view.parts().get(part).rows();
        top.offer(new TopRows.Hit(score, part, row, BytesRef.deepCopyOf(readers[part].key(row))));
    }

    /**
     * Returns the collected rows, best first.
     *
     * @param memory charged for the fields
     */
    public Hits hits(boolean withFields, RequestMemory memory) throws IOException {
        return new HitReader(view, withFields, memory).readAll(List.of(top.bestFirst())).getFirst();
    }
}
