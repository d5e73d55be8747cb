package io.lynse.query.execution;

import io.lynse.query.execution.NaiveValues.UnspecifiedResult;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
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
            case "first" -> present.head(1).values(field).stream().findFirst().orElse(null);
            case "last" -> present.tail(1).values(field).stream().findFirst().orElse(null);
            case "list" -> list(field, present);
            case "mode" -> mode(field, present);
            case "earliest_time", "latest_time" -> {
                Object time =
                        compute(function.equals("latest_time") ? "max" : "min", "_time", present);
                yield time == null ? null : new Rounded(seconds(Instant.EPOCH, time), 1e-6);
            }
            case "rate" ->
                    rate(field, present.filter(row -> NaiveValues.number(row.get(field)) != null));
            default -> {
                List<Object> values = present.values(field);
                if (!field.equals("_time")) yield numeric(function, values);
                var times = values.stream().map(Instant.class::cast);
                Comparator<Instant> order = Comparator.naturalOrder();
                yield times.min(function.equals("min") ? order : order.reversed()).orElse(null);
            }
        };
    }

    private static @Nullable Object list(String field, NaiveTable present) {
        if (present.rows().isEmpty()) return null;
        long ranks = present.rows().stream().mapToLong(NaiveTable.Ranked::rank).distinct().count();
        if (ranks < present.rows().size()) throw new UnspecifiedResult();
        return present.values(field);
    }

    private static @Nullable Object mode(String field, NaiveTable present) {
        List<String> key = List.of(field);
        int most =
                present.groups(key).stream().mapToInt(each -> each.rows().size()).max().orElse(0);
        var frequent =
                present.groups(key).stream()
                        .filter(each -> each.rows().size() == most)
                        .map(each -> each.keys(key))
                        .toList();
        return NaiveTable.unordered(frequent)
                .sort(NaiveTable.order(field, false))
                .head(1)
                .values(field)
                .stream()
                .findFirst()
                .orElse(null);
    }

    private static @Nullable Object rate(String field, NaiveTable numbers) {
        Number first = NaiveValues.number(firstByTime(field, numbers, false));
        Number last = NaiveValues.number(firstByTime(field, numbers, true));
        if (first == null || last == null || numbers.rows().size() == 1) return null;
        double seconds =
                seconds(
                        Objects.requireNonNull(compute("min", "_time", numbers)),
                        Objects.requireNonNull(compute("max", "_time", numbers)));
        double change = NaiveValues.exact(last).subtract(NaiveValues.exact(first)).doubleValue();
        double magnitude = Math.abs(first.doubleValue()) + Math.abs(last.doubleValue());
        return new Rounded(change / seconds, magnitude / seconds * RELATIVE_ERROR);
    }

    private static double seconds(Object from, Object to) {
        return Duration.between((Instant) from, (Instant) to).toNanos() / 1e9;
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
        if (n == 0) return function.startsWith("sum") ? (Object) 0L : null;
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
            case "varp" ->
                    new Rounded(
                            n < 2 ? 0 : variance(sorted, sum) * (n - 1) / n, tolerance * magnitude);
            case "stdevp" ->
                    new Rounded(
                            n < 2 ? 0 : Math.sqrt(variance(sorted, sum) * (n - 1) / n), tolerance);
            case "sumsq" ->
                    new Rounded(
                            sorted.stream()
                                    .mapToDouble(each -> each.multiply(each).doubleValue())
                                    .sum(),
                            tolerance * magnitude * n);
            default -> {
                String percent =
                        function.equals("median") ? "50" : function.replaceAll("[a-z]", "");
                int thousandths =
                        (n - 1) * new BigDecimal(percent).movePointRight(1).intValueExact();
                double below = sorted.get(thousandths / 1000).doubleValue();
                double above = sorted.get(Math.ceilDiv(thousandths, 1000)).doubleValue();
                yield new Rounded(below + (above - below) * (thousandths % 1000) / 1000, tolerance);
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
