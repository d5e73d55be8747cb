package io.lynse.query.expression;

import io.lynse.query.syntax.WideInteger;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.util.function.DoubleUnaryOperator;

/**
 * The operators and functions on numbers. An integer result that overflows becomes a double. A
 * result that is not finite is null.
 */
public final class Arithmetic {
    /** No double has a digit further from the decimal point. */
    private static final int ROUND_DIGITS_MAX = 400;

    private Arithmetic() {}

    /** Applies {@code +}, {@code -}, {@code *}, {@code /} or {@code %}. */
    public static @Nullable Object apply(Object first, char operator, Object second) {
        Object left = Multivalues.single(first);
        Object right = Multivalues.single(second);
        Number a = Values.number(left);
        Number b = Values.number(right);
        if (a == null || b == null) {
            boolean hasText =
                    (a == null && left instanceof String) || (b == null && right instanceof String);
            boolean joins = operator == '+' && hasText;
            return joins ? TextFunctions.join(left, right) : null;
        }
        if (operator == '-' && left instanceof Instant end && right instanceof Instant start) {
            // Subtracting the epoch seconds as doubles would lose the nanoseconds.
            return Values.number(Instant.EPOCH.plus(Duration.between(start, end)));
        }
        if (a instanceof Long x && b instanceof Long y && operator != '/')
            return applyToIntegers(x, operator, y);
        if (operator != '/' && (isWide(left, a) || isWide(right, b))) {
            Number x = Values.exactNumber(left);
            Number y = Values.exactNumber(right);
            if (!(x instanceof Double) && !(y instanceof Double))
                return applyToWideIntegers(
                        new BigInteger(String.valueOf(x)),
                        operator,
                        new BigInteger(String.valueOf(y)));
        }
        return applyToDoubles(a.doubleValue(), operator, b.doubleValue());
    }

    private static boolean isWide(Object value, Number rounded) {
        return Math.abs(rounded.doubleValue()) >= 0x1p63
                && Values.exactNumber(value) instanceof WideInteger;
    }

    private static @Nullable Object applyToWideIntegers(BigInteger a, char operator, BigInteger b) {
        if (operator == '%' && b.signum() == 0) return null;
        BigInteger result =
                switch (operator) {
                    case '+' -> a.add(b);
                    case '-' -> a.subtract(b);
                    case '*' -> a.multiply(b);
                    case '%' -> a.remainder(b);
                    default -> throw new IllegalArgumentException("unknown operator " + operator);
                };
        if (result.bitLength() < Long.SIZE) return result.longValue();
        return finite(result.doubleValue());
    }

    private static @Nullable Object applyToIntegers(long a, char operator, long b) {
        if (operator == '%') return b == 0 ? null : a % b;
        try {
            return switch (operator) {
                case '+' -> Math.addExact(a, b);
                case '-' -> Math.subtractExact(a, b);
                case '*' -> Math.multiplyExact(a, b);
                default -> throw new IllegalArgumentException("unknown operator " + operator);
            };
        } catch (ArithmeticException overflow) {
            return applyToDoubles((double) a, operator, (double) b);
        }
    }

    private static @Nullable Double applyToDoubles(double a, char operator, double b) {
        return finite(
                switch (operator) {
                    case '+' -> a + b;
                    case '-' -> a - b;
                    case '*' -> a * b;
                    case '/' -> a / b;
                    case '%' -> a % b;
                    default -> throw new IllegalArgumentException("unknown operator " + operator);
                });
    }

    static @Nullable Object abs(Object value) {
        Number number = Values.number(value);
        return number != null && number.doubleValue() < 0 ? apply(0L, '-', number) : number;
    }

    static @Nullable Object applyReal(Object value, DoubleUnaryOperator function) {
        Number number = Values.number(value);
        return number == null ? null : finite(function.applyAsDouble(number.doubleValue()));
    }

    static @Nullable Object toWhole(Object value, DoubleUnaryOperator rounding) {
        Number number = Values.number(value);
        if (!(number instanceof Double real)) return number;
        double whole = rounding.applyAsDouble(real);
        if (Math.abs(whole) < 0x1p63) return (long) whole;
        return whole;
    }

    /** Rounds the shortest decimal form, so 2.675 gives 2.68 although its double is smaller. */
    static @Nullable Object round(Object value, Object digits) {
        Number number = Values.number(value);
        Number count = Values.number(digits);
        if (number == null || count == null) return null;
        int scale = Math.clamp(count.longValue(), -ROUND_DIGITS_MAX, ROUND_DIGITS_MAX);
        if (number instanceof Long && scale >= 0) return number;
        var rounded = Values.decimal(number).setScale(scale, RoundingMode.HALF_UP);
        if (scale <= 0 && rounded.toBigInteger().bitLength() < Long.SIZE)
            return rounded.longValue();
        return finite(rounded.doubleValue());
    }

    private static @Nullable Double finite(double value) {
        // Adding zero turns -0.0 into 0.0.
        return Double.isFinite(value) ? value + 0.0 : null;
    }
}
