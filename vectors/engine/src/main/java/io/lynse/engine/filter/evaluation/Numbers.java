package io.lynse.engine.filter.evaluation;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * Arithmetic and comparison for filter numbers: Long, BigInteger outside the long range, and finite
 * Double. Numbers compare by value, regardless of type.
 */
public final class Numbers {

    /** Longer integers are parsed as doubles. No field can store them more precisely. */
    private static final int DIGITS_MAX = 40;

    // Integers up to this magnitude are exact as doubles.
    private static final long EXACT_MAX = 1L << 53;

    private Numbers() {}

    /** Parses a number. Returns null if the text is not a number or is out of range. */
    public static @Nullable Number parse(String text) {
        if (!text.chars().allMatch(c -> "0123456789-+.eE".indexOf(c) >= 0)) return null;
        try {
            if (text.length() <= DIGITS_MAX && text.chars().noneMatch(c -> ".eE".indexOf(c) >= 0)) {
                return narrow(new BigInteger(text));
            }
            double value = Double.parseDouble(text);
            return Double.isFinite(value) ? value : null;
        } catch (NumberFormatException notANumber) {
            return null;
        }
    }

    static Number narrow(BigInteger value) {
        return value.bitLength() < Long.SIZE ? (Number) value.longValue() : value;
    }

    public static int compare(Number a, Number b) {
        if (a instanceof Long x && b instanceof Long y) return Long.compare(x, y);
        if (isExact(a) && isExact(b)) {
            double x = a.doubleValue();
            double y = b.doubleValue();
            return x < y ? -1 : x > y ? 1 : 0; // Treats -0.0 and 0.0 as equal.
        }
        return exact(a).compareTo(exact(b));
    }

    /**
     * Normalizes a value so that numerically equal numbers are equal keys. Other values are
     * returned unchanged.
     */
    public static Object key(Object value) {
        if (!(value instanceof Double real)) return value;
        if (real != Math.rint(real)) return real;
        return narrow(new BigDecimal(real).toBigInteger());
    }

    static Number plus(Number a, Number b) {
        return isIntegral(a, b)
                ? narrow(integer(a).add(integer(b)))
                : (Number) (a.doubleValue() + b.doubleValue());
    }

    public static Number minus(Number a, Number b) {
        return isIntegral(a, b)
                ? narrow(integer(a).subtract(integer(b)))
                : (Number) (a.doubleValue() - b.doubleValue());
    }

    static Number times(Number a, Number b) {
        return isIntegral(a, b)
                ? narrow(integer(a).multiply(integer(b)))
                : (Number) (a.doubleValue() * b.doubleValue());
    }

    private static boolean isIntegral(Number a, Number b) {
        return !(a instanceof Double) && !(b instanceof Double);
    }

    private static boolean isExact(Number number) {
        return number instanceof Double
                || number instanceof Long value && value >= -EXACT_MAX && value <= EXACT_MAX;
    }

    private static BigInteger integer(Number number) {
        return number instanceof BigInteger big ? big : BigInteger.valueOf(number.longValue());
    }

    private static BigDecimal exact(Number number) {
        return number instanceof Double real
                ? new BigDecimal(real)
                : new BigDecimal(integer(number));
    }
}
