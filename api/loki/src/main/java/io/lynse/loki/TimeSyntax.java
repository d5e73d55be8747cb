package io.lynse.loki;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the times and durations of request parameters. All results are in nanoseconds. */
final class TimeSyntax {
    private static final Pattern SECONDS = Pattern.compile("-?\\d{1,10}(\\.\\d{0,20})?");
    private static final Pattern NANOS = Pattern.compile("-?\\d{11,19}");
    private static final Pattern DURATION_PART =
            Pattern.compile("\\G(\\d{1,19}(?:\\.\\d{1,9})?)(ns|us|µs|ms|[smhdwy])");

    private TimeSyntax() {}

    /** Parses epoch seconds (at most 10 digits and a fraction), epoch nanoseconds or RFC 3339. */
    static long parseTime(String parameter, String text) {
        try {
            if (SECONDS.matcher(text).matches()) return scale(text, "s");
            if (NANOS.matcher(text).matches()) return Long.parseLong(text);
            // A plus sign that the client did not encode arrives as a space.
            return nanosOf(OffsetDateTime.parse(text.replace(' ', '+')).toInstant());
        } catch (ArithmeticException | NumberFormatException | DateTimeException invalid) {
            throw LokiRequest.invalid(
                    parameter,
                    text,
                    "epoch nanoseconds, epoch seconds or an RFC 3339 time, in the years 1678 to"
                            + " 2261");
        }
    }

    /** Parses a positive number of seconds, or a duration such as {@code 1h30m}. */
    static long parseDuration(String parameter, String text) {
        try {
            long nanos = SECONDS.matcher(text).matches() ? scale(text, "s") : sumParts(text);
            if (nanos > 0) return nanos;
        } catch (ArithmeticException overflow) {
            // reported below
        }
        throw LokiRequest.invalid(
                parameter,
                text,
                "a positive duration of at most 292 years, such as 15, 500ms or 1h30m");
    }

    static long nanosOf(Instant time) {
        return ChronoUnit.NANOS.between(Instant.EPOCH, time);
    }

    /** Returns 0 if the text is malformed. */
    private static long sumParts(String text) {
        long nanos = 0;
        int end = 0;
        for (Matcher part = DURATION_PART.matcher(text); part.find(); end = part.end()) {
            nanos = Math.addExact(nanos, scale(part.group(1), part.group(2)));
        }
        return end == text.length() ? nanos : 0;
    }

    private static long scale(String number, String unit) {
        Duration length =
                switch (unit) {
                    case "ns" -> Duration.ofNanos(1);
                    case "us", "µs" -> Duration.ofNanos(1_000);
                    case "ms" -> Duration.ofMillis(1);
                    case "s" -> Duration.ofSeconds(1);
                    case "m" -> Duration.ofMinutes(1);
                    case "h" -> Duration.ofHours(1);
                    case "d" -> Duration.ofDays(1);
                    case "w" -> Duration.ofDays(7);
                    case "y" -> Duration.ofDays(365);
                    default -> throw new IllegalArgumentException("unknown unit: " + unit);
                };
        return new BigDecimal(number)
                .multiply(BigDecimal.valueOf(length.toNanos()))
                .toBigInteger()
                .longValueExact();
    }
}
