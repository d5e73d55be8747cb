package io.lynse.query.syntax;

import org.jspecify.annotations.Nullable;

/**
 * An integer that does not fit in 64 bits. It keeps its decimal digits, because comparing digits
 * takes linear time, and converting them to binary does not. In a row, a result or a message
 * between nodes, such an integer is the string that {@link #toString} returns. Immutable.
 */
public final class WideInteger extends Number implements Comparable<WideInteger> {
    private static final long serialVersionUID = 1;

    private final String text;

    /**
     * @param text digits without leading zeros, after an optional minus sign
     */
    WideInteger(String text) {
        this.text = text;
    }

    public int signum() {
        return text.charAt(0) == '-' ? -1 : 1;
    }

    @Override
    public int compareTo(WideInteger other) {
        if (signum() != other.signum()) return signum();
        int byLength = Integer.compare(text.length(), other.text.length());
        return signum() * (byLength != 0 ? byLength : text.compareTo(other.text));
    }

    @Override
    public int intValue() {
        return (int) doubleValue();
    }

    @Override
    public long longValue() {
        return (long) doubleValue();
    }

    @Override
    public float floatValue() {
        return (float) doubleValue();
    }

    /** Returns the nearest double, which is infinite beyond 1.8e308. */
    @Override
    public double doubleValue() {
        return Double.parseDouble(text);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof WideInteger wide && text.equals(wide.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
