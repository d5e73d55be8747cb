package io.lynse.http.logs;

import io.lynse.http.error.LogErrors;
import io.lynse.query.syntax.TimeExpression;

import java.time.Instant;
import java.time.ZoneId;

/** Parses the bounds of a time range. */
final class TimeBound {

    private TimeBound() {}

    /**
     * Returns nanoseconds since the epoch, as {@link TimeExpression#nanos} defines them.
     *
     * @param name the parameter, for the error message
     */
    static long parse(String name, String text, Instant now, ZoneId zone) {
        TimeExpression time = TimeExpression.parse(text);
        if (time != null) return time.resolveNanos(now, zone);
        throw LogErrors.validation(
                name
                        + " must be "
                        + TimeExpression.SPELLINGS
                        + ": "
                        + LogParameters.abridged(text));
    }

    static Instant instant(long nanos) {
        return Instant.ofEpochSecond(0, nanos);
    }
}
