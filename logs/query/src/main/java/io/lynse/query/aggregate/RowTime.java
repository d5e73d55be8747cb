package io.lynse.query.aggregate;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;

import org.jspecify.annotations.Nullable;

import java.time.Instant;

/**
 * Orders rows for aggregates such as {@code earliest} and {@code first}.
 *
 * @param time the row's {@code _time}, which a command may have changed or removed
 * @param eventNanos with {@code sequence}, the position of the row in the input, which breaks ties
 */
record RowTime(@Nullable Instant time, long eventNanos, long sequence) {
    static final RowTime UNUSED = new RowTime(null, 0, 0);

    static RowTime of(Row row, long eventNanos, long sequence) {
        return new RowTime(Values.time(row.get(LogEvent.TIME)), eventNanos, sequence);
    }

    /** Returns whether this row replaces the other. A row with a time replaces one without. */
    boolean replaces(RowTime other, boolean latest) {
        if ((time == null) != (other.time == null)) return time != null;
        int order = time == null || other.time == null ? 0 : time.compareTo(other.time);
        if (order == 0) order = Long.compare(eventNanos, other.eventNanos);
        if (order == 0) order = Long.compare(sequence, other.sequence);
        return latest ? order > 0 : order < 0;
    }
}
