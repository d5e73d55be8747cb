package io.lynse.query.aggregate;

import java.util.Arrays;

/**
 * Counts how often each of a limited number of distinct doubles occurs. Not thread-safe.
 *
 * <p>The hash table uses linear probing. A slot is the bits of a value followed by its count, so
 * that an update touches one cache line. A count of 0 marks a free slot.
 */
final class ValueCounts {
    static final int DISTINCT_MAX = 6_144;

    private static final int INITIAL_SLOTS = 64;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private final TableMemory memory;
    private long[] table = new long[2 * INITIAL_SLOTS];
    private int distinct;

    ValueCounts(TableMemory memory) {
        this.memory = memory;
        memory.add(bytes());
    }

    /** Returns the memory that is charged for the table. */
    long bytes() {
        return (long) Long.BYTES * table.length;
    }

    /** Counts the value. Returns false if it would exceed {@link #DISTINCT_MAX}. */
    boolean tryAdd(double value) {
        long bits = Double.doubleToRawLongBits(value);
        int at = find(table, bits);
        if (table[at + 1] == 0) return tryInsert(at, bits);
        table[at + 1]++;
        return true;
    }

    private boolean tryInsert(int at, long bits) {
        if (distinct == DISTINCT_MAX) return false;
        table[at] = bits;
        table[at + 1] = 1;
        int slots = table.length / 2;
        if (++distinct > slots / 4 * 3) grow();
        return true;
    }

    private void grow() {
        memory.add(bytes());
        var larger = new long[2 * table.length];
        for (int from = 0; from < table.length; from += 2) {
            if (table[from + 1] == 0) continue;
            int to = find(larger, table[from]);
            larger[to] = table[from];
            larger[to + 1] = table[from + 1];
        }
        table = larger;
    }

    /** Returns the index of the value's slot, or of the free slot where it belongs. */
    private static int find(long[] table, long bits) {
        int mask = table.length - 2;
        // The low bits of a round number are zero, so the high bits are folded in first.
        long hash = (bits ^ (bits >>> Integer.SIZE)) * MULTIPLIER;
        int at = (int) (hash >>> Long.numberOfLeadingZeros(mask)) & mask;
        while (table[at] != bits && table[at + 1] != 0) at = (at + 2) & mask;
        return at;
    }

    long countOf(double value) {
        return table[find(table, Double.doubleToRawLongBits(value)) + 1];
    }

    /** Returns the distinct values in ascending order. */
    double[] sortedValues() {
        var values = new double[distinct];
        int size = 0;
        for (int at = 0; at < table.length; at += 2) {
            if (table[at + 1] != 0) values[size++] = Double.longBitsToDouble(table[at]);
        }
        Arrays.sort(values);
        return values;
    }
}
