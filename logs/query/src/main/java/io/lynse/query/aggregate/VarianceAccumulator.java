package io.lynse.query.aggregate;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

/**
 * Computes the variance and standard deviation with Welford's update and the merge of Chan et al.
 * Unlike a sum of squares, these stay accurate when the mean is large.
 */
final class VarianceAccumulator extends NumberAccumulator {
    private long count;
    private double mean;
    private double squaredDeviations;

    @Override
    void addLong(long number) {
        addDouble((double) number);
    }

    @Override
    void addDouble(double number) {
        double delta = number - mean;
        count++;
        mean += delta / count;
        squaredDeviations += delta * (number - mean);
    }

    @Override
    public void write(ValueOutput out) {
        out.writeLong(count).writeDouble(mean).writeDouble(squaredDeviations);
    }

    @Override
    public void merge(ValueInput in) {
        long otherCount = in.readLong();
        double delta = in.readDouble() - mean;
        squaredDeviations += in.readDouble();
        if (otherCount == 0) return;
        double otherShare = (double) otherCount / (count + otherCount);
        squaredDeviations += count * otherShare * delta * delta;
        mean += delta * otherShare;
        count += otherCount;
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        AggregateCall.Kind kind = call.kind();
        boolean isSample = kind == AggregateCall.Kind.VAR || kind == AggregateCall.Kind.STDEV;
        long divisor = isSample ? count - 1 : count;
        if (divisor < 1) return null;
        double variance = squaredDeviations / divisor;
        boolean isVariance = kind == AggregateCall.Kind.VAR || kind == AggregateCall.Kind.VARP;
        return Accumulator.finite(isVariance ? variance : Math.sqrt(variance));
    }
}
