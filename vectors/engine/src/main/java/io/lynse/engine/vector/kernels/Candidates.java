package io.lynse.engine.vector.kernels;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The rows that may still be among the best k, with lower and upper bounds on their distance keys.
 * The k-th smallest upper bound is the pruning limit: a row whose lower bound exceeds it is
 * excluded. Excluded rows are removed only when the arrays fill up, so the size stays close to the
 * number of survivors. If too many survive, as for a zero query, the owner must {@link #retain}
 * only the best.
 */
final class Candidates {

    private static final int INITIAL_CAPACITY = 256;

    /** For embeddings, a few dozen rows more than k survive. */
    private static final int CAPACITY_MAX = 1_024;

    private final int k;
    private final double maxKey;

    /** A max-heap of the k smallest upper bounds. */
    private double[] highs;

    private int highCount;

    private int[] rows = new int[INITIAL_CAPACITY];
    private double[] low = new double[INITIAL_CAPACITY];
    private double[] high = new double[INITIAL_CAPACITY];
    private int size;

    /**
     * @param k the number of results, at least 1
     * @param maxKey the largest acceptable distance key
     */
    Candidates(int k, double maxKey) {
        this.k = k;
        this.maxKey = maxKey;
        this.highs = new double[Math.min(k, INITIAL_CAPACITY)];
    }

    /** Returns the distance key above which no row can be among the best k. */
    double limit() {
        return highCount < k ? maxKey : Math.min(maxKey, highs[0]);
    }

    int size() {
        return size;
    }

    int row(int candidate) {
        return rows[candidate];
    }

    double low(int candidate) {
        return low[candidate];
    }

    double high(int candidate) {
        return high[candidate];
    }

    /** Adds a row and returns whether the limit may have tightened. */
    boolean add(int row, double rowLow, double rowHigh) {
        if (size == rows.length) pruneOrGrow();
        rows[size] = row;
        low[size] = rowLow;
        high[size] = rowHigh;
        size++;
        if (highCount < k) {
            if (highCount == highs.length) {
                highs = Arrays.copyOf(highs, (int) Math.min(k, highs.length * 2L));
            }
            highs[highCount] = rowHigh;
            siftUp(highCount++);
            return highCount == k;
        }
        if (rowHigh >= highs[0]) return false;
        highs[0] = rowHigh;
        siftDown();
        return true;
    }

    /** Returns whether the next {@link #add} would grow the arrays beyond their limit. */
    boolean isFull() {
        if (size < rows.length || size < Math.max(CAPACITY_MAX, 4L * k)) return false;
        prune();
        return size > rows.length / 2;
    }

    /** Removes all other rows. The limit stays valid, because it needs only k distinct rows. */
    void retain(int[] keptRows) {
        int[] sorted = keptRows.clone();
        Arrays.sort(sorted);
        keepIf(i -> Arrays.binarySearch(sorted, rows[i]) >= 0);
    }

    /** Adds the candidates that another thread found in different rows. */
    void addAll(Candidates other) {
        for (int i = 0; i < other.size; i++) add(other.rows[i], other.low[i], other.high[i]);
    }

    private void prune() {
        float limit = Math.nextUp((float) limit());
        keepIf(i -> !(low[i] > limit));
    }

    private void keepIf(IntPredicate candidate) {
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if (!candidate.test(i)) continue;
            rows[kept] = rows[i];
            low[kept] = low[i];
            high[kept] = high[i];
            kept++;
        }
        size = kept;
    }

    private void pruneOrGrow() {
        prune();
        if (size <= rows.length / 2) return;
        int capacity = Math.multiplyExact(rows.length, 2);
        rows = Arrays.copyOf(rows, capacity);
        low = Arrays.copyOf(low, capacity);
        high = Arrays.copyOf(high, capacity);
    }

    private void siftUp(int index) {
        double value = highs[index];
        int child = index;
        while (child > 0) {
            int parent = (child - 1) >>> 1;
            if (highs[parent] >= value) break;
            highs[child] = highs[parent];
            child = parent;
        }
        highs[child] = value;
    }

    private void siftDown() {
        double value = highs[0];
        int parent = 0;
        while (true) {
            int child = 2 * parent + 1;
            if (child >= highCount) break;
            if (child + 1 < highCount && highs[child + 1] > highs[child]) child++;
            if (highs[child] <= value) break;
            highs[parent] = highs[child];
            parent = child;
        }
        highs[parent] = value;
    }
}
