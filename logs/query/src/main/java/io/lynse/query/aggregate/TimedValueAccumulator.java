package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Values;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.time.Instant;

/** Keeps the earliest or the latest value. */
final class TimedValueAccumulator implements Accumulator {
    private final boolean latest;
    private final TableMemory memory;
    private @Nullable Object kept;
    private RowTime keptTime = RowTime.UNUSED;

    TimedValueAccumulator(boolean latest, TableMemory memory) {
        this.latest = latest;
        this.memory = memory;
    }

    @Override
    public void add(Object value, RowTime time) {
        if (kept != null && !time.replaces(keptTime, latest)) return;
        memory.add(QueryBudget.sizeOf(value) - QueryBudget.sizeOf(kept));
        kept = value;
        keptTime = time;
    }

    @Override
    public void write(ValueOutput out) {
        out.writeValue(kept).writeValue(keptTime.time());
        out.writeLong(keptTime.eventNanos()).writeLong(keptTime.sequence());
    }

    @Override
    public void merge(ValueInput in) {
        Object value = in.readNullableValue();
        var time = new RowTime((Instant) in.readNullableValue(), in.readLong(), in.readLong());
        if (value != null) add(value, time);
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        return switch (call.kind()) {
            case EARLIEST_TIME, LATEST_TIME -> Values.number(time());
            default -> kept;
        };
    }

    @Nullable Instant time() {
        return keptTime.time();
    }
}
