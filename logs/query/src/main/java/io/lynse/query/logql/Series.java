package io.lynse.query.logql;

import io.lynse.query.logql.label.Labels;

import java.util.Arrays;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;

/** The points of one series, in time order. A value can be NaN or infinite. */
public final class Series {
    private final SortedMap<String, String> labels;
    private long[] timesNanos = new long[1];
    private double[] values = new double[1];
    private int size;

    Series(Labels labels) {
        this.labels = Collections.unmodifiableSortedMap(labels.toMap());
    }

    void add(long timeNanos, double value) {
        if (size == values.length) {
            timesNanos = Arrays.copyOf(timesNanos, size + size / 2 + 1);
            values = Arrays.copyOf(values, timesNanos.length);
        }
        timesNanos[size] = timeNanos;
        values[size++] = value;
    }

    public SortedMap<String, String> labels() {
        return labels;
    }

    public int size() {
        return size;
    }

    public long timeNanos(int index) {
        return timesNanos[Objects.checkIndex(index, size)];
    }

    public double value(int index) {
        return values[Objects.checkIndex(index, size)];
    }
}
