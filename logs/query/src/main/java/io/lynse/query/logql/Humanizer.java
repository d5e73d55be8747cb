package io.lynse.query.logql;

import java.util.List;

/** Chooses the units in which the {@code humanize} functions print a number. */
final class Humanizer {
    private static final List<String> LARGE = List.of("", "k", "M", "G", "T", "P", "E", "Z", "Y");
    private static final List<String> SMALL = List.of("", "m", "u", "n", "p", "f", "a", "z", "y");

    sealed interface Text {}

    /** A number to print with four significant digits, before its unit. */
    record Scaled(double value, String unit) implements Text {}

    record Complete(String text) implements Text {}

    private Humanizer() {}

    static Scaled decimal(double value) {
        if (Math.abs(value) >= 1) return divided(value, 1000);
        int steps = 0;
        for (; Math.abs(value) < 1 && value != 0 && steps < SMALL.size() - 1; steps++)
            value *= 1000;
        return new Scaled(value, SMALL.get(steps));
    }

    static Scaled binary(double value) {
        Scaled scaled = divided(value, 1024);
        return scaled.unit().isEmpty() ? scaled : new Scaled(scaled.value(), scaled.unit() + "i");
    }

    private static Scaled divided(double value, int base) {
        int steps = 0;
        for (;
                Double.isFinite(value) && Math.abs(value) >= base && steps < LARGE.size() - 1;
                steps++) value /= base;
        return new Scaled(value, LARGE.get(steps));
    }

    static Text duration(double seconds) {
        if (!Double.isFinite(seconds)) return new Scaled(seconds, "");
        if (Math.abs(seconds) < 60) {
            Scaled scaled = decimal(seconds);
            return new Scaled(scaled.value(), scaled.unit() + "s");
        }
        long whole = (long) Math.abs(seconds);
        var text = new StringBuilder(seconds < 0 ? "-" : "");
        if (whole >= 86_400) text.append(whole / 86_400).append("d ");
        if (whole >= 3600) text.append(whole / 3600 % 24).append("h ");
        return new Complete(
                text.append(whole / 60 % 60)
                        .append("m ")
                        .append(whole % 60)
                        .append('s')
                        .toString());
    }
}
