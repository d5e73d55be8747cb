package io.lynse.query.logql.template;

import static io.lynse.query.logql.template.Parameter.DURATION;
import static io.lynse.query.logql.template.Parameter.INT;
import static io.lynse.query.logql.template.Parameter.LOCATION;
import static io.lynse.query.logql.template.Parameter.STRING;
import static io.lynse.query.logql.template.Parameter.TIME;
import static io.lynse.query.logql.template.TypedInteger.duration;
import static io.lynse.query.logql.template.TypedInteger.int64;

import io.lynse.query.logql.template.time.Durations;
import io.lynse.query.logql.template.time.GoTime;
import io.lynse.query.logql.template.time.Zone;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** The methods of times, durations, months, weekdays and locations. */
final class TimeMethods {
    /** The methods that a Go template can call, and that the parser refuses. */
    static final Set<String> UNSUPPORTED =
            Set.of(
                    "AppendBinary",
                    "AppendFormat",
                    "AppendText",
                    "GoString",
                    "GobEncode",
                    "MarshalBinary",
                    "MarshalJSON",
                    "MarshalText");

    private static final long MICROSECOND = 1_000;
    private static final long MILLISECOND = 1_000_000;
    private static final long SECOND = 1_000_000_000;

    private TimeMethods() {}

    /** Returns the method, bound to its receiver, or null. */
    static @Nullable TemplateFunction find(Object receiver, String name) {
        if (name.equals("String")) {
            String text =
                    switch (receiver) {
                        case GoTime time -> time.toString();
                        case Zone zone -> zone.name();
                        case TypedInteger number -> number.name();
                        default -> null;
                    };
            return constant(text);
        }
        if (receiver instanceof GoTime time) return ofTime(time, name);
        return receiver instanceof TypedInteger(var type, long nanos)
                        && type == TypedInteger.Type.DURATION
                ? ofDuration(nanos, name)
                : null;
    }

    private static @Nullable TemplateFunction constant(@Nullable Object value) {
        return value == null ? null : TemplateFunction.of(_ -> value);
    }

    private static @Nullable TemplateFunction ofTime(GoTime time, String name) {
        return switch (name) {
            case "Format" -> TemplateFunction.of(call -> TimeFunctions.format(time, call), STRING);
            case "Add" -> TemplateFunction.of(call -> time.plusNanos(call.integer(0)), DURATION);
            case "AddDate" ->
                    TemplateFunction.of(
                            call ->
                                    time.plusDate(
                                            call.integer(0), call.integer(1), call.integer(2)),
                            INT,
                            INT,
                            INT);
            case "Sub" ->
                    TemplateFunction.of(call -> duration(time.nanosSince(call.time(0))), TIME);
            case "Round" -> TemplateFunction.of(call -> time.round(call.integer(0)), DURATION);
            case "Truncate" ->
                    TemplateFunction.of(call -> time.truncate(call.integer(0)), DURATION);
            case "In" -> TemplateFunction.of(call -> time.in((Zone) call.get(0)), LOCATION);
            case "Before" ->
                    TemplateFunction.of(call -> time.compareInstants(call.time(0)) < 0, TIME);
            case "After" ->
                    TemplateFunction.of(call -> time.compareInstants(call.time(0)) > 0, TIME);
            case "Equal" ->
                    TemplateFunction.of(call -> time.compareInstants(call.time(0)) == 0, TIME);
            case "Compare" ->
                    TemplateFunction.of(call -> (long) time.compareInstants(call.time(0)), TIME);
            default -> constant(property(time, name));
        };
    }

    private static @Nullable Object property(GoTime time, String name) {
        return switch (name) {
            case "Unix" -> int64(time.epochSeconds());
            case "UnixMilli" -> int64(time.sinceEpoch(MILLISECOND));
            case "UnixMicro" -> int64(time.sinceEpoch(MICROSECOND));
            case "UnixNano" -> int64(time.sinceEpoch(1));
            case "Year" -> time.year();
            case "Month" ->
                    new TypedInteger(TypedInteger.Type.MONTH, time.wallClock().getMonthValue());
            case "Weekday" ->
                    new TypedInteger(
                            TypedInteger.Type.WEEKDAY,
                            time.wallClock().getDayOfWeek().getValue() % 7);
            case "Day" -> (long) time.wallClock().getDayOfMonth();
            case "YearDay" -> (long) time.wallClock().getDayOfYear();
            case "Hour" -> (long) time.wallClock().getHour();
            case "Minute" -> (long) time.wallClock().getMinute();
            case "Second" -> (long) time.wallClock().getSecond();
            case "Nanosecond" -> (long) time.nanos();
            case "UTC" -> time.in(Zone.UTC);
            case "Local" -> time.in(Zone.LOCAL);
            case "Location" -> time.zone();
            case "IsZero" -> time.compareInstants(GoTime.ZERO) == 0;
            case "IsDST" -> time.isDaylightSaving();
            default -> null;
        };
    }

    private static @Nullable TemplateFunction ofDuration(long nanos, String name) {
        return switch (name) {
            case "Round" ->
                    TemplateFunction.of(
                            call -> duration(Durations.round(nanos, call.integer(0))), DURATION);
            case "Truncate" ->
                    TemplateFunction.of(
                            call -> duration(Durations.truncate(nanos, call.integer(0))), DURATION);
            case "Abs" -> constant(duration(Math.abs(Math.max(nanos, -Long.MAX_VALUE))));
            case "Hours" -> constant(Durations.in(nanos, 3600 * SECOND));
            case "Minutes" -> constant(Durations.in(nanos, 60 * SECOND));
            case "Seconds" -> constant(Durations.in(nanos, SECOND));
            case "Milliseconds" -> constant(int64(nanos / MILLISECOND));
            case "Microseconds" -> constant(int64(nanos / MICROSECOND));
            case "Nanoseconds" -> constant(int64(nanos));
            default -> null;
        };
    }
}
