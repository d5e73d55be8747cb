package io.lynse.query.aggregate;

import com.tdunning.math.stats.Centroid;
import com.tdunning.math.stats.MergingDigest;
import com.tdunning.math.stats.ScaleFunction;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Collection;

/** Computes percentiles: exactly for up to 10,000 values, and with a t-digest for more. */
final class PercentileAccumulator implements Accumulator {
    private static final int EXACT_VALUES_MAX = 10_000;

    /**
     * With the scale function K_1, a centroid holds at most pi/500 of the values. This keeps the
     * rank error below 1% at the median too, where the default scale function is coarse.
     */
    private static final int COMPRESSION = 500;

    private static final int DIGEST_BYTES = 160 << 10;
    private static final double[] NONE = {};

    private final TableMemory memory;
    private double[] values = NONE;
    private int count;
    private @Nullable MergingDigest digest;

    PercentileAccumulator(TableMemory memory) {
        this.memory = memory;
    }

    @Override
    public void add(Object value, RowTime time) {
        addNumber(((Number) value).doubleValue());
    }

    private void addNumber(double number) {
        if (digest != null || count == EXACT_VALUES_MAX) {
            digest().add(number);
            return;
        }
        if (count == values.length) {
            int capacity = Math.clamp(2L * count, 4, EXACT_VALUES_MAX);
            memory.add((long) Double.BYTES * (capacity - count));
            values = Arrays.copyOf(values, capacity);
        }
        values[count++] = number;
    }

    /** Returns the digest, and first moves the exact values into it if there is none. */
    private MergingDigest digest() {
        if (digest != null) return digest;
        memory.add(DIGEST_BYTES - (long) Double.BYTES * values.length);
        var created = new MergingDigest(COMPRESSION);
        created.setScaleFunction(ScaleFunction.K_1);
        for (int i = 0; i < count; i++) created.add(values[i]);
        values = NONE;
        count = 0;
        digest = created;
        return created;
    }

    @Override
    public void write(ValueOutput out) {
        out.writeBoolean(digest != null);
        if (digest == null) {
            out.writeLong(count);
            for (int i = 0; i < count; i++) out.writeDouble(values[i]);
            return;
        }
        Collection<Centroid> centroids = digest.centroids();
        out.writeLong(centroids.size());
        for (Centroid centroid : centroids)
            out.writeDouble(centroid.mean()).writeLong(centroid.count());
    }

    @Override
    public void merge(ValueInput in) {
        boolean centroids = in.readBoolean();
        for (int left = in.readCount(); left > 0; left--) {
            if (centroids) digest().add(in.readDouble(), in.readInt());
            else addNumber(in.readDouble());
        }
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        if (digest != null) return Accumulator.finite(digest.quantile(call.percentile() / 100.0));
        if (count == 0) return null;
        Arrays.sort(values, 0, count);
        int hundredths = (count - 1) * call.percentile();
        double below = values[hundredths / 100];
        if (hundredths % 100 == 0) return below;
        double above = values[hundredths / 100 + 1];
        return Accumulator.finite(below + (above - below) * (hundredths % 100 / 100.0));
    }

    @Override
    public boolean isApproximate() {
        return digest != null;
    }
}
