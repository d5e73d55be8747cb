package io.lynse.query.syntax;

import org.jspecify.annotations.Nullable;

/** Recognizes decimal numbers, both in queries and in string values. */
public final class DecimalText {
    private static final int LONG_DIGITS_MAX = 19;

    private DecimalText() {}

    /**
     * Returns a Long or a {@link WideInteger} for an integer, a Double for any other finite decimal
     * number, and null for all other text. A sign, a fraction and an exponent are optional.
     */
    public static @Nullable Number parse(String text) {
        int start = skipSign(text, 0);
        int end = skipDigits(text, start);
        int digits = end - start;
        if (digits > 0 && end == text.length()) return parseInteger(text, digits);
        if (end < text.length() && text.charAt(end) == '.') {
            int fraction = end + 1;
            end = skipDigits(text, fraction);
            digits += end - fraction;
        }
        if (digits == 0) return null;
        if (end < text.length() && (text.charAt(end) | 0x20) == 'e') {
            int exponent = skipSign(text, end + 1);
            end = skipDigits(text, exponent);
            if (end == exponent) return null;
        }
        return end == text.length() ? parseDouble(text) : null;
    }

    private static Number parseInteger(String text, int digits) {
        if (digits < LONG_DIGITS_MAX) return Long.valueOf(text);
        int first = text.length() - digits;
        while (first < text.length() && text.charAt(first) == '0') first++;
        String magnitude = text.substring(first);
        boolean negative = text.charAt(0) == '-';
        String limit = negative ? "9223372036854775808" : "9223372036854775807";
        boolean fits =
                magnitude.length() < LONG_DIGITS_MAX
                        || (magnitude.length() == LONG_DIGITS_MAX
                                && magnitude.compareTo(limit) <= 0);
        if (fits) return Long.valueOf(text);
        return new WideInteger(negative ? "-" + magnitude : magnitude);
    }

    private static @Nullable Double parseDouble(String text) {
        double value = Double.parseDouble(text);
        return Double.isFinite(value) ? value : null;
    }

    private static int skipSign(String text, int at) {
        boolean signed = at < text.length() && (text.charAt(at) == '-' || text.charAt(at) == '+');
        return signed ? at + 1 : at;
    }

    private static int skipDigits(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') at++;
        return at;
    }
}
