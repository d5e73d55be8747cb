package io.lynse.tests.costs;

import java.util.Locale;

/**
 * A measured value and its target.
 *
 * @param unit printed after the number; may be empty
 */
record Measurement(String what, double value, String unit, Bar bar) {

    /** The limit that the value must meet. */
    sealed interface Bar {
        record AtLeast(double least) implements Bar {}

        record AtMost(double most) implements Bar {}

        /** No target. The value only gives context for other measurements. */
        record None() implements Bar {}
    }

    static Measurement atLeast(double least, String what, double value, String unit) {
        return new Measurement(what, value, unit, new Bar.AtLeast(least));
    }

    static Measurement atMost(double most, String what, double value, String unit) {
        return new Measurement(what, value, unit, new Bar.AtMost(most));
    }

    static Measurement told(String what, double value, String unit) {
        return new Measurement(what, value, unit, new Bar.None());
    }

    boolean isJudged() {
        return !(bar instanceof Bar.None);
    }

    /** Returns whether the value meets its target. NaN meets no limit. */
    boolean passes() {
        return switch (bar) {
            case Bar.AtLeast(double least) -> value >= least;
            case Bar.AtMost(double most) -> value <= most;
            case Bar.None() -> true;
        };
    }

    /** Formats the measurement as a Markdown table row. */
    @Override
    public String toString() {
        String promised = switch (bar) {
            case Bar.AtLeast(double least) -> "at least " + number(least);
            case Bar.AtMost(double most) -> "at most " + number(most);
            case Bar.None() -> "";
        };
        return "| %s | %s%s | %s%s |".formatted(what, number(value), unit.isEmpty() ? "" : " " + unit, promised, passes() ? "" : ": FAILED");
    }

    private static String number(double value) {
        if (value == Math.rint(value) || Math.abs(value) >= 100) return String.format(Locale.ROOT, "%,.0f", value);
        return String.format(Locale.ROOT, Math.abs(value) < 10 ? "%.2f" : "%.1f", value);
    }
}
