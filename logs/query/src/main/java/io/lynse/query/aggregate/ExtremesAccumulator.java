package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Arithmetic;
import io.lynse.query.expression.Values;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

/** Computes {@code min}, {@code max} and {@code range} of numbers or times. */
final class ExtremesAccumulator extends NumberAccumulator {
    private final TableMemory memory;
    private @Nullable Object min;
    private @Nullable Object max;

    /** A number within these bounds changes neither extreme. NaN makes the range empty. */
    private double innerMin = Double.NaN;

    private double innerMax = Double.NaN;

    ExtremesAccumulator(TableMemory memory) {
        this.memory = memory;
    }

    @Override
    void addLong(long number) {
        if (!isInside((double) number)) add(number, RowTime.UNUSED);
    }

    @Override
    void addDouble(double number) {
        if (!isInside(number)) add(number, RowTime.UNUSED);
    }

    private boolean isInside(double number) {
        return number >= innerMin && number <= innerMax;
    }

    @Override
    public void add(Object value, RowTime time) {
        if (min == null || compare(value, min) < 0) {
            min = replace(min, value);
            innerMin = innerBound(value, Double.POSITIVE_INFINITY);
        }
        if (max == null || compare(value, max) > 0) {
            max = replace(max, value);
            innerMax = innerBound(value, Double.NEGATIVE_INFINITY);
        }
    }

    /**
     * From 2^53, different integers round to the same double, so the bound excludes that double.
     */
    private static double innerBound(Object extreme, double inward) {
        double bound = extreme instanceof Number number ? number.doubleValue() : Double.NaN;
        return Math.abs(bound) < 0x1p53 ? bound : Math.nextAfter(bound, inward);
    }

    private Object replace(@Nullable Object previous, Object value) {
        long growth = extraBytes(value) - extraBytes(previous);
        if (growth != 0) memory.add(growth);
        return value;
    }

    /** Only an integer beyond 64 bits, which is a string, has a variable size. */
    private static long extraBytes(@Nullable Object value) {
        return value instanceof String ? QueryBudget.sizeOf(value) : 0;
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
        return min == null || max == null ? null : Arithmetic.apply(max, '-', min);
    }
}
