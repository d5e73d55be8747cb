package io.lynse.query.execution;

import io.lynse.query.execution.NaiveValues.UnspecifiedResult;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** Computes each aggregate from all rows of a group, with exact arithmetic. */
final class NaiveAggregates {
    /** A result whose rounding error depends on the order of the additions. */
    record Rounded(double value, double tolerance) {}

    private static final double RELATIVE_ERROR = 1e-11;

    private NaiveAggregates() {}

    static @Nullable Object compute(String function, String field, NaiveTable group) {
        NaiveTable present = group.filter(row -> row.containsKey(field));
        return switch (function) {
            case "count" -> (long) present.rows().size();
            case "dc" -> (long) present.groups(List.of(field)).size();
            case "values" -> distinctValues(field, present);
            case "earliest", "latest" -> firstByTime(field, present, function.equals("latest"));
            default -> {
                List<Object> values = present.values(field);
                if (!field.equals("_time")) yield numeric(function, values);
                var times = values.stream().map(Instant.class::cast);
                Comparator<Instant> order = Comparator.naturalOrder();
                yield times.min(function.equals("min") ? order : order.reversed()).orElse(null);
            }
        };
    }

    private static @Nullable Object distinctValues(String field, NaiveTable present) {
        List<String> key = List.of(field);
        var distinct = present.groups(key).stream().map(group -> group.keys(key)).toList();
        if (distinct.isEmpty()) return null;
        NaiveTable sorted = NaiveTable.unordered(distinct).sort(NaiveTable.order(field, false));
        // Two spellings of one number have no specified order.
        if (sorted.rows().getLast().rank() != distinct.size() - 1) throw new UnspecifiedResult();
        return sorted.values(field);
    }

    private static @Nullable Object firstByTime(String field, NaiveTable present, boolean latest) {
        if (present.rows().isEmpty()) return null;
        NaiveTable sorted =
                NaiveTable.unordered(present.fields()).sort(NaiveTable.order("_time", latest));
        return sorted.head(1).values(field).getFirst();
    }

    private static @Nullable Object numeric(String function, List<Object> values) {
        List<Number> numbers =
                values.stream()
                        .map(NaiveValues::number)
                        .filter(Objects::nonNull)
                        .sorted(Comparator.comparing(NaiveValues::exact))
                        .toList();
        int n = numbers.size();
        if (n == 0) return function.equals("sum") ? (Object) 0L : null;
        List<BigDecimal> sorted = numbers.stream().map(NaiveValues::exact).toList();
        BigDecimal sum = sorted.stream().reduce(BigDecimal.ZERO, BigDecimal::add);
        double magnitude = sorted.getFirst().abs().max(sorted.getLast().abs()).doubleValue();
        double tolerance = magnitude * RELATIVE_ERROR;
        return switch (function) {
            case "min" -> extreme(values, sorted.getFirst());
            case "max" -> extreme(values, sorted.getLast());
            case "sum" -> {
                boolean integers =
                        values.stream().allMatch(value -> !(value instanceof NaiveValues.AnyType))
                                && numbers.stream().allMatch(Long.class::isInstance);
                if (integers && NaiveValues.integer(sum) instanceof Long whole) yield whole;
                yield new Rounded(sum.doubleValue(), tolerance * n);
            }
            case "avg" -> new Rounded(sum.doubleValue() / n, tolerance);
            case "range" ->
                    new Rounded(
                            sorted.getLast().subtract(sorted.getFirst()).doubleValue(), tolerance);
            case "var" -> n < 2 ? null : new Rounded(variance(sorted, sum), tolerance * magnitude);
            case "stdev" -> n < 2 ? null : new Rounded(Math.sqrt(variance(sorted, sum)), tolerance);
            default -> {
                int percent = Integer.parseInt(function.replaceAll("\\D", ""));
                int hundredths = (n - 1) * percent;
                double below = sorted.get(hundredths / 100).doubleValue();
                double above = sorted.get(Math.ceilDiv(hundredths, 100)).doubleValue();
                yield new Rounded(below + (above - below) * (hundredths % 100) / 100, tolerance);
            }
        };
    }

    private static Object extreme(List<Object> values, BigDecimal extreme) {
        var equal = new ArrayList<Object>();
        for (Object value : values) {
            Number number = NaiveValues.number(value);
            if (number != null && NaiveValues.exact(number).compareTo(extreme) == 0)
                equal.add(value instanceof String ? number : value);
        }
        return NaiveValues.representative(equal);
    }

    private static double variance(List<BigDecimal> values, BigDecimal sum) {
        BigDecimal mean = sum.divide(BigDecimal.valueOf(values.size()), MathContext.DECIMAL128);
        double squares = 0;
        for (BigDecimal value : values) squares += Math.pow(value.subtract(mean).doubleValue(), 2);
        return squares / (values.size() - 1);
    }
}
