package io.lynse.query.aggregate;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Values;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;

/** Computes {@code min}, {@code max} and {@code range} of numbers or times. */
final class ExtremesAccumulator implements Accumulator {
    private @Nullable Object min;
    private @Nullable Object max;

    @Override
    public void add(Object value, RowTime time) {
        if (min == null || compare(value, min) < 0) min = value;
        if (max == null || compare(value, max) > 0) max = value;
    }

    private static int compare(Object left, Object right) {
        return left instanceof Number a && right instanceof Number b
                ? Values.compareNumbers(a, b)
                : Values.compareForSort(left, right, false);
    }

    @Override
    public void write(ValueOutput out) {
        out.writeValue(min).writeValue(max);
    }

    @Override
    public void merge(ValueInput in) {
        for (int i = 0; i < 2; i++) {
            Object value = in.readNullableValue();
            if (value != null) add(value, RowTime.UNUSED);
        }
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        if (call.kind() == AggregateCall.Kind.MIN) return min;
        return call.kind() == AggregateCall.Kind.MAX ? max : range();
    }

    /** Returns the difference, which is in seconds for times. */
    private @Nullable Object range() {
        if (min instanceof Instant first && max instanceof Instant last)
            return Values.number(Instant.EPOCH.plus(Duration.between(first, last)));
        Number low = Values.number(min);
        Number high = Values.number(max);
        if (low == null || high == null) return null;
        // A negative difference has overflowed.
        if (low instanceof Long a && high instanceof Long b && b - a >= 0) return b - a;
        return Accumulator.finite(high.doubleValue() - low.doubleValue());
    }
}
