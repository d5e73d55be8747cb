package io.lynse.cli.ingest;

import static io.lynse.events.extract.EpochTimes.NONE;

import io.lynse.events.extract.LineParser;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses values that consist of a time. Exports and spreadsheets write forms that would be too
 * ambiguous in a log line. These are rewritten as ISO 8601, and {@link LineParser} then applies the
 * zone. Not thread-safe.
 */
final class TimeValues {

    /** The order of day, month and year in a date of three numbers. */
    enum DateOrder {
        DMY,
        MDY,
        YMD
    }

    /** The pattern that selects a spreadsheet's count of days. */
    static final String SERIAL = "serial";

    private static final LocalDate SERIAL_START = LocalDate.of(1899, 12, 30);
    private static final Pattern SERIAL_NUMBER = Pattern.compile("[345]\\d{4}(?:[.,]\\d+)?");

    private static final int CHARS_MAX = 80;
    private static final int TWO_DIGIT_YEAR_PIVOT = 69;
    private static final List<String> MONTHS =
            List.of(
                    "january",
                    "february",
                    "march",
                    "april",
                    "may",
                    "june",
                    "july",
                    "august",
                    "september",
                    "october",
                    "november",
                    "december");

    private static final String CLOCK =
            "(?<hour>\\d{1,2}):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9})\\d*)?)?(?:"
                + " ?(?<half>[AaPp])\\.? ?[Mm]\\.?)?(?<zone> ?(?:[A-Z]{1,5})?(?:"
                + " ?[-+]\\d[\\d:]*)?(?: [A-Z]{3,5}| \\(.*\\)|\\[.*\\])?)";

    private static final Pattern CLOCK_ALONE = Pattern.compile(CLOCK);
    private static final Pattern DATE_AND_CLOCK =
            Pattern.compile(
                    "(?:(?i:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?"
                            + "(?<a>\\d{1,4}|[A-Za-z]{3,9})(?:st|nd|rd|th)?(?<mark>[-/. ]) ?"
                            + "(?<b>\\d{1,2}|[A-Za-z]{3,9})(?:st|nd|rd|th)?[-/., ] ?"
                            + "(?<c>\\d{4}|\\d{1,2})(?:(?:T|_|,? (?:@ |at |- )?)"
                            + CLOCK
                            + ")?");

    private static final Pattern COMPACT =
            Pattern.compile(
                    "((?:19|20)\\d\\d)(\\d\\d)(\\d\\d)(?:[T"
                            + " _-]?(\\d\\d):?(\\d\\d):?(\\d\\d)([.Z+-].*)?)?");

    /** Smaller numbers are durations or counters, and an exponent means that digits were lost. */
    private static final Pattern EPOCH = Pattern.compile("\\d{9,19}(?:[.,]\\d+)?");

    private static final Pattern NUMBER = Pattern.compile("[-+]?[\\d.,]+(?:[eE][-+]?\\d+)?");
    private static final Pattern SPACES = Pattern.compile("[\\s\\u00A0\\u202F]+");

    private final ZoneId zone;
    private final @Nullable DateOrder order;
    private final @Nullable DateTimeFormatter format;
    private final boolean serial;
    private final LineParser parser;

    /**
     * Creates a parser.
     *
     * @param order if null, a date of three numbers must start with a four-digit year, or be a date
     *     with dots, which starts with the day
     * @param pattern a {@link DateTimeFormatter} pattern or {@link #SERIAL}, which replaces all
     *     other forms
     * @throws IllegalArgumentException if the pattern is invalid
     */
    TimeValues(ZoneId zone, @Nullable DateOrder order, @Nullable String pattern) {
        this.zone = zone;
        this.order = order;
        serial = SERIAL.equals(pattern);
        format =
                pattern == null || serial
                        ? null
                        : new DateTimeFormatterBuilder()
                                .parseCaseInsensitive()
                                .appendPattern(pattern)
                                .toFormatter(Locale.ENGLISH);
        parser = new LineParser(TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()), zone);
    }

    /** Returns whether the value is a time of day without a date. */
    static boolean isClock(String value) {
        return value.length() <= CHARS_MAX && CLOCK_ALONE.matcher(normalize(value)).matches();
    }

    /** Returns whether the value can be a spreadsheet's number for a day from 1982 to 2064. */
    static boolean isSerial(String value) {
        return SERIAL_NUMBER.matcher(value).matches();
    }

    static boolean isNumber(String value) {
        return NUMBER.matcher(value).matches() && !DATE_AND_CLOCK.matcher(value).matches();
    }

    /** Returns nanoseconds since the Unix epoch, or {@code NONE} if the value is not a time. */
    long parse(String value) {
        if (value.length() > CHARS_MAX) return NONE;
        try {
            if (serial) return isSerial(value) ? serial(value) : NONE;
            if (format != null) return formatted(format.parse(value));
            String text = normalize(value);
            Matcher date = DATE_AND_CLOCK.matcher(text);
            if (date.matches()) return dateAndClock(date);
            Matcher compact = COMPACT.matcher(text);
            if (compact.matches()) {
                String iso = compact.group(4) == null ? "$1-$2-$3T00:00:00" : "$1-$2-$3T$4:$5:$6$7";
                return standard(compact.replaceFirst(iso));
            }
            if (EPOCH.matcher(text).matches()) return standard(text.replace(',', '.'));
            // The line formats would ignore what follows a date and a time, such as a zone's name.
            boolean unknownEnding = date.lookingAt() && date.group("hour") != null;
            return unknownEnding || isNumber(text) ? NONE : standard(text);
        } catch (DateTimeException | ArithmeticException invalid) {
            return NONE;
        }
    }

    private static String normalize(String value) {
        return SPACES.matcher(value).replaceAll(" ").strip();
    }

    private long standard(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return parser.parseTime(bytes, 0, bytes.length);
    }

    private long serial(String value) {
        double days = Double.parseDouble(value.replace(',', '.'));
        long millis = Math.round(days * TimeUnit.DAYS.toMillis(1));
        return formatted(SERIAL_START.atStartOfDay().plus(millis, ChronoUnit.MILLIS));
    }

    private long formatted(TemporalAccessor parsed) {
        LocalTime clock = parsed.query(TemporalQueries.localTime());
        // The pattern letter h needs AM or PM, or else the time would silently be midnight.
        if (clock == null && parsed.isSupported(ChronoField.HOUR_OF_AMPM)) return NONE;
        ZoneId own = parsed.query(TemporalQueries.zone());
        var time =
                ZonedDateTime.of(
                        LocalDate.from(parsed),
                        clock == null ? LocalTime.MIDNIGHT : clock,
                        own == null ? zone : own);
        return ChronoUnit.NANOS.between(Instant.EPOCH, time.toInstant());
    }

    private long dateAndClock(Matcher text) {
        LocalDate date =
                date(text.group("a"), text.group("b"), text.group("c"), text.group("mark"));
        if (date == null) return NONE;
        if (text.group("hour") == null) return standard(date + "T00:00:00");
        int hour = Integer.parseInt(text.group("hour"));
        String half = text.group("half");
        if (half != null && hour <= 12) hour = hour % 12 + (half.equalsIgnoreCase("p") ? 12 : 0);
        String second = text.group("second");
        String fraction = text.group("fraction");
        return standard(
                date
                        + (hour < 10 ? " 0" : " ")
                        + hour
                        + ":"
                        + text.group("minute")
                        + ":"
                        + (second == null ? "00" : second)
                        + (fraction == null ? "" : "." + fraction)
                        + text.group("zone"));
    }

    private @Nullable LocalDate date(String a, String b, String c, String mark) {
        if (isName(a)) return date(c, a, b);
        if (a.length() == 4) return date(a, b, c);
        if (isName(b)) return order == DateOrder.YMD ? date(a, b, c) : date(c, b, a);
        return switch (order) {
            case null -> mark.equals(".") ? date(c, b, a) : null;
            case DMY -> date(c, b, a);
            case MDY -> date(c, a, b);
            case YMD -> date(a, b, c);
        };
    }

    private static @Nullable LocalDate date(String year, String month, String day) {
        if (isName(day) || day.length() > 2 || year.length() % 2 != 0) return null;
        int number = Integer.parseInt(year);
        if (year.length() == 2) number += number < TWO_DIGIT_YEAR_PIVOT ? 2000 : 1900;
        return LocalDate.of(number, month(month), Integer.parseInt(day));
    }

    private static int month(String text) {
        if (!isName(text)) return Integer.parseInt(text);
        String prefix = text.toLowerCase(Locale.ROOT);
        for (int i = 0; i < MONTHS.size(); i++) {
            if (MONTHS.get(i).startsWith(prefix)) return i + 1;
        }
        return 0;
    }

    private static boolean isName(String text) {
        return text.charAt(0) > '9';
    }
}
