package io.lynse.query.syntax;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoField;

/** The width and the alignment of buckets. */
public sealed interface Span {
    /**
     * Buckets of equal length.
     *
     * @param offsetNanos how long after a multiple of the length each bucket starts; less than the
     *     length
     */
    record Fixed(long nanos, long offsetNanos) implements Span {}

    /** Buckets that start at midnight in a time zone. */
    sealed interface Calendar extends Span {
        /** Returns the number of a time's bucket. Later buckets have higher numbers. */
        long index(Instant time);

        Instant start(long index);
    }

    /**
     * Buckets of whole days.
     *
     * @param firstDay the epoch day on which the bucket with the number 0 starts
     */
    record Days(int count, long firstDay, ZoneId zone) implements Calendar {
        @Override
        public long index(Instant time) {
            return Math.floorDiv(date(time, zone).toEpochDay() - firstDay, count);
        }

        @Override
        public Instant start(long index) {
            return LocalDate.ofEpochDay(firstDay + index * count).atStartOfDay(zone).toInstant();
        }
    }

    record Months(int count, ZoneId zone) implements Calendar {
        @Override
        public long index(Instant time) {
            return Math.floorDiv(date(time, zone).getLong(ChronoField.PROLEPTIC_MONTH), count);
        }

        @Override
        public Instant start(long index) {
            return LocalDate.of(0, 1, 1).plusMonths(index * count).atStartOfDay(zone).toInstant();
        }
    }

    /** A day that has started continues, even if the clocks then go back across midnight. */
    private static LocalDate date(Instant time, ZoneId zone) {
        LocalDate date = LocalDate.ofInstant(time, zone);
        LocalDate next = date.plusDays(1);
        return time.isBefore(next.atStartOfDay(zone).toInstant()) ? date : next;
    }
}
