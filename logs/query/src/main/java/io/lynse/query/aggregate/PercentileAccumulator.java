package io.lynse.query.aggregate;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Computes percentiles: exactly for up to 10,000 values, and within 1% of the rank for more.
 *
 * <p>A value is appended to a buffer, and a full buffer is merged into a {@link RankSummary}. Many
 * measurements are small integers, such as durations in milliseconds. If a group has enough of
 * them, they are counted in an array instead, which is exact, smaller and faster.
 *
 * <p>The encoding has either all values, or centroids. Received centroids are only collected, a few
 * hundred from each shard, because their rank bounds are not sent.
 */
final class PercentileAccumulator extends NumberAccumulator {
    private static final int EXACT_VALUES_MAX = 10_000;

    /** A smaller buffer is not worth a search for integers to count. */
    private static final int COUNTED_BUFFER_MIN = 256;

    private static final int COUNTERS_MAX = 1 << 14;

    /** The counters take no more memory than their values would take in the buffer. */
    private static final int COUNTERS_PER_VALUE_MAX = Double.BYTES / Character.BYTES;

    private static final double[] NO_VALUES = {};
    private static final char[] NO_COUNTERS = {};

    private final TableMemory memory;
    private final int exactValuesMax;

    /** The index is the value. A counter has 16 bits, so that many groups fit in the CPU cache. */
    private char[] counters = NO_COUNTERS;

    private double[] buffer = NO_VALUES;
    private int buffered;
    private RankSummary summary = RankSummary.EMPTY;
    private @Nullable Centroids received;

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
    void addLong(long number) {
        if (number >= 0 && number < counters.length) count((int) number);
        else append((double) number);
    }

    @Override
    void addDouble(double number) {
        if (isIntegerBelow(counters.length, number)) count((int) number);
        else append(number);
    }

    /** Compares bits, so that -0.0 keeps its sign. */
    private static boolean isIntegerBelow(int limit, double number) {
        return number < limit
                && Double.doubleToRawLongBits(number) == Double.doubleToRawLongBits((char) number);
    }

    private void count(int number) {
        if (++counters[number] == Character.MAX_VALUE) summarizeCounters();
    }

    /**
     * Adds the rows of a column for which a counter exists and does not become full. This loop
     * makes no calls and reads no accumulator, so it is twice as fast as {@link #addLong}.
     *
     * @param accumulators the accumulator of each slot, or null
     * @param integers the value of each code, from code 1
     * @return the remaining rows
     */
    static BitSet countRows(
            NumberAccumulator[] accumulators,
            int[] slots,
            long[] integers,
            int[] codes,
            BitSet rows) {
        var counters = new char[accumulators.length][];
        boolean hasCounters = false;
        for (int slot = 0; slot < counters.length; slot++) {
            counters[slot] =
                    accumulators[slot] instanceof PercentileAccumulator each
                            ? each.counters
                            : NO_COUNTERS;
            hasCounters |= counters[slot].length > 0;
        }
        if (!hasCounters) return rows;
        var remaining = new long[Math.ceilDiv(rows.length(), Long.SIZE)];
        RowRun.forEach(
                rows,
                (from, to) -> countRun(counters, slots, integers, codes, from, to, remaining));
        return BitSet.valueOf(remaining);
    }

    private static void countRun(
            char[][] countersOfSlot,
            int[] slots,
            long[] integers,
            int[] codes,
            int from,
            int to,
            long[] remaining) {
        for (int row = from; row < to; row++) {
            char[] counters = countersOfSlot[slots[row]];
            int index = codes[row] - 1;
            if (index < 0) continue;
            long number = integers[index];
            if (Long.compareUnsigned(number, counters.length) < 0
                    && counters[(int) number] < Character.MAX_VALUE - 1) counters[(int) number]++;
            else remaining[row >>> 6] |= 1L << row;
        }
    }

    /** Returns the number of added values, or any number above {@code limit} if there are more. */
    private long countUpTo(int limit) {
        long count = summary.total() + buffered;
        for (int i = 0; i < counters.length && count <= limit; i++) count += counters[i];
        return count;
    }

    private void append(double number) {
        if (buffered == buffer.length) makeRoom();
        buffer[buffered++] = number;
    }

    private void makeRoom() {
        if (tryCountBuffer()) return;
        if (buffered == exactValuesMax) summarizeBuffer();
        else resizeBuffer(Math.clamp(2L * buffered, 4, exactValuesMax));
    }

    /** Moves the buffer's small integers to the counters, if they are at least half of it. */
    private boolean tryCountBuffer() {
        // A full counter goes to the summary, so an accumulator that must stay exact has none.
        if (buffered < COUNTED_BUFFER_MIN || exactValuesMax > EXACT_VALUES_MAX) return false;
        int limit = (int) Math.min(COUNTERS_MAX, COUNTERS_PER_VALUE_MAX * countUpTo(COUNTERS_MAX));
        int integers = 0;
        int largest = 0;
        for (int i = 0; i < buffered; i++) {
            if (!isIntegerBelow(limit, buffer[i])) continue;
            integers++;
            largest = Math.max(largest, (int) buffer[i]);
        }
        if (integers < buffered / 2) return false;
        growCounters(Math.min(limit, 2 * largest + 1));
        int size = buffered;
        buffered = 0;
        for (int i = 0; i < size; i++) addDouble(buffer[i]);
        return true;
    }

    private void growCounters(int length) {
        if (length <= counters.length) return;
        memory.add((long) Character.BYTES * (length - counters.length));
        counters = Arrays.copyOf(counters, length);
    }

    private void resizeBuffer(int capacity) {
        memory.add((long) Double.BYTES * (capacity - buffer.length));
        buffer = Arrays.copyOf(buffer, capacity);
    }

    private void summarizeBuffer() {
        if (buffered > 0) addToSummary(RankSummary.ofValues(buffer, buffered));
        buffered = 0;
    }

    private void summarizeCounters() {
        setSummary(summary.withCounts(counters, NO_VALUES, 0));
        Arrays.fill(counters, (char) 0);
    }

    private void addToSummary(RankSummary more) {
        setSummary(summary.merge(more));
    }

    private void setSummary(RankSummary merged) {
        memory.add(merged.bytes() - summary.bytes());
        summary = merged;
    }

    private void dropCounters() {
        memory.add((long) -Character.BYTES * counters.length);
        counters = NO_COUNTERS;
    }

    /** Moves the counted values to the buffer. The state must be exact. */
    private void expandCounters() {
        int total = (int) countUpTo(exactValuesMax);
        if (total == buffered) return;
        if (total > buffer.length) resizeBuffer(total);
        for (int value = 0; buffered < total; buffered += counters[value++])
            Arrays.fill(buffer, buffered, buffered + counters[value], value);
        dropCounters();
    }

    /** Returns whether {@link #moveFrom} is better than merging this state's encoding. */
    boolean isCondensed() {
        return counters.length > 0 || summary.total() > 0;
    }

    /** Moves the added values of another thread's accumulator here. */
    void moveFrom(PercentileAccumulator other) {
        growCounters(other.counters.length);
        if (!tryAddCounters(other.counters))
            setSummary(summary.withCounts(other.counters, NO_VALUES, 0));
        addToSummary(other.summary);
        for (int i = 0; i < other.buffered; i++) addDouble(other.buffer[i]);
        other.buffered = 0;
        other.resizeBuffer(0);
        other.dropCounters();
        other.memory.add(-other.summary.bytes());
        other.summary = RankSummary.EMPTY;
    }

    /** Returns false, and changes nothing, if a counter would become full. */
    private boolean tryAddCounters(char[] more) {
        int highest = 0;
        for (int i = 0; i < more.length; i++) highest = Math.max(highest, counters[i] + more[i]);
        if (highest >= Character.MAX_VALUE) return false;
        for (int i = 0; i < more.length; i++) counters[i] += more[i];
        return true;
    }

    /** Returns all values as centroids. */
    private Centroids centroids() {
        if (counters.length == 0) {
            summarizeBuffer();
        } else {
            setSummary(summary.withCounts(counters, buffer, buffered));
            Arrays.fill(counters, (char) 0);
            buffered = 0;
        }
        if (received != null && summary.total() == 0) return received;
        Centroids all = summary.toCentroids();
        if (received != null) all.addAll(received);
        return all;
    }

    @Override
    public void write(ValueOutput out) {
        boolean approximate = isApproximate();
        out.writeBoolean(approximate);
        if (!approximate) {
            expandCounters();
            out.writeLong(buffered).writeDoubles(buffer, buffered);
            return;
        }
        centroids().write(out);
    }

    @Override
    public void merge(ValueInput in) {
        boolean centroids = in.readBoolean();
        int size = in.readCount();
        if (centroids) {
            memory.add((long) Centroids.ENTRY_BYTES * size);
            if (received == null) received = new Centroids(size);
            received.read(in, size);
        } else if (buffered + size <= exactValuesMax) {
            if (buffered + size > buffer.length) resizeBuffer(buffered + size);
            in.readDoubles(buffer, buffered, size);
            buffered += size;
        } else {
            for (int i = 0; i < size; i++) addDouble(in.readDouble());
        }
    }

    @Override
    public @Nullable Object result(AggregateCall call) {
        if (isApproximate()) return Accumulator.finite(centroids().estimate(call.percentile()));
        expandCounters();
        if (buffered == 0) return null;
        // In binary arithmetic, 99.9 percent of 1,000 would not be a whole rank.
        double hundredths =
                BigDecimal.valueOf(call.percentile())
                        .multiply(BigDecimal.valueOf(buffered - 1L))
                        .doubleValue();
        int rank = (int) (hundredths / 100);
        double below = QuickSelect.select(buffer, 0, buffered, rank);
        if (hundredths % 100 == 0) return below;
        double above = QuickSelect.select(buffer, rank + 1, buffered, rank + 1);
        return Accumulator.finite(Centroids.interpolate(below, above, hundredths % 100 / 100.0));
    }

    @Override
    public boolean isApproximate() {
        return received != null || countUpTo(exactValuesMax) > exactValuesMax;
    }
}
