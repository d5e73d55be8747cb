package io.lynse.query.logql.template.time;

import java.math.BigDecimal;

/** Operations on a duration in nanoseconds. */
public final class Durations {
    private Durations() {}

    /** Returns a text such as {@code 1h0m2.5s} or {@code 15ms}. */
    public static String format(long nanos) {
        if (nanos == 0) return "0s";
        String sign = nanos < 0 ? "-" : "";
        long seconds = Math.abs(nanos / GoTime.SECOND_NANOS);
        long fraction = Math.abs(nanos % GoTime.SECOND_NANOS);
        if (seconds == 0) {
            if (fraction < 1_000) return sign + fraction + "ns";
            return sign
                    + (fraction < 1_000_000
                            ? decimal(fraction, 3) + "µs"
                            : decimal(fraction, 6) + "ms");
        }
        return sign
                + (seconds >= 3600 ? seconds / 3600 + "h" : "")
                + (seconds >= 60 ? seconds / 60 % 60 + "m" : "")
                + decimal(seconds % 60 * GoTime.SECOND_NANOS + fraction, 9)
                + "s";
    }

    private static String decimal(long digits, int decimals) {
        return BigDecimal.valueOf(digits, decimals).stripTrailingZeros().toPlainString();
    }

    /** Returns the duration as a number of units, with its fraction. */
    public static double in(long nanos, long unitNanos) {
        long whole = nanos / unitNanos;
        return whole + (double) (nanos % unitNanos) / unitNanos;
    }

    public static long truncate(long nanos, long unitNanos) {
        return unitNanos <= 0 ? nanos : nanos - nanos % unitNanos;
    }

    /** Rounds half away from zero, within the range of a long. */
    public static long round(long nanos, long unitNanos) {
        long truncated = truncate(nanos, unitNanos);
        long remainder = Math.abs(nanos - truncated);
        if (unitNanos <= 0 || remainder < unitNanos - remainder) return truncated;
        if (nanos < 0) return Math.max(truncated, Long.MIN_VALUE + unitNanos) - unitNanos;
        return Math.min(truncated, Long.MAX_VALUE - unitNanos) + unitNanos;
    }
}
