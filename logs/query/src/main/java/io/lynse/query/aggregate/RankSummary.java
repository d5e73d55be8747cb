package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryWork;

import java.util.Arrays;

/**
 * A few hundred of many values, in ascending order, with bounds on their ranks. Immutable.
 *
 * <p>This is the summary of Greenwald and Khanna ("Space-efficient online computation of quantile
 * summaries", 2001), with merges of whole batches and greedy pruning. Each entry has a value, an
 * upper bound on the number of smaller values, and a lower bound on the number of values that are
 * not greater. The <em>gap</em> between two entries is the most values that can lie strictly
 * between them. The minimum and the maximum are always entries.
 *
 * <p>An entry is dropped only if the resulting gap is at most {@code RESOLUTION * sqrt(a * b)},
 * with {@code a} values before the gap and {@code b} values after it. That is 0.63% of all values
 * at the median, and less in the tails. A merge adds the gaps of its inputs, so it keeps this
 * bound. The bound holds for every distribution and order, because values are only compared.
 */
final class RankSummary {
    static final RankSummary EMPTY = new Builder(0, 0, 0).build();

    private static final double RESOLUTION = 2 * Math.PI / 500;

    /** A new batch uses only a part of the allowed gap, so that later merges can drop entries. */
    private static final double BATCH_RESOLUTION = RESOLUTION / 4;

    private final long total;
    private final int size;
    private final long[] keys;
    private final long[] smallerMax;
    private final long[] notGreaterMin;

    private RankSummary(Builder builder) {
        total = builder.total;
        size = builder.size;
        keys = builder.keys;
        smallerMax = builder.smallerMax;
        notGreaterMin = builder.notGreaterMin;
    }

    /** Summarizes the first {@code count} values. */
    static RankSummary ofValues(double[] values, int count) {
        long[] sorted = sortedKeys(values, count);
        var builder = new Builder(count, BATCH_RESOLUTION, count);
        for (int end = 0; end < count; ) {
            // Skipping the values that the builder would drop is faster than adding them.
            int gap = (int) (BATCH_RESOLUTION * Math.sqrt((double) end * (count - end)));
            int start = Math.min(end + gap, count - 1);
            long key = sorted[start];
            end = start + 1;
            while (start > 0 && sorted[start - 1] == key) start--;
            while (end < count && sorted[end] == key) end++;
            builder.add(key, start, end);
        }
        return builder.build();
    }

    /**
     * Returns a summary that also has counted integers, and the first {@code count} of some other
     * values.
     *
     * @param counts the count of each integer from 0
     */
    RankSummary withCounts(char[] counts, double[] values, int count) {
        QueryWork.count(counts.length);
        long[] sorted = sortedKeys(values, count);
        int added = count + sum(counts);
        var builder = new Builder(added, size == 0 ? RESOLUTION : BATCH_RESOLUTION, added);
        for (int integer = nextCounted(counts, 0), next = 0, rank = 0; rank < added; ) {
            long counted = integer < counts.length ? key(integer) : Long.MAX_VALUE;
            long key = next < count ? Math.min(counted, sorted[next]) : counted;
            int smaller = rank;
            for (; next < count && sorted[next] == key; next++) rank++;
            if (key == counted) {
                rank += counts[integer];
                integer = nextCounted(counts, integer + 1);
            }
            builder.add(key, smaller, rank);
        }
        return size == 0 ? builder.build() : merge(builder.build());
    }

    private static int sum(char[] counts) {
        int sum = 0;
        for (char count : counts) sum += count;
        return sum;
    }

    private static int nextCounted(char[] counts, int from) {
        int integer = from;
        while (integer < counts.length && counts[integer] == 0) integer++;
        return integer;
    }

    private static long[] sortedKeys(double[] values, int count) {
        QueryWork.count(8L * count);
        var sorted = new long[count];
        for (int i = 0; i < count; i++) sorted[i] = key(values[i]);
        RadixSort.sort(sorted);
        return sorted;
    }

    /** Returns a number with the order of {@link Double#compare}. */
    private static long key(double value) {
        return flipNegative(Double.doubleToLongBits(value));
    }

    private static long flipNegative(long bits) {
        return bits ^ ((bits >> 63) >>> 1);
    }

    /** Returns the number of summarized values. */
    long total() {
        return total;
    }

    long bytes() {
        return 3L * Long.BYTES * keys.length;
    }

    /** Returns a summary of the values of both summaries. */
    RankSummary merge(RankSummary other) {
        if (other.size == 0) return this;
        QueryWork.count(8L * (size + other.size));
        var builder = new Builder(total + other.total, RESOLUTION, size + other.size);
        for (int mine = 0, theirs = 0; mine < size || theirs < other.size; ) {
            // No key is Long.MAX_VALUE, because NaN has its canonical bits.
            long myKey = mine < size ? keys[mine] : Long.MAX_VALUE;
            long theirKey = theirs < other.size ? other.keys[theirs] : Long.MAX_VALUE;
            long smaller = smallerThanEntry(mine) + other.smallerThanEntry(theirs);
            if (myKey <= theirKey) mine++;
            if (theirKey <= myKey) theirs++;
            builder.add(
                    Math.min(myKey, theirKey),
                    smaller,
                    inEntriesBefore(mine) + other.inEntriesBefore(theirs));
        }
        return builder.build();
    }

    /** Returns the most values that can be smaller than an entry, or all values after the last. */
    private long smallerThanEntry(int index) {
        return index < size ? smallerMax[index] : total;
    }

    /** Returns the fewest values that are not greater than the entry before an index. */
    private long inEntriesBefore(int index) {
        return index == 0 ? 0 : notGreaterMin[index - 1];
    }

    /**
     * Returns the entries as centroids, each of which takes half of the gaps beside it. A frequent
     * value gets a centroid of weight 1 at each end, so that interpolation returns exactly that
     * value for all of its ranks.
     */
    Centroids toCentroids() {
        var centroids = new Centroids(2 * size);
        long rank = 0;
        for (int i = 0; i < size; i++) {
            double value = Double.longBitsToDouble(flipNegative(keys[i]));
            long weight = (notGreaterMin[i] + smallerThanEntry(i + 1)) / 2 - rank;
            double gapMax = RESOLUTION * Math.sqrt((double) rank * (total - rank));
            if (notGreaterMin[i] - smallerMax[i] > Math.max(2, gapMax / 2)) {
                centroids.add(value, 1);
                centroids.add(value, weight - 2);
                centroids.add(value, 1);
            } else {
                centroids.add(value, weight);
            }
            rank += weight;
        }
        return centroids;
    }

    /** Receives entries in ascending order, and drops the entries that are not needed. */
    private static final class Builder {
        private static final int INITIAL_CAPACITY_MAX = 512;

        private final long total;
        private final double resolution;
        private int size;
        private long[] keys;
        private long[] smallerMax;
        private long[] notGreaterMin;

        Builder(long total, double resolution, int entriesMax) {
            this.total = total;
            this.resolution = resolution;
            keys = new long[Math.min(entriesMax, INITIAL_CAPACITY_MAX)];
            smallerMax = new long[keys.length];
            notGreaterMin = new long[keys.length];
        }

        void add(long key, long smaller, long notGreater) {
            if (size >= 2 && allowsGap(notGreaterMin[size - 2], smaller)) size--;
            else if (size == keys.length) resize(2 * size);
            keys[size] = key;
            smallerMax[size] = smaller;
            notGreaterMin[size++] = notGreater;
        }

        private boolean allowsGap(long fromRank, long toRank) {
            double gap = (double) (toRank - fromRank);
            return gap * gap <= resolution * resolution * fromRank * (total - toRank);
        }

        private void resize(int capacity) {
            keys = Arrays.copyOf(keys, capacity);
            smallerMax = Arrays.copyOf(smallerMax, capacity);
            notGreaterMin = Arrays.copyOf(notGreaterMin, capacity);
        }

        RankSummary build() {
            return new RankSummary(this);
        }
    }
}
