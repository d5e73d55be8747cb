package io.lynse.query.aggregate;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Arithmetic;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

/** Computes the change per second from the earliest to the latest number. */
final class RateAccumulator implements Accumulator {
    private final TimedValueAccumulator earliest;
    private final TimedValueAccumulator latest;

    RateAccumulator(TableMemory memory) {
        earliest = new TimedValueAccumulator(false, memory);
        latest = new TimedValueAccumulator(true, memory);
    }

    @Override
    public void add(Object value, RowTime time) {
        earliest.add(value, time);
        latest.add(value, time);
    }

    @Override
    public void write(ValueOutput out) {
        earliest.write(out);
        latest.write(out);
    }

    @Override
    public void merge(ValueInput in) {
        earliest.merge(in);
        latest.merge(in);
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        Object change = apply(latest.result(call), '-', earliest.result(call));
        return apply(change, '/', apply(latest.time(), '-', earliest.time()));
    }

    private static @Nullable Object apply(
            @Nullable Object left, char operator, @Nullable Object right) {
        return left == null || right == null ? null : Arithmetic.apply(left, operator, right);
    }
}
