package io.lynse.query.aggregate;

import io.lynse.query.expression.Values;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * An exact percentile, in logarithmic time per value. The values are divided at the percentile's
 * rank into two sorted multisets, and a change moves that rank by at most one.
 */
final class RunningPercentile extends RunningState.Invertible {
    private static final int DISTINCT_VALUE_BYTES = 88;

    private final double percentile;
    private final NavigableMap<Double, Long> lower = new TreeMap<>();
    private final NavigableMap<Double, Long> upper = new TreeMap<>();
    private long lowerCount;
    private long count;

    RunningPercentile(double percentile, boolean slides, TableMemory memory) {
        super(slides, memory);
        this.percentile = percentile;
    }

    @Override
    void change(Object value, int difference) {
        Number number = Values.number(value);
        if (number == null) return;
        Double key = number.doubleValue();
        boolean isLower = !lower.isEmpty() && key.compareTo(lower.lastKey()) <= 0;
        adjust(isLower ? lower : upper, key, difference);
        if (isLower) lowerCount += difference;
        count += difference;
    }

    private void adjust(NavigableMap<Double, Long> counts, Double key, long difference) {
        int before = counts.size();
        counts.merge(key, difference, (a, b) -> a + b == 0 ? null : a + b);
        memory.add((long) DISTINCT_VALUE_BYTES * (counts.size() - before));
    }

    private void move(Double key, NavigableMap<Double, Long> from, NavigableMap<Double, Long> to) {
        adjust(from, key, -1);
        adjust(to, key, 1);
    }

    @Override
    public @Nullable Object result() {
        if (count == 0) return null;
        double hundredths =
                BigDecimal.valueOf(percentile)
                        .multiply(BigDecimal.valueOf(count - 1))
                        .doubleValue();
        long rank = (long) (hundredths / 100);
        for (; lowerCount > rank + 1; lowerCount--) move(lower.lastKey(), lower, upper);
        for (; lowerCount < rank + 1; lowerCount++) move(upper.firstKey(), upper, lower);
        double below = lower.lastKey();
        if (hundredths % 100 == 0) return below;
        return Accumulator.finite(below + (upper.firstKey() - below) * (hundredths % 100 / 100));
    }
}
