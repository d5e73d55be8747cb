package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Objects;

/** Keeps the greatest {@link Example}. Every row of a group supplies one. */
final class ExampleAccumulator implements Accumulator {
    private final TableMemory memory;
    private @Nullable Example kept;
    private long keptBytes;

    ExampleAccumulator(TableMemory memory) {
        this.memory = memory;
    }

    @Override
    public void add(Object value, RowTime time) {
        var example = (Example) value;
        if (kept != null && Example.ORDER.compare(example, kept) <= 0) return;
        long bytes = QueryBudget.sizeOf(example.text()) + QueryBudget.sizeOf(example.fields());
        memory.add(bytes - keptBytes);
        kept = example;
        keptBytes = bytes;
    }

    @Override
    public void write(ValueOutput out) {
        Example example = Objects.requireNonNull(kept);
        out.writeValue(example.time()).writeString(example.text()).writeRow(example.fields());
    }

    @Override
    public void merge(ValueInput in) {
        add(
                new Example((Instant) in.readNullableValue(), in.readString(), in.readRow()),
                RowTime.UNUSED);
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        return kept;
    }
}
