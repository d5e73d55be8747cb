package io.lynse.engine.filter;

import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.ViewPart;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The rows that a read may return: all rows of a view, or those that match a filter.
 *
 * @param selected one bit set of row numbers for each part of the view, in order, or null for all
 *     rows. The sets must not be modified.
 */
public record FilteredRows(ReadView view, @Nullable List<FixedBitSet> selected) {

    public static FilteredRows all(ReadView view) {
        return new FilteredRows(view, null);
    }

    /** Returns the selected rows of one part, or null if all rows are selected. */
    public @Nullable FixedBitSet selected(int part) {
        return selected == null ? null : selected.get(part);
    }

    /** Returns the selected fraction of the view's rows, including those that are deleted. */
    public double selectivity() {
        if (selected == null) return 1;
        long rows = 0;
        for (ViewPart part : view.parts()) rows += part.size();
        return (double) size() / Math.max(1, rows);
    }

    /** Returns the number of selected rows in one part, including those that are deleted. */
    public int size(int part) {
        return selected == null ? view.parts().get(part).size() : selected.get(part).cardinality();
    }

    /** Returns the number of selected rows, including those that are deleted in this view. */
    public long size() {
        return selected == null
                ? view.counts().rows()
                : selected.stream().mapToLong(FixedBitSet::cardinality).sum();
    }
}
