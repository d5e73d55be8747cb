package io.lynse.loki;

import io.lynse.text.DurationSyntax;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;

/** Parses the times and durations of request parameters. All results are in nanoseconds. */
final class TimeSyntax {
    private static final Pattern SECONDS = Pattern.compile("-?\\d{1,10}(\\.\\d{0,20})?");
    private static final Pattern NANOS = Pattern.compile("-?\\d{11,19}");
    private static final DurationSyntax DURATION =
            new DurationSyntax("\\d{1,19}(?:\\.\\d{1,9})?", "ns|us|µs|ms|[smhdwy]");

    private TimeSyntax() {}

    /** Parses epoch seconds (at most 10 digits and a fraction), epoch nanoseconds or RFC 3339. */
    static long parseTime(String parameter, String text) {
        try {
            if (SECONDS.matcher(text).matches()) return secondsToNanos(text);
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
            long nanos = SECONDS.matcher(text).matches() ? secondsToNanos(text) : sumParts(text);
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
        Long nanos = DURATION.sum(text, 0L, (sum, part) -> Math.addExact(sum, wholeNanos(part)));
        return nanos == null ? 0 : nanos;
    }

    private static long secondsToNanos(String number) {
        return wholeNanos(new DurationSyntax.Part(number, Duration.ofSeconds(1)));
    }

    private static long wholeNanos(DurationSyntax.Part part) {
        return part.nanos().toBigInteger().longValueExact();
    }
}
