package io.lynse.text;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads durations that consist of numbers with units, such as {@code 1h30m}. The caller chooses the
 * numbers, the units and the rounding, because settings, LogQL and Loki's parameters differ in all
 * three. Thread-safe.
 */
public final class DurationSyntax {

    /** One number with its unit. */
    public record Part(String number, Duration unit) {
        /** Returns the exact length, which can have a fraction. */
        public BigDecimal nanos() {
            return new BigDecimal(number).multiply(BigDecimal.valueOf(unit.toNanos()));
        }
    }

    private final Pattern partPattern;

    /** Takes two regular expressions without capturing groups. See {@link #unit} for the units. */
    public DurationSyntax(String number, String units) {
        partPattern = Pattern.compile("(" + number + ")(" + units + ")");
    }

    /** Adds up the parts from left to right. Returns null if the text is empty or malformed. */
    public <T> @Nullable T sum(String text, T zero, BiFunction<T, Part, T> add) {
        if (text.isEmpty()) return null;
        T sum = zero;
        Matcher part = partPattern.matcher(text);
        for (int at = 0; at < text.length(); at = part.end()) {
            if (!part.region(at, text.length()).lookingAt()) return null;
            sum = add.apply(sum, new Part(part.group(1), unit(part.group(2))));
        }
        return sum;
    }

    /** Returns the length of a unit. A day has 24 hours, and a year has 365 days. */
    public static Duration unit(String name) {
        return switch (name) {
            case "ns" -> Duration.ofNanos(1);
            case "us", "µs", "μs" -> Duration.ofNanos(1_000); // the micro sign and the Greek mu
            case "ms" -> Duration.ofMillis(1);
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            case "d" -> Duration.ofDays(1);
            case "w" -> Duration.ofDays(7);
            case "y" -> Duration.ofDays(365);
            default -> throw new IllegalArgumentException("unknown unit: " + name);
        };
    }
}
