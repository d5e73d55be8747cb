package io.lynse.http.logs;

import io.lynse.http.error.LogErrors;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the bounds of a time range. */
final class TimeBound {

    private static final Pattern RELATIVE = Pattern.compile("([+-][0-9]{1,9})([smhdw])");
    private static final Instant MIN = instant(Long.MIN_VALUE);
    private static final Instant MAX = instant(Long.MAX_VALUE);

    private TimeBound() {}

    /**
     * Returns nanoseconds since the epoch. A time outside the years 1677 to 2262 becomes the
     * smallest or the largest long, which is an open bound.
     *
     * @param name the parameter, for the error message
     * @param text RFC 3339, {@code now}, or an offset from now such as {@code -15m}
     */
    static long parse(String name, String text, Instant now) {
        if (text.equals("now")) return nanos(now);
        Matcher relative = RELATIVE.matcher(text);
        if (relative.matches()) {
            long count = Long.parseLong(relative.group(1));
            return nanos(now.plus(unit(relative.group(2)).multipliedBy(count)));
        }
        try {
            return nanos(OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeParseException malformed) {
            throw LogErrors.validation(
                    name
                            + " must be an RFC 3339 time such as 2025-01-15T08:00:00Z, now, or an"
                            + " offset such as -15m (units s, m, h, d, w): "
                            + LogParameters.abridged(text));
        }
    }

    private static Duration unit(String letter) {
        return switch (letter) {
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            case "d" -> Duration.ofDays(1);
            default -> Duration.ofDays(7);
        };
    }

    static long nanos(Instant time) {
        if (!time.isAfter(MIN)) return Long.MIN_VALUE;
        if (!time.isBefore(MAX)) return Long.MAX_VALUE;
        return time.getEpochSecond() * 1_000_000_000 + time.getNano();
    }

    static Instant instant(long nanos) {
        return Instant.ofEpochSecond(0, nanos);
    }
}
