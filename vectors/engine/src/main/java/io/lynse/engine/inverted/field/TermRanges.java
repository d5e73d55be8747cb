package io.lynse.engine.inverted.field;

import java.util.Arrays;
import java.util.List;

/** An immutable set of the term numbers of one {@link FieldIndex}, stored as ranges. */
public final class TermRanges {

    public static final TermRanges NONE = new TermRanges(new int[0]);

    private interface Membership {
        boolean includes(boolean inFirst, boolean inSecond);
    }

    // Strictly ascending. Each pair is the start of a range and its exclusive end.
    private final int[] bounds;

    private TermRanges(int[] bounds) {
        this.bounds = bounds;
    }

    /** Returns the terms from {@code from} up to, but excluding, {@code to}. */
    static TermRanges of(int from, int to) {
        return from < to ? new TermRanges(new int[] {from, to}) : NONE;
    }

    /** Returns the union of many sets in O(n log n). */
    public static TermRanges unionOf(List<TermRanges> sets) {
        if (sets.size() <= 1) return sets.isEmpty() ? NONE : sets.getFirst();
        int half = sets.size() / 2;
        return unionOf(sets.subList(0, half)).or(unionOf(sets.subList(half, sets.size())));
    }

    public TermRanges or(TermRanges other) {
        return combine(other, (first, second) -> first || second);
    }

    public TermRanges and(TermRanges other) {
        return combine(other, (first, second) -> first && second);
    }

    public TermRanges andNot(TermRanges other) {
        return combine(other, (first, second) -> first && !second);
    }

    public boolean isEmpty() {
        return bounds.length == 0;
    }

    int rangeCount() {
        return bounds.length / 2;
    }

    int from(int range) {
        return bounds[2 * range];
    }

    int to(int range) {
        return bounds[2 * range + 1];
    }

    private TermRanges combine(TermRanges other, Membership membership) {
        var result = new int[bounds.length + other.bounds.length];
        int length = 0;
        int i = 0;
        int j = 0;
        while (i < bounds.length || j < other.bounds.length) {
            int first = i < bounds.length ? bounds[i] : Integer.MAX_VALUE;
            int second = j < other.bounds.length ? other.bounds[j] : Integer.MAX_VALUE;
            if (first <= second) i++;
            if (second <= first) j++;
            // After an odd number of bounds, the position is inside a range.
            if (membership.includes(i % 2 == 1, j % 2 == 1) != (length % 2 == 1)) {
                result[length++] = Math.min(first, second);
            }
        }
        return new TermRanges(Arrays.copyOf(result, length));
    }
}
