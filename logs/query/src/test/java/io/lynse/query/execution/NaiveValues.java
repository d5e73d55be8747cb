package io.lynse.query.execution;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** The value rules of the query language, written without any code of the product. */
final class NaiveValues {
    /** The language allows more than one result for this query and these events. */
    static final class UnspecifiedResult extends RuntimeException {}

    /** One of several equal values with different types, such as the group keys 7 and "7". */
    record AnyType(String text) {}

    private static final Pattern DECIMAL =
            Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");

    private NaiveValues() {}

    /** Returns a Long or a Double, or null if the value is not a number. */
    static @Nullable Number number(@Nullable Object value) {
        if (value instanceof Number number) return number;
        if (value instanceof AnyType(String text)) return number(text);
        if (!(value instanceof String text) || !DECIMAL.matcher(text).matches()) return null;
        if (!text.matches("[-+]?\\d+")) return finite(Double.parseDouble(text));
        return integer(new BigDecimal(text));
    }

    /** Returns a Long if the integer fits in 64 bits, and otherwise a Double. */
    static Number integer(BigDecimal value) {
        if (value.toBigInteger().bitLength() < Long.SIZE) return value.longValue();
        return value.doubleValue();
    }

    static BigDecimal exact(Number number) {
        return number instanceof Long whole
                ? BigDecimal.valueOf(whole)
                : new BigDecimal(number.doubleValue());
    }

    /** Returns the spelling of a value, which is also its group key. */
    static String text(Object value) {
        if (value instanceof AnyType(String text)) return text;
        if (!(value instanceof Double real)) return value.toString();
        // The language does not say which doubles are spelled with an exponent.
        if (real.toString().contains("E")) throw new UnspecifiedResult();
        return BigDecimal.valueOf(real).stripTrailingZeros().toPlainString();
    }

    /** Returns the value that represents a list of equal values. */
    static Object representative(List<?> equal) {
        Object first = equal.getFirst();
        boolean oneType = equal.stream().allMatch(value -> value.getClass() == first.getClass());
        return oneType ? first : new AnyType(text(first));
    }

    static void requireKnownType(@Nullable Object value) {
        if (value instanceof AnyType) throw new UnspecifiedResult();
    }

    /** Evaluates {@code field=operand} in a search. A double matches any of its spellings. */
    static boolean searchEquals(Object value, String operand) {
        if (searchPattern(operand).matcher(text(value)).matches()) return true;
        Number expected = number(operand);
        Number actual = number(value);
        if (expected == null || actual == null || expected.doubleValue() != actual.doubleValue())
            return false;
        requireKnownType(value);
        return value instanceof Double;
    }

    /** Returns null if the values are unordered. */
    static @Nullable Integer compare(Object left, Object right) {
        if (left instanceof Instant a && right instanceof Instant b) return a.compareTo(b);
        Number a = number(left);
        Number b = number(right);
        if (a != null && b != null) return exact(a).compareTo(exact(b));
        if (a != null || b != null) return null;
        return Arrays.compare(
                text(left).codePoints().toArray(), text(right).codePoints().toArray());
    }

    static @Nullable Boolean test(@Nullable Object left, String operator, @Nullable Object right) {
        if (left == null || right == null) return null;
        Integer order = compare(left, right);
        boolean testsEquality = List.of("=", "==", "!=").contains(operator);
        if (testsEquality && order != null && order == 0 && !text(left).equals(text(right))) {
            requireKnownType(left);
            requireKnownType(right);
            if (left instanceof String && right instanceof String) return operator.equals("!=");
        }
        if (operator.equals("=") || operator.equals("==")) return order != null && order == 0;
        if (operator.equals("!=")) return order == null || order != 0;
        if (order == null) return null;
        return order == 0 ? operator.endsWith("=") : (order < 0) == operator.startsWith("<");
    }

    /** Orders numbers before text, and null last in both directions. */
    static int sortOrder(@Nullable Object left, @Nullable Object right, boolean descending) {
        if (left == null || right == null) return Boolean.compare(left == null, right == null);
        Integer order = compare(left, right);
        int ascending = order != null ? order : number(left) != null ? -1 : 1;
        return descending ? -ascending : ascending;
    }

    static @Nullable Object calculate(
            @Nullable Object left, char operator, @Nullable Object right) {
        if (left == null || right == null) return null;
        requireKnownType(left);
        requireKnownType(right);
        Number a = number(left);
        Number b = number(right);
        if (a == null || b == null) {
            boolean hasText =
                    (a == null && left instanceof String) || (b == null && right instanceof String);
            return operator == '+' && hasText ? text(left) + text(right) : null;
        }
        if ((operator == '/' || operator == '%') && b.doubleValue() == 0) return null;
        if (a instanceof Long && b instanceof Long && operator != '/') {
            BigDecimal result =
                    switch (operator) {
                        case '+' -> exact(a).add(exact(b));
                        case '-' -> exact(a).subtract(exact(b));
                        case '*' -> exact(a).multiply(exact(b));
                        default -> exact(a).remainder(exact(b));
                    };
            if (integer(result) instanceof Long whole) return whole;
        }
        return finite(
                switch (operator) {
                    case '+' -> a.doubleValue() + b.doubleValue();
                    case '-' -> a.doubleValue() - b.doubleValue();
                    case '*' -> a.doubleValue() * b.doubleValue();
                    case '/' -> a.doubleValue() / b.doubleValue();
                    default -> a.doubleValue() % b.doubleValue();
                });
    }

    static @Nullable Double finite(double value) {
        return Double.isFinite(value) ? value : null;
    }

    static @Nullable Boolean and(@Nullable Object left, @Nullable Object right) {
        if (Boolean.FALSE.equals(left) || Boolean.FALSE.equals(right)) return false;
        return (left == null || right == null) ? null : true;
    }

    static @Nullable Boolean or(@Nullable Object left, @Nullable Object right) {
        return not(and(not(left), not(right)));
    }

    static @Nullable Boolean not(@Nullable Object value) {
        return value == null ? null : value.equals(false);
    }

    /** Compiles a pattern with a wildcard for any text and a wildcard for one character. */
    static Pattern wildcard(String pattern, int anyText, int oneCharacter, int flags) {
        var regex = new StringBuilder();
        for (int c : pattern.codePoints().toArray()) {
            if (c == anyText) regex.append(".*");
            else if (c == oneCharacter) regex.append('.');
            else regex.append(Pattern.quote(Character.toString(c)));
        }
        return Pattern.compile(regex.toString(), flags | Pattern.DOTALL);
    }

    static Pattern searchPattern(String pattern) {
        return wildcard(pattern, '*', -1, Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
    }
}
