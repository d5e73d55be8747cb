package io.lynse.query.aggregate;

import com.tdunning.math.stats.MergingDigest;
import com.tdunning.math.stats.ScaleFunction;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Computes percentiles: exactly for up to 10,000 values, and from centroids for more.
 *
 * <p>Measurements such as durations repeat, so the values beyond that limit are first counted in a
 * hash table, which is much cheaper than a t-digest. If too many values are distinct, the counts
 * become centroids, and a t-digest takes the remaining values.
 *
 * <p>The centroids of merged digests are only collected, a few hundred from each. Compressing them
 * again would add error.
 */
final class PercentileAccumulator implements Accumulator {
    private static final int EXACT_VALUES_MAX = 10_000;

    /**
     * With the scale function K_1, a centroid holds at most pi/500 of the values. This keeps the
     * rank error below 1% at the median too, where the default scale function is coarse.
     */
    private static final int COMPRESSION = 500;

    private static final int DIGEST_BYTES = 160 << 10;
    private static final double[] NONE = {};

    private static final int CENTROID_BYTES = 40;

    /** The mean and the number of some neighboring values. */
    private record WeightedMean(double mean, long weight) {}

    private final TableMemory memory;
    private final int exactValuesMax;
    private final List<WeightedMean> merged = new ArrayList<>();
    private double[] values = NONE;
    private int count;
    private @Nullable ValueCounts counts;
    private @Nullable MergingDigest digest;

    PercentileAccumulator(TableMemory memory) {
        this(memory, EXACT_VALUES_MAX);
    }

    private PercentileAccumulator(TableMemory memory, int exactValuesMax) {
        this.memory = memory;
        this.exactValuesMax = exactValuesMax;
    }

    /** Returns an accumulator that keeps as many values as the memory budget allows. */
    static PercentileAccumulator exact(TableMemory memory) {
        return new PercentileAccumulator(memory, 1 << 30);
    }

    @Override
    public void add(Object value, RowTime time) {
        addNumber(((Number) value).doubleValue());
    }

    private void addNumber(double number) {
        if (count < values.length) values[count++] = number;
        else if (counts == null || !counts.tryAdd(number)) addBeyondCapacity(number);
    }

    private void addBeyondCapacity(double number) {
        if (counts != null) startDigest(counts);
        if (digest != null) {
            digest.add(number);
            return;
        }
        if (count == exactValuesMax) {
            startCounting();
        } else {
            int capacity = Math.clamp(2L * count, 4, exactValuesMax);
            memory.add((long) Double.BYTES * (capacity - count));
            values = Arrays.copyOf(values, capacity);
        }
        addNumber(number);
    }

    private void startCounting() {
        double[] exact = values;
        int size = count;
        values = NONE;
        count = 0;
        memory.add((long) -Double.BYTES * exact.length);
        counts = new ValueCounts(memory);
        for (int i = 0; i < size; i++) addNumber(exact[i]);
    }

    private void startDigest(ValueCounts full) {
        int before = merged.size();
        addCentroids(full, merged);
        memory.add(DIGEST_BYTES + (long) CENTROID_BYTES * (merged.size() - before) - full.bytes());
        counts = null;
        digest = new MergingDigest(COMPRESSION);
        digest.setScaleFunction(ScaleFunction.K_1);
    }

    /** Returns all values as centroids, sorted by their means. */
    private List<WeightedMean> centroids() {
        if (count > 0) startCounting();
        var all = new ArrayList<>(merged);
        if (counts != null) addCentroids(counts, all);
        if (digest != null) addCentroids(digest, all);
        all.sort(Comparator.comparingDouble(WeightedMean::mean));
        return all;
    }

    /**
     * Combines neighboring values up to the weight that the digest allows at their rank. A heavier
     * value gets a centroid of weight 1 at each end, so that interpolation returns exactly that
     * value for all of its ranks.
     */
    private static void addCentroids(ValueCounts counts, List<WeightedMean> centroids) {
        double[] sorted = counts.sortedValues();
        var weights = new long[sorted.length];
        long total = 0;
        for (int i = 0; i < sorted.length; i++) {
            weights[i] = counts.countOf(sorted[i]);
            total += weights[i];
        }
        long rank = 0;
        for (int next = 0; next < sorted.length; ) {
            double weightMax =
                    2 * Math.PI / COMPRESSION * Math.sqrt((double) rank * (total - rank));
            double mean = sorted[next];
            long weight = weights[next++];
            for (; next < sorted.length && weight + weights[next] <= weightMax; next++) {
                weight += weights[next];
                double share = (double) weights[next] / weight;
                mean = Math.min(mean * (1 - share) + sorted[next] * share, sorted[next]);
            }
            if (weight > Math.max(2, weightMax)) {
                centroids.add(new WeightedMean(mean, 1));
                centroids.add(new WeightedMean(mean, weight - 2));
                centroids.add(new WeightedMean(mean, 1));
            } else {
                centroids.add(new WeightedMean(mean, weight));
            }
            rank += weight;
        }
    }

    /**
     * Reads the digest's serialized form: a format code, the minimum, the maximum, the compression,
     * a count, and pairs of a weight and a mean. {@link MergingDigest#centroids} would round the
     * means, so that a percentile of equal values would differ from that value.
     */
    private static void addCentroids(MergingDigest digest, List<WeightedMean> centroids) {
        ByteBuffer bytes = ByteBuffer.allocate(digest.byteSize());
        digest.asBytes(bytes);
        bytes.position(Integer.BYTES + 3 * Double.BYTES);
        for (int left = bytes.getInt(); left > 0; left--) {
            long weight = (long) bytes.getDouble();
            centroids.add(new WeightedMean(bytes.getDouble(), weight));
        }
    }

    @Override
    public void write(ValueOutput out) {
        out.writeBoolean(isApproximate());
        if (!isApproximate()) {
            out.writeLong(count).writeDoubles(values, count);
            return;
        }
        List<WeightedMean> centroids = centroids();
        out.writeLong(centroids.size());
        for (WeightedMean centroid : centroids)
            out.writeDouble(centroid.mean).writeLong(centroid.weight);
    }

    @Override
    public void merge(ValueInput in) {
        boolean centroids = in.readBoolean();
        int size = in.readCount();
        if (centroids) {
            memory.add((long) CENTROID_BYTES * size);
            for (int i = 0; i < size; i++)
                merged.add(new WeightedMean(in.readDouble(), in.readLong()));
        } else if (!isApproximate() && count + size <= exactValuesMax) {
            if (count + size > values.length) {
                memory.add((long) Double.BYTES * (count + size - values.length));
                values = Arrays.copyOf(values, count + size);
            }
            in.readDoubles(values, count, size);
            count += size;
        } else {
            for (int i = 0; i < size; i++) addNumber(in.readDouble());
        }
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        if (isApproximate()) return Accumulator.finite(estimate(call.percentile()));
        if (count == 0) return null;
        // In binary arithmetic, 99.9 percent of 1,000 would not be a whole rank.
        double hundredths =
                BigDecimal.valueOf(call.percentile())
                        .multiply(BigDecimal.valueOf(count - 1L))
                        .doubleValue();
        int rank = (int) (hundredths / 100);
        double below = QuickSelect.select(values, 0, count, rank);
        if (hundredths % 100 == 0) return below;
        double above = QuickSelect.select(values, rank + 1, count, rank + 1);
        return Accumulator.finite(below + (above - below) * (hundredths % 100 / 100.0));
    }

    /** Interpolates between two centroids, each of which stands at the middle of its ranks. */
    private double estimate(double percentile) {
        List<WeightedMean> centroids = centroids();
        double rank =
                centroids.stream().mapToLong(WeightedMean::weight).sum() * (percentile / 100.0);
        double middle = centroids.getFirst().weight / 2.0;
        if (rank <= middle) return centroids.getFirst().mean;
        for (int i = 1; i < centroids.size(); i++) {
            WeightedMean below = centroids.get(i - 1);
            WeightedMean above = centroids.get(i);
            double distance = (below.weight + above.weight) / 2.0;
            if (rank <= middle + distance)
                return below.mean + (above.mean - below.mean) * ((rank - middle) / distance);
            middle += distance;
        }
        return centroids.getLast().mean;
    }

    @Override
    public boolean isApproximate() {
        return counts != null || digest != null || !merged.isEmpty();
    }
}
