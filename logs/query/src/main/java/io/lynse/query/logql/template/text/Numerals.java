package io.lynse.query.logql.template.text;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;

/** Reads numbers as Go's package strconv does. Each method returns null for other text. */
public final class Numerals {
    private static final String DIGITS = "\\d++(?:_\\d++)*+";
    private static final String HEX_DIGITS = "\\p{XDigit}++(?:_\\p{XDigit}++)*+";
    private static final Pattern INTEGER =
            Pattern.compile("[+-]?+(?:0[xX]_?+" + HEX_DIGITS + "|(?:0[oObB]_?+)?+" + DIGITS + ")");
    private static final Pattern FLOAT =
            Pattern.compile(
                    "[+-]?+(?:0[xX](?:_?+H\\.?+(?:H)?+|\\.H)[pP][+-]?+N|(?:N\\.?+(?:N)?+|\\.N)(?:[eE][+-]?+N)?+)"
                            .replace("H", HEX_DIGITS)
                            .replace("N", DIGITS));
    private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(?:inity)?");

    private Numerals() {}

    /** Reads a 64-bit integer. The prefixes 0x, 0b, 0o and 0 select the base. */
    public static @Nullable Long integer(String text) {
        if (!INTEGER.matcher(text).matches()) return null;
        String sign = text.startsWith("-") || text.startsWith("+") ? text.substring(0, 1) : "";
        String digits = text.substring(sign.length()).replace("_", "");
        int radix = 10;
        if (digits.length() > 1 && digits.startsWith("0")) {
            char prefix = Character.toLowerCase(digits.charAt(1));
            radix = prefix == 'x' ? 16 : prefix == 'b' ? 2 : 8;
            if (Character.isLetter(prefix)) digits = digits.substring(2);
        }
        // The message of the exception would copy a long text.
        if (digits.length() > 4 * Long.SIZE) return null;
        try {
            return Long.parseLong(sign + digits, radix);
        } catch (NumberFormatException outOfRange) {
            return null;
        }
    }

    /** Reads a decimal or hexadecimal number in the range of a double, Inf or NaN. */
    public static @Nullable Double floating(String text) {
        if (FLOAT.matcher(text).matches()) {
            double number = Double.parseDouble(text.replace("_", ""));
            return Double.isFinite(number) ? number : null;
        }
        if (INFINITY.matcher(text).matches())
            return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        return text.equalsIgnoreCase("nan") ? Double.NaN : null;
    }
}
