package io.lynse.query.expression;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.syntax.ComparisonOperator;
import io.lynse.query.syntax.DecimalText;
import io.lynse.query.syntax.WideInteger;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;

/**
 * Conversions and comparisons of values. A value is a String, Long, finite Double, Boolean,
 * Instant, or a List of these. An integer beyond 64 bits is the String of its digits.
 */
public final class Values {
    static final long NANOS_PER_SECOND = 1_000_000_000L;

    /** The epoch second at which the year 10000 starts. */
    private static final double SECONDS_MAX = 253_402_300_800.0;

    private Values() {}

    /**
     * Returns a number or a numeric string as a Long or a Double, a time as epoch seconds, and null
     * for any other value. An integer beyond 64 bits is rounded.
     */
    public static @Nullable Number number(@Nullable Object value) {
        Number number = exactNumber(value);
        if (!(number instanceof WideInteger)) return number;
        double rounded = number.doubleValue();
        return Double.isFinite(rounded) ? rounded : null;
    }

    /** Is like {@link #number}, but returns an integer beyond 64 bits as a {@link WideInteger}. */
    public static @Nullable Number exactNumber(@Nullable Object value) {
        if (value instanceof Number number) return number;
        if (value instanceof String text) {
            QueryWork.count(text.length());
            return DecimalText.parse(text);
        }
        if (!(value instanceof Instant time)) return null;
        if (time.getNano() == 0) return time.getEpochSecond();
        return BigDecimal.valueOf(time.getNano(), 9)
                .add(BigDecimal.valueOf(time.getEpochSecond()))
                .doubleValue();
    }

    /** Returns a {@link WideInteger} as its digits, and any other value unchanged. */
    public static @Nullable Object of(@Nullable Object value) {
        return value instanceof WideInteger ? value.toString() : value;
    }

    /** Converts a time, a number of epoch seconds or an RFC 3339 string. Others give null. */
    public static @Nullable Instant time(@Nullable Object value) {
        if (value instanceof Instant time) return time;
        Number seconds = number(value);
        if (seconds == null) return value instanceof String text ? parseTime(text) : null;
        if (Math.abs(seconds.doubleValue()) >= SECONDS_MAX) return null;
        BigDecimal exact = decimal(seconds);
        BigDecimal whole = exact.setScale(0, RoundingMode.FLOOR);
        return Instant.ofEpochSecond(
                whole.longValue(), exact.subtract(whole).movePointRight(9).longValue());
    }

    private static @Nullable Instant parseTime(String text) {
        if (text.length() < "2000-01-01T00:00Z".length() || text.charAt(4) != '-') return null;
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException notATime) {
            return null;
        }
    }

    /** Returns the time that is {@code nanos} after the Unix epoch. */
    public static Instant instant(long nanos) {
        return Instant.ofEpochSecond(0, nanos);
    }

    /** Returns the shortest decimal number that converts back to the same Long or Double. */
    static BigDecimal decimal(Number number) {
        return number instanceof Long whole
                ? BigDecimal.valueOf(whole)
                : BigDecimal.valueOf(number.doubleValue());
    }

    /** Returns the text of a value. A double that is a whole number has no fraction. */
    public static String text(Object value) {
        String text = value instanceof String string ? string : convertToText(value);
        QueryWork.count(16 + text.length());
        return text;
    }

    private static String convertToText(Object value) {
        if (value instanceof Double number) return doubleText(number);
        return value instanceof List<?> list ? listText(list) : value.toString();
    }

    private static String listText(List<?> list) {
        var text = new StringBuilder("[");
        for (int i = 0; i < list.size(); i++) {
            text.append(i == 0 ? "" : ",").append(text(list.get(i)));
            QueryWork.requireRoom(4L * text.length());
        }
        QueryWork.allocate(2L * text.length());
        return text.append(']').toString();
    }

    private static String doubleText(double number) {
        double size = Math.abs(number);
        boolean plain = size == 0 || (size >= 1e-7 && size < 1e21);
        return plain
                ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
                : Double.toString(number);
    }

    /**
     * Returns a key that is equal for the values of one group. A number groups with the string of
     * the same spelling.
     */
    public static @Nullable Object groupKey(@Nullable Object value) {
        return value == null || value instanceof Instant ? value : text(value);
    }

    /**
     * Applies a comparison of the query language. Returns null if the result is unknown. Two
     * strings are equal only if they have the same text, because ids and versions can look like
     * numbers. A multivalue satisfies the comparison if one of its elements does.
     */
    public static @Nullable Boolean compare(
            @Nullable Object left, ComparisonOperator operator, @Nullable Object right) {
        QueryWork.count(16);
        if (left == null || right == null) return null;
        if (left instanceof List || right instanceof List)
            return Multivalues.anyPair(left, right, (a, b) -> compare(a, operator, b));
        boolean testsEquality =
                operator == ComparisonOperator.EQUAL || operator == ComparisonOperator.NOT_EQUAL;
        if (testsEquality && left instanceof String text && right instanceof String) {
            QueryWork.count(text.length() / 8);
            return left.equals(right) == (operator == ComparisonOperator.EQUAL);
        }
        if (left instanceof Instant || right instanceof Instant) {
            Instant leftTime = time(left);
            Instant rightTime = time(right);
            if (leftTime != null && rightTime != null)
                return operator.accepts(leftTime.compareTo(rightTime));
        }
        Number leftNumber = exactNumber(left);
        Number rightNumber = exactNumber(right);
        if (leftNumber != null && rightNumber != null)
            return operator.accepts(compareNumbers(leftNumber, rightNumber));
        if (leftNumber == null && rightNumber == null)
            return operator.accepts(compareText(text(left), text(right)));
        if (operator == ComparisonOperator.EQUAL) return false;
        return operator == ComparisonOperator.NOT_EQUAL ? true : null;
    }

    /**
     * Compares in the total order of {@code sort}: numbers and numeric strings, then times, then
     * text. Null is last in both directions.
     */
    public static int compareForSort(
            @Nullable Object left, @Nullable Object right, boolean descending) {
        QueryWork.count(16);
        if (left == null || right == null) return Boolean.compare(left == null, right == null);
        Object first = parsedSortKey(descending ? right : left);
        Object second = parsedSortKey(descending ? left : right);
        if (first instanceof Number a && second instanceof Number b) return compareNumbers(a, b);
        if (first instanceof Instant a && second instanceof Instant b) return a.compareTo(b);
        if (first instanceof String a && second instanceof String b) return compareText(a, b);
        return Integer.compare(sortRank(first), sortRank(second));
    }

    /** Returns a Long, Double, Instant or String that sorts like the value, but compares faster. */
    public static Object sortKey(Object value) {
        Object key = parsedSortKey(value);
        return key instanceof WideInteger ? key.toString() : key;
    }

    private static Object parsedSortKey(Object value) {
        if (value instanceof Instant) return value;
        Number number = exactNumber(value);
        return number != null ? number : text(value);
    }

    private static int sortRank(Object key) {
        if (key instanceof Number) return 0;
        return key instanceof Instant ? 1 : 2;
    }

    /** Compares numbers exactly, also beyond the 53 bits that a double can hold. */
    public static int compareNumbers(Number left, Number right) {
        if (left instanceof Long a && right instanceof Long b) return Long.compare(a, b);
        if (left instanceof WideInteger wide) return compareWide(wide, right);
        if (right instanceof WideInteger wide) return -compareWide(wide, left);
        double a = left.doubleValue();
        double b = right.doubleValue();
        if (a != b) return a < b ? -1 : 1;
        if (left instanceof Long whole) return b >= 0x1p63 ? -1 : Long.compare(whole, (long) b);
        if (right instanceof Long whole) return a >= 0x1p63 ? 1 : Long.compare((long) a, whole);
        return 0;
    }

    private static int compareWide(WideInteger left, Number right) {
        if (right instanceof WideInteger wide) return left.compareTo(wide);
        if (right instanceof Long) return left.signum();
        int rounded = Double.compare(left.doubleValue(), right.doubleValue());
        if (rounded != 0) return rounded;
        if (Double.isInfinite(right.doubleValue())) return -left.signum();
        return new BigDecimal(left.toString()).compareTo(new BigDecimal(right.doubleValue()));
    }

    /** Compares by code point. {@link String#compareTo} differs for supplementary characters. */
    public static int compareText(String left, String right) {
        int common = Math.min(left.length(), right.length());
        QueryWork.count(8 + common);
        for (int i = 0; i < common; i++) {
            char a = left.charAt(i);
            char b = right.charAt(i);
            if (a == b) continue;
            int bySize = Boolean.compare(Character.isSurrogate(a), Character.isSurrogate(b));
            return bySize != 0 ? bySize : a - b;
        }
        return left.length() - right.length();
    }

    /**
     * Returns the start of the bucket that contains the value, or null for text. Buckets align to
     * the epoch. A number is treated as seconds, and gives a number.
     */
    public static @Nullable Object bin(@Nullable Object value, long spanNanos) {
        Number number = value instanceof Instant ? null : number(value);
        if (number != null) {
            BigDecimal span = BigDecimal.valueOf(spanNanos, 9);
            BigDecimal start = decimal(number).divide(span, 0, RoundingMode.FLOOR).multiply(span);
            return number(start.stripTrailingZeros().toPlainString());
        }
        Instant time = time(value);
        if (time == null) return null;
        if (spanNanos % NANOS_PER_SECOND == 0) {
            long seconds = time.getEpochSecond();
            return Instant.ofEpochSecond(
                    seconds - Math.floorMod(seconds, spanNanos / NANOS_PER_SECOND));
        }
        long excess =
                BigDecimal.valueOf(time.getEpochSecond(), -9)
                        .add(BigDecimal.valueOf(time.getNano()))
                        .remainder(BigDecimal.valueOf(spanNanos))
                        .longValue();
        return time.minusNanos(Math.floorMod(excess, spanNanos));
    }
}
