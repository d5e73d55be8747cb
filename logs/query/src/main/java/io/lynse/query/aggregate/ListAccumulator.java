package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects all values in the order of the input. Only the memory budget limits their number. */
final class ListAccumulator implements Accumulator {
    private static final int ENTRY_BYTES = 48;

    /** Rows of different shards can have the same position. */
    private static final Comparator<Entry> ORDER =
            Comparator.comparingLong(Entry::eventNanos)
                    .thenComparingLong(Entry::sequence)
                    .thenComparing(Entry::value, GroupValues::compare);

    /** The value of one row, which can be a multivalue. */
    private record Entry(long eventNanos, long sequence, Object value) {}

    private final TableMemory memory;
    private final List<Entry> entries = new ArrayList<>();

    ListAccumulator(TableMemory memory) {
        this.memory = memory;
    }

    @Override
    public void add(Object value, RowTime time) {
        memory.add(ENTRY_BYTES + QueryBudget.sizeOf(value));
        entries.add(new Entry(time.eventNanos(), time.sequence(), value));
    }

    @Override
    public void write(ValueOutput out) {
        out.writeLong(entries.size());
        for (Entry entry : entries)
            out.writeLong(entry.eventNanos).writeLong(entry.sequence).writeValue(entry.value);
    }

    @Override
    public void merge(ValueInput in) {
        for (int left = in.readCount(); left > 0; left--) {
            var position = new RowTime(null, in.readLong(), in.readLong());
            add(in.readValue(), position);
        }
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        if (entries.isEmpty()) return null;
        entries.sort(ORDER);
        return entries.stream().flatMap(each -> Multivalues.elements(each.value).stream()).toList();
    }
}
