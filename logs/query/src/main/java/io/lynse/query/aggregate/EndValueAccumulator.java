package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

/** Keeps the first or the last value in the order of the input. */
final class EndValueAccumulator implements Accumulator {
    private final boolean last;
    private final TableMemory memory;
    private @Nullable Object kept;
    private RowTime position = RowTime.UNUSED;

    EndValueAccumulator(boolean last, TableMemory memory) {
        this.last = last;
        this.memory = memory;
    }

    @Override
    public void add(Object value, RowTime time) {
        if (kept != null) {
            int order = Long.compare(time.eventNanos(), position.eventNanos());
            if (order == 0) order = Long.compare(time.sequence(), position.sequence());
            // Rows of different shards can have the same position.
            if (order == 0) order = GroupValues.compare(value, kept);
            if (last ? order <= 0 : order >= 0) return;
        }
        memory.add(QueryBudget.sizeOf(value) - QueryBudget.sizeOf(kept));
        kept = value;
        position = time;
    }

    @Override
    public void write(ValueOutput out) {
        out.writeValue(kept).writeLong(position.eventNanos()).writeLong(position.sequence());
    }

    @Override
    public void merge(ValueInput in) {
        Object value = in.readNullableValue();
        var time = new RowTime(null, in.readLong(), in.readLong());
        if (value != null) add(value, time);
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        return kept;
    }
}
