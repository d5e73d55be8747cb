package io.lynse.query.logql.label;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts label values and literals to finite numbers. Each method returns null for other text.
 */
public final class Quantities {
    private static final int CHARS_MAX = 400;
    private static final String DECIMAL = "(\\d++\\.?+\\d*+|\\.\\d++)";
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?" + DECIMAL + "(?:[eE][+-]?\\d++)?");
    private static final Pattern DURATION_PART = Pattern.compile(DECIMAL + "([nuµμm]?s|[mhdwy])");
    private static final Pattern SIZE = Pattern.compile(DECIMAL + " *+(?:([kmgtpe])(i)?)?b?");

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
        int at = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
        if (at == text.length() || text.length() > CHARS_MAX) return null;
        BigDecimal sum = BigDecimal.ZERO;
        for (Matcher part = DURATION_PART.matcher(text); at < text.length(); at = part.end()) {
            if (!part.region(at, text.length()).lookingAt()) return null;
            sum =
                    sum.add(
                            new BigDecimal(part.group(1))
                                    .multiply(BigDecimal.valueOf(unit(part.group(2)).toNanos())));
        }
        if (sum.toBigInteger().bitLength() >= Long.SIZE) return null;
        return text.startsWith("-") ? -sum.longValue() : sum.longValue();
    }

    private static Duration unit(String name) {
        return switch (name) {
            case "ns" -> Duration.ofNanos(1);
            case "ms" -> Duration.ofMillis(1);
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            case "d" -> Duration.ofDays(1);
            case "w" -> Duration.ofDays(7);
            case "y" -> Duration.ofDays(365);
            default -> Duration.ofNanos(1_000);
        };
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
