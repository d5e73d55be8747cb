package io.lynse.engine.vector.kernels;

import io.lynse.model.index.Metric;

import java.util.Arrays;

/**
 * Keeps the best k rows, ordered by exact distance key and then by tie order. It is a binary heap
 * with the worst row at the root.
 */
final class BestRows {

    private final int k;
    private final TieOrder ties;
    private float[] keys;
    private int[] rows;
    private int size;

    BestRows(int k, TieOrder ties) {
        this.k = k;
        this.ties = ties;
        this.keys = new float[Math.min(k, 64)];
        this.rows = new int[Math.min(k, 64)];
    }

    /** Returns the largest distance key that can still enter the result. */
    float limit() {
        return size < k ? Float.POSITIVE_INFINITY : keys[0];
    }

    void offer(float key, int row) {
        if (size < k) {
            if (size == rows.length) grow();
            keys[size] = key;
            rows[size] = row;
            siftUp(size++);
        } else if (k > 0 && isWorse(keys[0], rows[0], key, row)) {
            keys[0] = key;
            rows[0] = row;
            siftDown(size);
        }
    }

    /** Empties the heap and returns the rows, best first. */
    SegmentHits drain(Metric metric) {
        int count = size;
        for (int end = count - 1; end > 0; end--) {
            swap(0, end);
            siftDown(end);
        }
        size = 0;
        var scores = new float[count];
        for (int i = 0; i < count; i++) scores[i] = ExactScore.distanceKey(metric, keys[i]);
        return new SegmentHits(Arrays.copyOf(rows, count), scores);
    }

    private void grow() {
        int capacity = (int) Math.min(k, rows.length * 2L);
        keys = Arrays.copyOf(keys, capacity);
        rows = Arrays.copyOf(rows, capacity);
    }

    private void siftUp(int index) {
        int child = index;
        while (child > 0) {
            int parent = (child - 1) >>> 1;
            if (!isWorse(child, parent)) return;
            swap(child, parent);
            child = parent;
        }
    }

    private void siftDown(int end) {
        int parent = 0;
        while (true) {
            int child = 2 * parent + 1;
            if (child >= end) return;
            if (child + 1 < end && isWorse(child + 1, child)) child++;
            if (!isWorse(child, parent)) return;
            swap(child, parent);
            parent = child;
        }
    }

    private boolean isWorse(int a, int b) {
        return isWorse(keys[a], rows[a], keys[b], rows[b]);
    }

    private boolean isWorse(float a, int rowA, float b, int rowB) {
        if (a != b) return a > b; // Treats -0.0 and 0.0 as equal.
        return ties.compare(rowA, rowB) > 0;
    }

    private void swap(int a, int b) {
        float value = keys[a];
        keys[a] = keys[b];
        keys[b] = value;
        int row = rows[a];
        rows[a] = rows[b];
        rows[b] = row;
    }
}
