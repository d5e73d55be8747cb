package io.lynse.query.aggregate;

import java.util.Arrays;

/**
 * Sorts some thousand numbers several times faster than a comparison sort.
 *
 * <p>Two counting passes order the numbers by the highest 22 bits of their distance from the
 * minimum. That separates most numbers, and the remaining runs are sorted in the same way.
 */
final class RadixSort {
    private static final int DIGIT_BITS = 11;
    private static final int DIGIT_MASK = (1 << DIGIT_BITS) - 1;
    private static final int COMPARED_LENGTH_MAX = 256;

    private RadixSort() {}

    static void sort(long[] numbers) {
        sort(numbers, 0, numbers.length);
    }

    private static void sort(long[] numbers, int from, int to) {
        if (to - from <= COMPARED_LENGTH_MAX) {
            Arrays.sort(numbers, from, to);
            return;
        }
        long min = numbers[from];
        long max = min;
        for (int i = from; i < to; i++) {
            min = Math.min(min, numbers[i]);
            max = Math.max(max, numbers[i]);
        }
        if (min == max) return;
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(max - min) - 2 * DIGIT_BITS);
        var scratch = new long[to - from];
        sortByDigit(numbers, from, scratch, 0, scratch.length, min, shift);
        sortByDigit(scratch, 0, numbers, from, scratch.length, min, shift + DIGIT_BITS);
        if (shift > 0) sortRuns(numbers, from, to, min, shift);
    }

    /** Copies a range in the order of one digit. Numbers with the same digit keep their order. */
    private static void sortByDigit(
            long[] source,
            int from,
            long[] target,
            int targetFrom,
            int length,
            long min,
            int shift) {
        var positions = new int[DIGIT_MASK + 1];
        for (int i = from; i < from + length; i++)
            positions[(int) ((source[i] - min) >>> shift) & DIGIT_MASK]++;
        for (int digit = 0, next = targetFrom; digit < positions.length; digit++) {
            int count = positions[digit];
            positions[digit] = next;
            next += count;
        }
        for (int i = from; i < from + length; i++)
            target[positions[(int) ((source[i] - min) >>> shift) & DIGIT_MASK]++] = source[i];
    }

    /** Sorts each run of numbers that have the same sorted bits, unless it is already in order. */
    private static void sortRuns(long[] numbers, int from, int to, long min, int shift) {
        for (int i = from + 1; i < to; i++) {
            if (numbers[i - 1] <= numbers[i]) continue;
            long prefix = (numbers[i] - min) >>> shift;
            int start = i;
            while (start > from && (numbers[start - 1] - min) >>> shift == prefix) start--;
            while (i + 1 < to && (numbers[i + 1] - min) >>> shift == prefix) i++;
            sort(numbers, start, i + 1);
        }
    }
}
