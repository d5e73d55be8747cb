package io.lynse.query.logql.template;

import io.lynse.query.logql.template.time.Durations;
import io.lynse.query.logql.template.time.TimeFormatter;

import org.jspecify.annotations.Nullable;

/** An integer of another Go type than {@code int}, which is a {@link Long}. */
record TypedInteger(Type type, long value) {
    enum Type {
        INT64("int64"),
        BYTE("uint8"),
        DURATION("time.Duration"),
        MONTH("time.Month"),
        WEEKDAY("time.Weekday");

        final String goName;

        Type(String goName) {
            this.goName = goName;
        }
    }

    static TypedInteger int64(long value) {
        return new TypedInteger(Type.INT64, value);
    }

    static TypedInteger duration(long nanos) {
        return new TypedInteger(Type.DURATION, nanos);
    }

    /** Returns the result of Go's method String, or null if the type has none. */
    @Nullable String name() {
        return switch (type) {
            case INT64, BYTE -> null;
            case DURATION -> Durations.format(value);
            // A range over a month starts at 0.
            case MONTH -> value == 0 ? "%!Month(0)" : TimeFormatter.month((int) value);
            case WEEKDAY -> TimeFormatter.weekday((int) value);
        };
    }
}
