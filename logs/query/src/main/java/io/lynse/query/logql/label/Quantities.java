package io.lynse.query.logql.label;

import io.lynse.text.DurationSyntax;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts label values and literals to finite numbers. Each method returns null for other text.
 */
public final class Quantities {
    private static final int CHARS_MAX = 400;
    private static final String DECIMAL = "(?:\\d++\\.?+\\d*+|\\.\\d++)";
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?" + DECIMAL + "(?:[eE][+-]?\\d++)?");
    private static final DurationSyntax DURATION = new DurationSyntax(DECIMAL, "[nuµμm]?s|[mhdwy]");
    private static final Pattern SIZE =
            Pattern.compile("(" + DECIMAL + ") *+(?:([kmgtpe])(i)?)?b?");

    private Quantities() {}

    public static @Nullable Double number(String text) {
        return NUMBER.matcher(text).matches() ? finite(Double.parseDouble(text)) : null;
    }

    /** Converts a duration such as {@code 1m30.5s}. */
    public static @Nullable Double seconds(String text) {
        Long nanos = nanos(text);
        return nanos == null ? null : nanos / 1e9;
    }

    /** Converts a duration of at most 292 years. */
    public static @Nullable Long nanos(String text) {
        if (text.equals("0")) return 0L;
        if (text.length() > CHARS_MAX) return null;
        String unsigned = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
        BigDecimal nanos =
                DURATION.sum(unsigned, BigDecimal.ZERO, (sum, part) -> sum.add(part.nanos()));
        if (nanos == null || nanos.toBigInteger().bitLength() >= Long.SIZE) return null;
        return text.startsWith("-") ? -nanos.longValue() : nanos.longValue();
    }

    /** Converts a size such as {@code 1.5 KiB} to whole bytes. */
    public static @Nullable Double bytes(String text) {
        if (text.length() > CHARS_MAX) return null;
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT).replace(",", ""));
        if (!size.matches()) return null;
        int power = size.group(2) == null ? 0 : "kmgtpe".indexOf(size.group(2)) + 1;
        BigDecimal unit = BigDecimal.valueOf(size.group(3) == null ? 1000 : 1024).pow(power);
        return finite(Math.floor(new BigDecimal(size.group(1)).multiply(unit).doubleValue()));
    }

    private static @Nullable Double finite(double number) {
        return Double.isFinite(number) ? number : null;
    }
}
