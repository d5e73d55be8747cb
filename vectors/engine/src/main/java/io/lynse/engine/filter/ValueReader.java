package io.lynse.engine.filter;

import io.lynse.engine.cache.SegmentIndexCache;
import io.lynse.engine.fieldindex.ElementPath;
import io.lynse.engine.fieldindex.ValueIndex;
import io.lynse.engine.fieldindex.ValueIndexKey;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.ViewPart;
import io.lynse.engine.row.RowKey;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Deadline;
import io.lynse.model.FacetCounter;
import io.lynse.model.OrderedId;
import io.lynse.model.RowId;
import io.lynse.model.ValueCount;
import io.lynse.model.ValueOrder;
import io.lynse.model.field.FieldPicker;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.TreeSet;

/**
 * Counts or orders the values of the live rows that match a filter. A segment is read through its
 * {@link ValueIndex}. A memtable, a segment with few matches, and a segment whose index does not
 * fit into the cache are scanned. Not thread-safe.
 */
public final class ValueReader {
    /** The fixed cost of reading one row, in the steps of a {@link DeadlineChecker}. */
    private static final int ROW_STEPS = 64;

    /** Covers a tree node, the result and its message, without the characters of a string id. */
    private static final int RESULT_BYTES = 256;

    private final FilteredRows scope;
    private final SegmentIndexCache indexes;
    private final RequestMemory memory;
    private final Deadline deadline;
    private final DeadlineChecker deadlineChecker;

    public ValueReader(
            FilteredRows scope,
            SegmentIndexCache indexes,
            RequestMemory memory,
            Deadline deadline) {
        this.scope = scope;
        this.indexes = indexes;
        this.memory = memory;
        this.deadline = deadline;
        deadlineChecker = new DeadlineChecker(deadline);
    }

    /** Returns the most frequent values at a path. */
    public List<ValueCount> facet(String path, int limit) throws IOException {
        var key = new ValueIndexKey(parse(path), null);
        var counter = new FacetCounter(memory);
        for (int number = 0; number < scope.view().parts().size(); number++) {
            var part = new Part(scope.view().parts().get(number), scope.selected(number));
            ValueIndex index = index(part, key);
            if (index == null) {
                scan(part, key, (_, _, value) -> counter.add(value, 1));
                continue;
            }
            for (int position = 0; position < index.valueCount(); position++) {
                deadlineChecker.spend(index.rowCount(position));
                int count = 0;
                for (int n = 0; n < index.rowCount(position); n++) {
                    if (part.includes(index.row(position, n))) count++;
                }
                if (count > 0) counter.add(index.value(position), count);
            }
        }
        return counter.top(limit);
    }

    /** Returns the first rows in an order. */
    public List<OrderedId> orderBy(ValueOrder order, int limit) throws IOException {
        if (limit < 1) throw invalid("limit", "limit must be at least 1");
        var key = new ValueIndexKey(parse(order.path()), order.kind());
        var first = new FirstRows(order, limit, memory);
        for (int number = 0; number < scope.view().parts().size(); number++) {
            var part = new Part(scope.view().parts().get(number), scope.selected(number));
            ValueIndex index = index(part, key);
            if (index == null) {
                scan(part, key, (rows, row, value) -> first.offer(rows, row, (Number) value));
            } else {
                offerFromIndex(part, index, order, first);
            }
        }
        return List.copyOf(first.sorted);
    }

    private void offerFromIndex(Part part, ValueIndex index, ValueOrder order, FirstRows first)
            throws IOException {
        PartRows rows = part.rows().rows();
        for (int rank = firstRank(index, order); rank < index.valueCount(); rank++) {
            int position = position(index, order, rank);
            var value = (Number) index.value(position);
            if (first.isTooLate(value)) return;
            for (int n = 0; n < index.rowCount(position); n++) {
                deadlineChecker.spend(ROW_STEPS);
                int row = index.row(position, n);
                if (part.includes(row)) first.offer(rows, row, value);
            }
        }
    }

    /** Returns how many values of an index come before the start value. */
    private static int firstRank(ValueIndex index, ValueOrder order) {
        int low = 0;
        int high = index.valueCount();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (order.includes((Number) index.value(position(index, order, middle)))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private static int position(ValueIndex index, ValueOrder order, int rank) {
        return order.descending() ? index.valueCount() - 1 - rank : rank;
    }

    private @Nullable ValueIndex index(Part part, ValueIndexKey key) {
        if (!(part.rows() instanceof SegmentView segment)
                || key.path().length() > SegmentFilter.PATH_CHARS_MAX) return null;
        FixedBitSet selected = part.selected();
        if (selected != null
                && selected.cardinality() <= segment.size() / SegmentFilter.BUILD_DIVISOR)
            return null;
        return indexes.getOrBuild(segment, key, deadline);
    }

    private void scan(Part part, ValueIndexKey key, ValueConsumer consumer) throws IOException {
        FieldPicker picker = key.picker();
        PartRows rows = part.rows().rows();
        for (int row = 0; row < part.rows().size(); row++) {
            if (!part.includes(row)) continue;
            byte[] fields = rows.fields(row);
            deadlineChecker.spend(ROW_STEPS + fields.length);
            for (Object value : key.values(picker, fields)) consumer.accept(rows, row, value);
        }
    }

    private static ElementPath parse(String text) {
        ElementPath path = text.length() <= Patterns.CHARS_MAX ? ElementPath.parse(text) : null;
        if (path == null)
            throw invalid(
                    "path",
                    "path must have a form such as a.b, a[].b or a[0], and at most "
                            + Patterns.CHARS_MAX
                            + " characters");
        return path;
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, "Invalid argument: " + reason));
    }

    private interface ValueConsumer {
        void accept(PartRows rows, int row, Object value) throws IOException;
    }

    private record Part(ViewPart rows, @Nullable FixedBitSet selected) {
        boolean includes(int row) {
            return (selected == null || selected.get(row))
                    && rows.isStored(row)
                    && !rows.isTombstoned(row);
        }
    }

    /** Keeps the first of the offered rows. */
    private static final class FirstRows {
        private final TreeSet<OrderedId> sorted;
        private final ValueOrder order;
        private final int limit;
        private final RequestMemory memory;

        FirstRows(ValueOrder order, int limit, RequestMemory memory) {
            sorted = new TreeSet<>(order.comparator());
            this.order = order;
            this.limit = limit;
            this.memory = memory;
        }

        /** Returns whether no row with this value, or with a later one, can be among the first. */
        boolean isTooLate(Number value) {
            return sorted.size() == limit && order.precedes(sorted.last().value(), value);
        }

        void offer(PartRows rows, int row, Number value) throws IOException {
            if (!order.includes(value) || isTooLate(value)) return;
            var offered = new OrderedId(RowKey.id(rows.key(row)), value);
            if (!sorted.add(offered)) return;
            long growth = bytes(offered) - (sorted.size() > limit ? bytes(sorted.removeLast()) : 0);
            if (growth > 0) {
                memory.countHeap(growth);
            } else {
                memory.uncountHeap(-growth);
            }
        }

        private static long bytes(OrderedId row) {
            return RESULT_BYTES
                    + (row.id() instanceof RowId.TextId(String text)
                            ? (long) text.length() * Character.BYTES
                            : 0);
        }
    }
}
