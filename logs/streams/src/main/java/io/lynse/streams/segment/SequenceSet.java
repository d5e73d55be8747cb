package io.lynse.streams.segment;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/** A set of sequence numbers, stored as runs of consecutive numbers. Immutable. */
public final class SequenceSet {
    // The first number of each run, and the number after its last. Strictly ascending.
    private final long[] bounds;

    private SequenceSet(long[] bounds) {
        this.bounds = bounds;
    }

    /** Returns the set of the numbers, which must be distinct and ascending. */
    public static SequenceSet of(long... ascending) {
        var bounds = new long[2 * ascending.length];
        int size = 0;
        for (long sequence : ascending) {
            if (size == 0 || bounds[size - 1] != sequence) {
                bounds[size] = sequence;
                size += 2;
            }
            bounds[size - 1] = sequence + 1;
        }
        return new SequenceSet(Arrays.copyOf(bounds, size));
    }

    /**
     * Reverses {@link #deltas}.
     *
     * @throws IllegalArgumentException unless the values describe at least one run
     */
    public static SequenceSet fromDeltas(long[] deltas) {
        if (deltas.length == 0 || deltas.length % 2 != 0)
            throw new IllegalArgumentException("the runs of sequence numbers are incomplete");
        var bounds = new long[deltas.length];
        long previous = 0;
        for (int i = 0; i < deltas.length; i++) {
            bounds[i] = previous + deltas[i];
            if (bounds[i] <= previous)
                throw new IllegalArgumentException("the runs of sequence numbers do not ascend");
            previous = bounds[i];
        }
        return new SequenceSet(bounds);
    }

    /** Returns, for each run, its distance from the end of the previous run and its length. */
    public long[] deltas() {
        var deltas = new long[bounds.length];
        Arrays.setAll(deltas, i -> i == 0 ? bounds[0] : bounds[i] - bounds[i - 1]);
        return deltas;
    }

    public int runs() {
        return bounds.length / 2;
    }

    public long size() {
        return count(0, Long.MAX_VALUE);
    }

    public boolean contains(long sequence) {
        return boundsUpTo(sequence) % 2 == 1;
    }

    /** Returns how many numbers are in the range, which is inclusive. */
    public long count(long first, long last) {
        long count = 0;
        for (int i = boundsUpTo(first) & ~1; i < bounds.length && bounds[i] <= last; i += 2)
            count += Math.min(bounds[i + 1] - 1, last) - Math.max(bounds[i], first) + 1;
        return count;
    }

    private int boundsUpTo(long sequence) {
        int found = Arrays.binarySearch(bounds, sequence);
        return found >= 0 ? found + 1 : -found - 1;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SequenceSet set && Arrays.equals(bounds, set.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }
}
