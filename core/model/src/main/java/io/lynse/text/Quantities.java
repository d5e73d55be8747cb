package io.lynse.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses sizes and durations in settings, and formats sizes. An invalid value causes an {@link
 * IllegalArgumentException} whose message states the expected form.
 */
public final class Quantities {

    private static final Pattern SIZE =
            Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?) ?(?:([kmgt])i?b?|b)?");
    private static final DurationSyntax DURATION =
            new DurationSyntax("\\d{1,9}(?:\\.\\d{1,9})?", "ms|[smhdw]");

    private static final DurationSyntax DURATION_WITH_YEARS =
            new DurationSyntax("\\d{1,9}(?:\\.\\d{1,9})?", "ms|[smhdwy]");

    /** The first letter of each word is its unit. A single M is excluded: it may mean months. */
    private static final Pattern UNIT_WORD =
            Pattern.compile(
                    "(?<=\\d)\\h?(m|(?i:ms|[shdwy]|(?:sec|second|min|minute|hr|hour|day|week|yr|year)s?))(?![A-Za-z])\\h?");

    private Quantities() {}

    /** Parses a size such as {@code 512mb}. Units are powers of 1,024. */
    public static long bytes(String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) throw invalid(text, "a size, such as 512mb or 4gb");
        int shift = size.group(2) == null ? 0 : 10 * ("kmgt".indexOf(size.group(2)) + 1);
        var bytes =
                new BigDecimal(size.group(1))
                        .multiply(BigDecimal.valueOf(1L << shift))
                        .toBigInteger();
        if (bytes.bitLength() >= Long.SIZE) throw invalid(text, "a size below 2^63 bytes");
        return bytes.longValue();
    }

    /**
     * Parses a duration such as {@code 30d} or {@code 1h30m}. Collections store such text, and
     * older releases read it, so this syntax must not grow.
     */
    public static Duration duration(String text) {
        return sum(DURATION, text, text, "d or w");
    }

    /** Like {@link #duration}, but also accepts {@code 1y}, {@code 14D} and {@code 14 days}. */
    public static Duration lenientDuration(String text) {
        String compact =
                UNIT_WORD
                        .matcher(text)
                        .replaceAll(word -> {
                            String unit = word.group(1).toLowerCase(Locale.ROOT);
                            return unit.equals("ms") ? unit : unit.substring(0, 1);
                        });
        Duration total = sum(DURATION_WITH_YEARS, compact, text, "d, w or y");
        if (total.compareTo(Duration.ofMillis(Long.MAX_VALUE)) >= 0)
            throw invalid(text, "a duration below 2^63 milliseconds");
        return total;
    }

    private static Duration sum(
            DurationSyntax syntax, String compact, String text, String longUnits) {
        Duration total =
                syntax.sum(compact, Duration.ZERO, (sum, part) -> sum.plusMillis(millis(part)));
        if (total != null && total.isPositive()) return total;
        throw invalid(
                text,
                "a positive duration with a unit (ms, s, m, h, " + longUnits + "), such as 30d");
    }

    private static long millis(DurationSyntax.Part part) {
        return Math.round(Double.parseDouble(part.number()) * part.unit().toMillis());
    }

    /** Parses a size above zero. */
    public static long positiveBytes(String text) {
        long bytes = bytes(text);
        if (bytes == 0) throw invalid(text, "a size above 0, such as 512mb");
        return bytes;
    }

    /** Formats a size of memory or disk space, such as {@code 1.5 GiB}. */
    public static String binarySize(long bytes) {
        return bytes < 1024 ? bytes + " B" : size(bytes, 1024, "KiB", "MiB", "GiB", "TiB", "PiB");
    }

    /** Formats a size in the units in which object stores bill, such as {@code 1.5 GB}. */
    public static String decimalSize(long bytes) {
        return size(bytes, 1000, "kB", "MB", "GB");
    }

    private static String size(long bytes, int base, String... units) {
        int unit = 0;
        long divisor = base;
        for (; bytes / divisor >= base && unit < units.length - 1; unit++) divisor *= base;
        return String.format(Locale.ROOT, "%.1f %s", (double) bytes / divisor, units[unit]);
    }

    private static IllegalArgumentException invalid(String text, String expected) {
        return new IllegalArgumentException("invalid value '" + text + "'; expected " + expected);
    }
}
