package io.lynse.events.extract;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;

/** Converts numbers to nanoseconds since the Unix epoch, without floating-point rounding. */
public final class EpochTimes {
    /** Stands for no time: the text is not a time, or is outside the years 1677 to 2262. */
    public static final long NONE = Long.MIN_VALUE;

    static final long NANOS_PER_SECOND = 1_000_000_000;

    private static final int NUMBER_BYTES_MAX = 64;

    /** A number of this many digits fits 64 bits, so an overflow makes it negative. */
    private static final int UNSIGNED_LONG_DIGITS = 19;

    private static final long YEAR_2000_SECONDS = 946_684_800;
    private static final long SECONDS_AHEAD_MAX = 10L * 365 * 86_400;

    private EpochTimes() {}

    /**
     * Parses a decimal number whose size gives its unit: seconds below 1e11, milliseconds below
     * 1e14, microseconds below 1e17, and otherwise nanoseconds.
     *
     * @return nanoseconds, or {@link #NONE}
     */
    public static long parse(byte[] bytes, int offset, int length) {
        if (length == 0 || length > NUMBER_BYTES_MAX) return NONE;
        long integer = 0;
        boolean plain = length <= UNSIGNED_LONG_DIGITS;
        for (int i = offset; i < offset + length; i++) {
            byte next = bytes[i];
            if (next >= '0' && next <= '9') {
                integer = integer * 10 + (next - '0');
            } else if (next == '.' || next == '-' || next == '+' || next == 'e' || next == 'E') {
                plain = false;
            } else {
                return NONE;
            }
        }
        if (plain) {
            if (integer < 0) return NONE;
            long unit = nanosPerUnit(integer);
            return integer > Long.MAX_VALUE / unit ? NONE : integer * unit;
        }
        try {
            var number =
                    new BigDecimal(new String(bytes, offset, length, StandardCharsets.US_ASCII));
            // Rounding a number with an extreme exponent would take a long time.
            if (Math.abs((long) number.scale()) > NUMBER_BYTES_MAX) return NONE;
            long unit = nanosPerUnit(floor(number));
            return floor(number.multiply(BigDecimal.valueOf(unit)));
        } catch (NumberFormatException | ArithmeticException unusable) {
            return NONE;
        }
    }

    /** Returns the time in nanoseconds, or {@link #NONE} if it is out of range. */
    static long of(long seconds, int nanos) {
        if (seconds < Long.MIN_VALUE / NANOS_PER_SECOND
                || seconds > (Long.MAX_VALUE - nanos) / NANOS_PER_SECOND) return NONE;
        return seconds * NANOS_PER_SECOND + nanos;
    }

    /** Returns whether the time lies between the year 2000 and ten years after now. */
    static boolean isPlausible(long nanos, long nowSeconds) {
        long seconds = nanos / NANOS_PER_SECOND;
        return seconds >= YEAR_2000_SECONDS && seconds <= nowSeconds + SECONDS_AHEAD_MAX;
    }

    private static long floor(BigDecimal number) {
        return number.setScale(0, RoundingMode.FLOOR).longValueExact();
    }

    private static long nanosPerUnit(long number) {
        if (number < 100_000_000_000L) return NANOS_PER_SECOND;
        if (number < 100_000_000_000_000L) return 1_000_000;
        return number < 100_000_000_000_000_000L ? 1_000 : 1;
    }
}
