package io.lynse.query.aggregate;

import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/** Finds the value of a rank in linear expected time, with Hoare's algorithm. */
final class QuickSelect {
    private static final int SORTED_LENGTH_MAX = 16;

    private QuickSelect() {}

    /**
     * Returns the value that sorting a range would put at an index. Reorders the range so that no
     * smaller value follows that index.
     *
     * @param to the end of the range, exclusive
     */
    static double select(double[] values, int from, int to, int index) {
        int low = from;
        int high = to;
        while (high - low > SORTED_LENGTH_MAX) {
            int split = partition(values, low, high);
            if (index < split) high = split;
            else low = split;
        }
        Arrays.sort(values, low, high);
        return values[index];
    }

    /**
     * Returns a position strictly inside the range, such that no value before it is greater than
     * one after it. The pivot is random, so no order of the input is slow.
     */
    private static int partition(double[] values, int from, int to) {
        swap(values, from, ThreadLocalRandom.current().nextInt(from, to));
        long pivot = key(values[from]);
        int left = from;
        int right = to - 1;
        while (true) {
            while (key(values[left]) < pivot) left++;
            while (key(values[right]) > pivot) right--;
            if (left >= right) return right + 1;
            swap(values, left++, right--);
        }
    }

    /** Returns a number with the order of {@link Double#compare}, which puts -0.0 before 0.0. */
    private static long key(double value) {
        long bits = Double.doubleToRawLongBits(value);
        return bits ^ ((bits >> 63) >>> 1);
    }

    private static void swap(double[] values, int a, int b) {
        double value = values[a];
        values[a] = values[b];
        values[b] = value;
    }
}
