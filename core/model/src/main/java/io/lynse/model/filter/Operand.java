package io.lynse.model.filter;

import io.lynse.model.change.KeyPath;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Collectors;

/** A constant or a field in a row filter. This is the only class that quotes filter text. */
public final class Operand {
    private final String text;

    private Operand(String text) {
        this.text = text;
    }

    public static Operand of(String value) {
        return new Operand(quote("'", value));
    }

    public static Operand of(boolean value) {
        return new Operand(Boolean.toString(value));
    }

    public static Operand of(long value) {
        return new Operand(Long.toString(value));
    }

    /**
     * Returns a floating-point constant.
     *
     * @throws IllegalArgumentException if the value is NaN or infinite, which a filter would read
     *     as a field name
     */
    public static Operand of(double value) {
        if (!Double.isFinite(value))
            throw new IllegalArgumentException("a number in a filter must be finite: " + value);
        return new Operand(Double.toString(value));
    }

    public static Operand of(BigDecimal value) {
        return new Operand(value.toPlainString());
    }

    public static Operand of(RowId id) {
        return switch (id) {
            case RowId.IntId(long value) -> of(value);
            case RowId.TextId(String value) -> of(value);
        };
    }

    public static Operand unsigned(long value) {
        return new Operand(Long.toUnsignedString(value));
    }

    /** Returns the path argument of a typed operator. See {@link PathSyntax#format}. */
    public static Operand path(List<KeyPath.Segment> segments) {
        return of(PathSyntax.format(segments));
    }

    /** Returns a top-level field. A keyword is a valid name. */
    public static Operand field(String name) {
        return field(List.of(name));
    }

    /** Returns a field in nested objects, with one key for each level. */
    public static Operand field(List<String> keys) {
        if (keys.isEmpty()) throw new IllegalArgumentException("a field needs at least one key");
        return new Operand(
                keys.stream().map(key -> quote("\"", key)).collect(Collectors.joining(".")));
    }

    /** Returns the first of the operands that is not null. */
    public static Operand coalesce(List<Operand> operands) {
        return new Operand(
                operands.stream()
                        .map(Operand::text)
                        .collect(Collectors.joining(",", "COALESCE(", ")")));
    }

    /** A doubled quote is the only escape of the filter language. */
    private static String quote(String mark, String value) {
        return mark + value.replace(mark, mark + mark) + mark;
    }

    String text() {
        return text;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Operand operand && text.equals(operand.text);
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
