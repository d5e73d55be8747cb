package io.lynse.query.aggregate;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.nio.ByteBuffer;

/**
 * Computes {@code sum} and {@code avg}. Integers are added in 128 bits, so their sum does not
 * depend on the order. Doubles use Neumaier's compensated summation.
 */
final class SumAccumulator extends NumberAccumulator {
    private long count;
    private long high;

    /** The unsigned lower half of the sum of the integers. */
    private long low;

    private boolean hasDoubles;
    private double sum;
    private double compensation;

    @Override
    void addLong(long number) {
        count++;
        addInteger(number >> 63, number);
    }

    @Override
    void addDouble(double number) {
        count++;
        hasDoubles = true;
        addCompensated(number);
    }

    private void addInteger(long otherHigh, long otherLow) {
        low += otherLow;
        high += otherHigh + (Long.compareUnsigned(low, otherLow) < 0 ? 1 : 0);
    }

    private void addCompensated(double value) {
        double next = sum + value;
        if (Double.isFinite(sum) && Double.isFinite(value))
            compensation +=
                    Math.abs(sum) >= Math.abs(value) ? (sum - next) + value : (value - next) + sum;
        sum = next;
    }

    @Override
    public void write(ValueOutput out) {
        out.writeLong(count).writeLong(high).writeLong(low).writeBoolean(hasDoubles);
        if (hasDoubles) out.writeDouble(sum).writeDouble(compensation);
    }

    @Override
    public void merge(ValueInput in) {
        count += in.readLong();
        addInteger(in.readLong(), in.readLong());
        if (!in.readBoolean()) return;
        hasDoubles = true;
        addCompensated(in.readDouble());
        compensation += in.readDouble();
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        // Only LogQL has infinite samples. After an overflow, the compensation is not finite.
        if (call.kind() == AggregateCall.Kind.SUM
                && Double.isInfinite(sum)
                && Double.isFinite(compensation)) return sum;
        boolean fitsLong = high == low >> 63;
        boolean isSum = call.kind() != AggregateCall.Kind.AVG;
        if (isSum && fitsLong && !hasDoubles) return low;
        double integers = fitsLong ? (double) low : wideSum().doubleValue();
        double total = integers + sum + compensation;
        if (isSum) return Accumulator.finite(total);
        return count == 0 ? null : Accumulator.finite(total / count);
    }

    private BigInteger wideSum() {
        return new BigInteger(ByteBuffer.allocate(16).putLong(high).putLong(low).array());
    }
}
