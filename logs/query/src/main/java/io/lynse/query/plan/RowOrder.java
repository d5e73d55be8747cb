package io.lynse.query.plan;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.SortKey;
import io.lynse.query.transform.EventSelection;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;

/**
 * The order in which a shard returns rows: by the sort keys, then by time, then by sequence number.
 *
 * @param backward whether the whole order is reversed, which puts the rows of {@code tail} first
 * @param byArrival whether times are ignored
 */
public record RowOrder(List<SortKey> keys, boolean backward, boolean byArrival)
        implements Comparator<RowPosition> {
    public static final RowOrder NEWEST_FIRST = new RowOrder(List.of(), true, false);
    public static final RowOrder ARRIVAL = new RowOrder(List.of(), false, true);

    /** Returns the row's values for the sort keys. */
    public List<@Nullable Object> keysOf(Row row) {
        return SortKey.valuesOf(keys, row);
    }

    @Override
    public int compare(RowPosition left, RowPosition right) {
        int order = SortKey.compare(keys, left.keys(), right.keys());
        if (order == 0) order = Long.compare(left.rank(), right.rank());
        if (order == 0) order = Long.compare(left.sequence(), right.sequence());
        return backward ? -order : order;
    }

    /**
     * Returns 1 if ranks only ascend in this order, -1 if they only descend, and otherwise 0. In
     * the first two cases, a scan can skip chunks by their range of ranks.
     */
    public int rankDirection(EventSelection selection) {
        if (keys.isEmpty()) return backward ? -1 : 1;
        SortKey first = keys.getFirst();
        if (first.type() != SortKey.Type.AUTO) return 0;
        if (!first.field().equals(LogEvent.TIME) || selection.mayChange(LogEvent.TIME)) return 0;
        return first.descending() == backward ? 1 : -1;
    }
}
