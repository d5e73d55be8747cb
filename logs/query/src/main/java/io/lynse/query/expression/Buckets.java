package io.lynse.query.expression;

import io.lynse.query.syntax.Span;
import io.lynse.query.syntax.TimeExpression;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.BitSet;
import java.util.Objects;

/** Assigns times and numbers to the buckets of a span. */
public final class Buckets {
    private Buckets() {}

    /**
     * Returns the start of the bucket that contains the value, or null for text. A number is
     * treated as seconds, and gives a number.
     */
    public static @Nullable Object start(@Nullable Object value, Span span) {
        if (span instanceof Span.Fixed(long nanos, long offset) && offset == 0)
            return Values.bin(value, nanos);
        Instant time = Values.time(value);
        if (time == null) return null;
        Instant start = start(time, span);
        boolean isNumber = !(value instanceof Instant) && Values.number(value) != null;
        return isNumber ? Values.number(start) : start;
    }

    public static Instant start(Instant time, Span span) {
        return switch (span) {
            case Span.Calendar calendar -> calendar.start(calendar.index(time));
            case Span.Fixed(long nanos, long offset) ->
                    ((Instant) Objects.requireNonNull(Values.bin(time.minusNanos(offset), nanos)))
                            .plusNanos(offset);
        };
    }

    /** Returns the number of a time's bucket. Later buckets have higher numbers. */
    public static long index(long timeNanos, Span span) {
        return switch (span) {
            case Span.Calendar calendar -> calendar.index(Values.instant(timeNanos));
            case Span.Fixed(long nanos, long offset) -> {
                // Subtracting the offset from the time could overflow.
                long aligned = Math.floorDiv(timeNanos, nanos);
                yield timeNanos - aligned * nanos < offset ? aligned - 1 : aligned;
            }
        };
    }

    /**
     * Returns the {@link #index} of the time of each given row, minus {@code first}. The elements
     * of the other rows are 0.
     */
    public static int[] indexes(long[] timesNanos, BitSet rows, long first, Span span) {
        var indexes = new int[timesNanos.length];
        // Neighboring rows are mostly in one bucket, so one calculation serves a run of rows.
        for (int row = rows.nextSetBit(0); row >= 0; ) {
            long time = timesNanos[row];
            long index = index(time, span);
            long start;
            long last;
            switch (span) {
                case Span.Calendar calendar -> {
                    start = TimeExpression.nanos(calendar.start(index));
                    last = TimeExpression.nanos(calendar.start(index + 1).minusNanos(1));
                }
                case Span.Fixed(long nanos, long offset) -> {
                    long sinceStart = Math.floorMod(Math.floorMod(time, nanos) - offset, nanos);
                    long untilLast = nanos - 1 - sinceStart;
                    start = time < Long.MIN_VALUE + sinceStart ? Long.MIN_VALUE : time - sinceStart;
                    last = time > Long.MAX_VALUE - untilLast ? Long.MAX_VALUE : time + untilLast;
                }
            }
            indexes[row] = (int) (index - first);
            row = fillRun(timesNanos, rows, row + 1, start, last, indexes[row], indexes);
        }
        return indexes;
    }

    /**
     * Assigns the index to the rows up to the first time outside the bucket. Returns that row, or
     * -1.
     */
    private static int fillRun(
            long[] times, BitSet rows, int from, long start, long last, int index, int[] indexes) {
        for (int row = rows.nextSetBit(from); row >= 0; row = rows.nextSetBit(row)) {
            if (times[row] < start || times[row] > last) return row;
            for (int end = rows.nextClearBit(row); row < end; row++) {
                if (times[row] < start || times[row] > last) return row;
                indexes[row] = index;
            }
        }
        return -1;
    }
}
