package io.lynse.query.syntax;

import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the span of a command, or chooses one. */
public final class Spans {
    private static final Pattern SPAN =
            Pattern.compile("(\\d{1,18}(?:\\.\\d{1,9})?)?([a-z]*)(?:@(w[0-7]?|[a-z]+))?");
    private static final long DAY_NANOS = Duration.ofDays(1).toNanos();
    private static final int MONTHS_MAX = 292 * 12;

    /** The epoch day of the first Sunday. */
    private static final long SUNDAY = 3;

    private static final int DEFAULT_BINS = 100;
    private static final List<String> TIME_STEPS =
            List.of(
                    "1s", "5s", "10s", "30s", "1m", "5m", "10m", "30m", "1h", "1d", "1mon", "1y",
                    "10y", "100y");

    private Spans() {}

    /**
     * Returns the span that the options {@code span}, {@code aligntime}, {@code bins} and {@code
     * minspan} give to a field. Without {@code span}, it depends on the range of the field.
     */
    public static Span of(Arguments arguments, String field) {
        Word written = arguments.option("span");
        Span span = written == null ? choose(arguments, field) : parse(written, arguments.notes());
        Word align = arguments.option("aligntime");
        if (align == null) return span;
        long nanos =
                switch (span) {
                    case Span.Fixed fixed -> fixed.nanos();
                    case Span.Days days -> days.count() * DAY_NANOS;
                    case Span.Months _ ->
                            throw align.invalid(
                                    "aligntime cannot apply to months or years", "Remove it.");
                };
        return new Span.Fixed(nanos, Math.floorMod(timeNanos(align, arguments.notes()), nanos));
    }

    private static long timeNanos(Word word, QueryNotes notes) {
        if (word.isQuoted() && word.text().matches("\\d{4}-.*"))
            return Tokens.timeNanos(word.token());
        notes.requireThirdVersion();
        return TimeExpression.parse(word.text(), word.token(), "")
                .resolveNanos(notes.now(), notes.zone());
    }

    /** Parses a span such as {@code 5m}, {@code 1w@w1} or {@code 1mon}. */
    public static Span parse(Word word, QueryNotes notes) {
        Span span = parse(word.text().toLowerCase(Locale.ROOT), notes);
        if (span != null) return span;
        throw word.invalid(
                word.quoted() + " is not a valid span",
                "Use a positive number and one of the units ms, s, m, h, d, w, mon, q and y, as in"
                        + " span=5m. The limit is 292 years.");
    }

    private static @Nullable Span parse(String text, QueryNotes notes) {
        Matcher parts = SPAN.matcher(text);
        if (text.isEmpty() || !parts.matches()) return null;
        if (!text.matches("[\\d.]+(?:ms|s|sec|m|min|h|hr|d|w)?")) notes.requireThirdVersion();
        var count = new BigDecimal(parts.group(1) == null ? "1" : parts.group(1));
        TemporalUnit unit = TimeExpression.unit(parts.group(2).isEmpty() ? "s" : parts.group(2));
        if (unit == null || count.signum() == 0) return null;
        String snap = parts.group(3);
        boolean isWeeks = unit.equals(ChronoUnit.WEEKS);
        boolean namesWeekday = isWeeks && snap != null && snap.matches("w[0-7]");
        if (snap != null && !namesWeekday && !unit.equals(TimeExpression.unit(snap))) return null;
        boolean isWhole = count.stripTrailingZeros().scale() <= 0;
        if (unit.getDuration().compareTo(ChronoUnit.WEEKS.getDuration()) > 0) {
            long months = unit.getDuration().dividedBy(ChronoUnit.MONTHS.getDuration());
            if (!isWhole || count.doubleValue() * months > MONTHS_MAX) return null;
            return new Span.Months((int) (count.longValue() * months), notes.zone());
        }
        BigDecimal exact = count.multiply(BigDecimal.valueOf(unit.getDuration().toNanos()));
        long nanos = exact.longValue();
        if (exact.toBigInteger().bitLength() >= Long.SIZE || nanos <= 0) return null;
        if (!unit.isDateBased() || !isWhole || (snap == null && !notes.hasZone()))
            return new Span.Fixed(nanos, 0);
        long firstDay = 0;
        if (isWeeks) {
            notes.requireThirdVersion();
            firstDay = SUNDAY + (snap != null && namesWeekday ? (snap.charAt(1) - '0') % 7 : 0);
        }
        ZoneId zone = notes.zone();
        return zone.equals(ZoneOffset.UTC)
                ? new Span.Fixed(nanos, firstDay * DAY_NANOS % nanos)
                : new Span.Days((int) (nanos / DAY_NANOS), firstDay, zone);
    }

    /** Returns the shortest usual span that gives at most the wanted number of buckets. */
    private static Span choose(Arguments arguments, String field) {
        Word binsOption = arguments.option("bins");
        int bins = binsOption == null ? DEFAULT_BINS : binsOption.count();
        if (binsOption != null && bins < 2)
            throw binsOption.invalid("bins must be at least 2", "Example: bins=20");
        Word minimum = arguments.option("minspan");
        double secondsMin = minimum == null ? 0 : seconds(parse(minimum, arguments.notes()));
        Map<String, Object> range = arguments.range(field);
        Object min = range.get(Subqueries.MIN);
        Object max = range.get(Subqueries.MAX);
        boolean isTime = min instanceof Instant || field.equals(LogEvent.TIME);
        // The values rarely start at the start of a bucket, which costs one more bucket.
        double needed = Math.max(secondsMin, (seconds(max) - seconds(min)) / (bins - 1));
        if (!isTime) {
            double exponent = needed == 0 ? 0 : Math.ceil(StrictMath.log10(needed));
            return new Span.Fixed((long) StrictMath.pow(10, Math.clamp(exponent + 9, 0, 18)), 0);
        }
        List<Span> steps =
                TIME_STEPS.stream()
                        .map(step -> Objects.requireNonNull(parse(step, arguments.notes())))
                        .toList();
        return steps.stream()
                .filter(step -> seconds(step) >= needed)
                .findFirst()
                .orElse(steps.getLast());
    }

    private static double seconds(@Nullable Object value) {
        return switch (value) {
            case Span.Fixed fixed -> fixed.nanos() / 1e9;
            case Span.Days days -> days.count() * 86_400.0;
            case Span.Months months -> months.count() * 28 * 86_400.0;
            case Instant time -> time.getEpochSecond() + time.getNano() / 1e9;
            case Number number -> number.doubleValue();
            case null, default -> 0;
        };
    }
}
