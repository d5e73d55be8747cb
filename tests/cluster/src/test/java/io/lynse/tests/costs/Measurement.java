package io.lynse.tests.costs;

import java.util.Locale;

/**
 * A measured value and its target.
 *
 * @param unit printed after the number; may be empty
 */
record Measurement(String name, double value, String unit, Target target) {

    /** The limit that the value must meet. */
    sealed interface Target {
        record AtLeast(double min) implements Target {}

        record AtMost(double max) implements Target {}

        /** No target. The value only gives context for other measurements. */
        record None() implements Target {}
    }

    static Measurement atLeast(double min, String name, double value, String unit) {
        return new Measurement(name, value, unit, new Target.AtLeast(min));
    }

    static Measurement atMost(double max, String name, double value, String unit) {
        return new Measurement(name, value, unit, new Target.AtMost(max));
    }

    static Measurement informational(String name, double value, String unit) {
        return new Measurement(name, value, unit, new Target.None());
    }

    boolean hasTarget() {
        return !(target instanceof Target.None);
    }

    /** Returns whether the value meets its target. NaN meets no limit. */
    boolean passes() {
        return switch (target) {
            case Target.AtLeast(double min) -> value >= min;
            case Target.AtMost(double max) -> value <= max;
            case Target.None() -> true;
        };
    }

    /** Formats the measurement as a Markdown table row. */
    @Override
    public String toString() {
        String targetText =
                switch (target) {
                    case Target.AtLeast(double min) -> "at least " + format(min);
                    case Target.AtMost(double max) -> "at most " + format(max);
                    case Target.None() -> "";
                };
        return "| %s | %s%s | %s%s |"
                .formatted(
                        name,
                        format(value),
                        unit.isEmpty() ? "" : " " + unit,
                        targetText,
                        passes() ? "" : ": FAILED");
    }

    private static String format(double value) {
        if (value == Math.rint(value) || Math.abs(value) >= 100) {
            return String.format(Locale.ROOT, "%,.0f", value);
        }
        return String.format(Locale.ROOT, Math.abs(value) < 10 ? "%.2f" : "%.1f", value);
    }
}
