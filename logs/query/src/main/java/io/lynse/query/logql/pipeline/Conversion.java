package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.Quantities;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.regex.Pattern;

/** How a label filter or {@code unwrap} reads a label as a number. */
public enum Conversion {
    NUMBER,
    DURATION,
    SIZE;

    private static final int DIGITS_ALWAYS_EXACT = 15;
    private static final int UNUSUAL_CHARS_MAX = 400;
    private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(?:inity)?");
    private static final Pattern SEPARATOR = Pattern.compile("(?<=\\d)_(?=\\d)");
    private static final Pattern HEXADECIMAL =
            Pattern.compile(
                    "(?i)[+-]?0x(?:\\p{XDigit}++\\.?+\\p{XDigit}*+|\\.\\p{XDigit}++)p[+-]?\\d++");

    /**
     * Converts the value of a label as Loki does. Returns a number, seconds or bytes, or null if
     * the text has another form. A number can be NaN or infinite.
     */
    public @Nullable Double convert(String text) {
        return switch (this) {
            case NUMBER -> number(text);
            // Go's durations have no days, weeks or years.
            case DURATION ->
                    text.indexOf('d') >= 0 || text.indexOf('w') >= 0 || text.indexOf('y') >= 0
                            ? null
                            : Quantities.seconds(text);
            case SIZE -> {
                Double bytes = Quantities.bytes(text.stripTrailing());
                yield bytes == null || bytes >= 0x1p64 ? null : bytes;
            }
        };
    }

    /** Converts a literal of a query. Returns null if the text has another form. */
    public @Nullable Double convertLiteral(String text) {
        return switch (this) {
            case NUMBER -> Quantities.number(text);
            case DURATION -> Quantities.seconds(text);
            case SIZE -> Quantities.bytes(text);
        };
    }

    /** Returns the details of the error for a label that cannot be converted. */
    public String failure(String label) {
        return "the label " + label + " is not a " + name().toLowerCase(Locale.ROOT);
    }

    /** Accepts the floating-point syntax of Go. */
    private static @Nullable Double number(String text) {
        double plain = shortDecimal(text);
        if (plain >= 0) return plain;
        Double decimal = Quantities.number(text);
        if (decimal != null || text.length() > UNUSUAL_CHARS_MAX) return decimal;
        if (text.equalsIgnoreCase("nan")) return Double.NaN;
        if (INFINITY.matcher(text).matches())
            return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        if (!HEXADECIMAL.matcher(text).matches())
            return Quantities.number(SEPARATOR.matcher(text).replaceAll(""));
        double value = Double.parseDouble(text);
        return Double.isFinite(value) ? value : null;
    }

    /**
     * Returns the value of a few digits with an optional point, or -1 for any other text. Both
     * operands of the division are exact, so the result is rounded correctly.
     */
    private static double shortDecimal(String text) {
        if (text.isEmpty() || text.length() > DIGITS_ALWAYS_EXACT) return -1;
        long value = 0;
        long divisor = 0;
        for (int at = 0; at < text.length(); at++) {
            char next = text.charAt(at);
            if (next >= '0' && next <= '9') {
                value = 10 * value + (next - '0');
                divisor *= 10;
            } else if (next == '.' && at > 0 && divisor == 0) {
                divisor = 1;
            } else {
                return -1;
            }
        }
        return (double) value / Math.max(1, divisor);
    }
}
