package io.lynse.engine.filter;

import io.lynse.engine.memtable.View;
import java.util.List;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a read may return: all of a view, or those that a filter selects.
 *
 * @param selected one set per part of the view, in their order, whose bits are row numbers; not changed any more; null: all rows
 */
public record Scope(View view, @Nullable List<FixedBitSet> selected) {

    public static Scope all(View view) {
        return new Scope(view, null);
    }

    /** Of the rows that lie in that part; null: all. */
    public @Nullable FixedBitSet selected(int part) {
        return selected == null ? null : selected.get(part);
    }

    /** How many rows a filter selects, those included that are gone as of the view. */
    public long size() {
        return selected == null ? view.counts().rows() : selected.stream().mapToLong(FixedBitSet::cardinality).sum();
    }
}
