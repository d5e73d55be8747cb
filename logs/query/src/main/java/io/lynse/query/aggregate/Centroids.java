package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;

import java.util.Arrays;

/** Values, each of which stands for as many neighboring values as its weight. */
final class Centroids {

    /** Covers the spare capacity of the arrays. */
    static final int ENTRY_BYTES = 40;

    private double[] values;
    private long[] weights;
    private boolean ascending = true;
    private int size;
    private long totalWeight;

    Centroids(int capacity) {
        values = new double[capacity];
        weights = new long[capacity];
    }

    /** Adds the entries that {@link #write} wrote after their number. */
    void read(ValueInput in, int count) {
        for (int i = 0; i < count; i++) add(in.readDouble(), in.readLong());
    }

    void write(ValueOutput out) {
        sort();
        out.writeLong(size);
        for (int i = 0; i < size; i++) out.writeDouble(values[i]).writeLong(weights[i]);
    }

    void add(double value, long weight) {
        if (size == values.length) {
            values = Arrays.copyOf(values, 2 * size + 1);
            weights = Arrays.copyOf(weights, values.length);
        }
        if (size > 0 && Double.compare(value, values[size - 1]) < 0) ascending = false;
        values[size] = value;
        weights[size++] = weight;
        totalWeight += weight;
    }

    void addAll(Centroids other) {
        for (int i = 0; i < other.size; i++) add(other.values[i], other.weights[i]);
    }

    /** Equal values keep their order. The entries of a single summary need no sorting. */
    private void sort() {
        if (ascending) return;
        QueryWork.count(8L * size);
        double[] oldValues = values.clone();
        long[] oldWeights = weights.clone();
        var order = new Integer[size];
        Arrays.setAll(order, i -> i);
        Arrays.sort(order, (a, b) -> Double.compare(oldValues[a], oldValues[b]));
        for (int i = 0; i < size; i++) {
            values[i] = oldValues[order[i]];
            weights[i] = oldWeights[order[i]];
        }
        ascending = true;
    }

    /** Interpolates between two centroids, each of which stands at the middle of its ranks. */
    double estimate(double percentile) {
        sort();
        double rank = totalWeight * (percentile / 100.0);
        double middle = weights[0] / 2.0;
        if (rank <= middle) return values[0];
        for (int i = 1; i < size; i++) {
            double distance = (weights[i - 1] + weights[i]) / 2.0;
            if (rank <= middle + distance)
                return interpolate(values[i - 1], values[i], (rank - middle) / distance);
            middle += distance;
        }
        return values[size - 1];
    }

    static double interpolate(double below, double above, double share) {
        // The difference of two huge numbers with opposite signs overflows.
        return Double.isFinite(above - below)
                ? below + (above - below) * share
                : below * (1 - share) + above * share;
    }
}
