package io.lynse.tests.loki;

import static io.lynse.tests.loki.GeneratedLogs.SECOND;
import static io.lynse.tests.loki.GeneratedLogs.pick;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A random metric query with its naive evaluation, which reads all entries again for each time.
 *
 * @param at returns the value of each label set at a time in nanoseconds
 */
record MetricModel(String text, LongFunction<Map<Map<String, String>, Double>> at) {
    private record Grouping(boolean by, List<String> names) {
        static final Grouping NONE = new Grouping(false, List.of());

        static Grouping random(Random random) {
            return new Grouping(
                    random.nextInt(4) > 0,
                    pick(
                            random,
                            List.of("host"),
                            List.of("env", "trace"),
                            List.of("level", "detected_level"),
                            List.of("app", "absent"),
                            List.of("app_extracted", "route")));
        }

        Map<String, String> apply(Map<String, String> labels) {
            var kept = new TreeMap<>(labels);
            kept.keySet().removeIf(name -> names.contains(name) != by);
            return kept;
        }

        String text() {
            return names.isEmpty()
                    ? ""
                    : (by ? " by (" : " without (") + String.join(", ", names) + ") ";
        }
    }

    static MetricModel random(GeneratedLogs logs, Random random) {
        Grouping grouping = Grouping.random(random);
        MetricModel range =
                random.nextBoolean()
                        ? unwrapped(logs, random)
                        : counted(
                                logs,
                                random,
                                pick(
                                        random,
                                        "count_over_time",
                                        "rate",
                                        "bytes_over_time",
                                        "bytes_rate"));
        // Comparisons get whole numbers, so that rounding cannot change their result.
        Supplier<MetricModel> counts =
                () -> counted(logs, random, "count_over_time").aggregate("sum", grouping);
        String function =
                pick(random, "sum", "sum", "avg", "min", "max", "count", "stddev", "stdvar");
        var total = new Grouping(true, List.of());
        return switch (random.nextInt(8)) {
            case 0 -> range;
            case 1 -> range.aggregate(function, total);
            case 2 -> range.aggregate("sum", grouping).aggregate(function, total);
            case 3 ->
                    counts.get()
                            .withScalar(
                                    pick(
                                            random, "+", "-", "*", "/", "%", "^", ">", "<=", "==",
                                            "!= bool", ">= bool"),
                                    random.nextBoolean());
            case 4 ->
                    counts.get()
                            .withVector(
                                    pick(
                                            random, "+", "-", "/", ">", "< bool", "and", "or",
                                            "unless"),
                                    counts.get());
            // The sum does not depend on how ties are broken.
            case 5 ->
                    range.aggregate("sum", grouping)
                            .rank(pick(random, "topk", "bottomk"))
                            .aggregate("sum", total);
            default -> range.aggregate(function, grouping);
        };
    }

    private static MetricModel counted(GeneratedLogs logs, Random random, String function) {
        LogModel query = LogModel.random(logs.index(), random);
        if (query.text().contains("__error")) {
            query =
                    random.nextBoolean()
                            ? query.filter(
                                    "| __error__=``",
                                    entry -> entry.label(LogModel.ERROR).isEmpty())
                            : query.map(
                                    "| drop __error__", entry -> entry.with(LogModel.ERROR, ""));
        }
        return window(logs, random, function, query, "", Grouping.NONE);
    }

    private static MetricModel unwrapped(GeneratedLogs logs, Random random) {
        String operand = pick(random, "req_cost", "status", "duration(took)", "bytes(size)");
        String label = operand.replaceAll(".*\\(|\\)", "");
        LogModel query =
                LogModel.parsed(logs.index(), random)
                        .filter(
                                "| unwrap " + operand + " | __error__=\"\"",
                                entry ->
                                        entry.label(LogModel.ERROR).isEmpty()
                                                && !Double.isNaN(
                                                        LogModel.quantity(entry.label(label))));
        if (random.nextInt(4) == 0)
            return window(
                    logs,
                    random,
                    pick(random, "sum_over_time", "rate"),
                    query,
                    label,
                    Grouping.NONE);
        Grouping grouping =
                pick(
                        random,
                        Grouping.NONE,
                        Grouping.random(random),
                        new Grouping(true, List.of("method")));
        return window(
                logs,
                random,
                pick(random, "avg", "min", "max", "quantile", "stddev", "stdvar") + "_over_time",
                query,
                label,
                grouping);
    }

    /** A window excludes its start and includes its end. */
    private static MetricModel window(
            GeneratedLogs logs,
            Random random,
            String function,
            LogModel query,
            String unwrapped,
            Grouping grouping) {
        long millis = pick(random, 1_000, 2_500, 5_000, 7_000, 10_000, 60_000);
        long offsetSeconds = pick(random, 0, 0, 0, 3);
        String text =
                "%s(%s%s [%sms]%s)%s"
                        .formatted(
                                function,
                                function.startsWith("quantile") ? "0.9, " : "",
                                query.text(),
                                millis,
                                offsetSeconds == 0 ? "" : " offset " + offsetSeconds + "s",
                                grouping.text());
        List<Entry> entries = query.apply(logs.entries());
        return new MetricModel(
                text,
                time -> {
                    long end = time - offsetSeconds * SECOND;
                    var groups = new HashMap<Map<String, String>, List<Double>>();
                    for (Entry entry : entries) {
                        if (entry.timeNanos() <= end - millis * 1_000_000
                                || entry.timeNanos() > end) continue;
                        double value =
                                !unwrapped.isEmpty()
                                        ? LogModel.quantity(entry.label(unwrapped))
                                        : function.startsWith("bytes") ? entry.bytes() : 1;
                        groups.computeIfAbsent(
                                        grouping.apply(entry.with(unwrapped, "").labels()),
                                        _ -> new ArrayList<>())
                                .add(value);
                    }
                    var result = new HashMap<Map<String, String>, Double>();
                    groups.forEach((labels, values) ->
                            result.put(
                                    labels,
                                    function.endsWith("rate")
                                            ? reduce("sum", values) * 1000 / millis
                                            : reduce(function.replace("_over_time", ""), values)));
                    return result;
                });
    }

    private MetricModel aggregate(String function, Grouping grouping) {
        return new MetricModel(
                function + grouping.text() + "(" + text + ")",
                time -> {
                    var groups = new HashMap<Map<String, String>, List<Double>>();
                    at.apply(time)
                            .forEach((labels, value) ->
                                    groups.computeIfAbsent(
                                                    grouping.apply(labels), _ -> new ArrayList<>())
                                            .add(value));
                    var result = new HashMap<Map<String, String>, Double>();
                    groups.forEach(
                            (labels, values) -> result.put(labels, reduce(function, values)));
                    return result;
                });
    }

    private MetricModel rank(String function) {
        Comparator<Double> order =
                function.equals("topk") ? Comparator.reverseOrder() : Comparator.naturalOrder();
        return new MetricModel(
                function + "(2, " + text + ")",
                time ->
                        at.apply(time).entrySet().stream()
                                .sorted(Map.Entry.comparingByValue(order))
                                .limit(2)
                                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    private MetricModel withScalar(String operator, boolean scalarFirst) {
        return new MetricModel(
                scalarFirst ? "2 " + operator + " " + text : text + " " + operator + " 2",
                time -> {
                    var result = new HashMap<Map<String, String>, Double>();
                    at.apply(time)
                            .forEach((labels, value) ->
                                    combine(
                                                    scalarFirst ? 2 : value,
                                                    operator,
                                                    scalarFirst ? value : 2,
                                                    value)
                                            .ifPresent(combined -> result.put(labels, combined)));
                    return result;
                });
    }

    private MetricModel withVector(String operator, MetricModel other) {
        return new MetricModel(
                text + " " + operator + " " + other.text,
                time -> {
                    var left = new HashMap<>(at.apply(time));
                    Map<Map<String, String>, Double> right = other.at.apply(time);
                    switch (operator) {
                        case "and" -> left.keySet().retainAll(right.keySet());
                        case "unless" -> left.keySet().removeAll(right.keySet());
                        case "or" -> right.forEach(left::putIfAbsent);
                        default -> {
                            left.keySet().retainAll(right.keySet());
                            right.forEach((labels, second) ->
                                    left.computeIfPresent(
                                            labels,
                                            (_, first) ->
                                                    combine(first, operator, second, first)
                                                            .orElse(null)));
                        }
                    }
                    return left;
                });
    }

    private static Optional<Double> combine(
            double left, String operator, double right, double ifTrue) {
        if (operator.endsWith(" bool"))
            return Optional.of(
                    LogModel.compare(left, operator.replace(" bool", ""), right) ? 1.0 : 0.0);
        return switch (operator) {
            case "+" -> Optional.of(left + right);
            case "-" -> Optional.of(left - right);
            case "*" -> Optional.of(left * right);
            case "/" -> Optional.of(left / right);
            case "%" -> Optional.of(left % right);
            case "^" -> Optional.of(Math.pow(left, right));
            default -> Optional.of(ifTrue).filter(_ -> LogModel.compare(left, operator, right));
        };
    }

    private static double reduce(String function, List<Double> values) {
        double[] sorted = values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        double sum = Arrays.stream(sorted).sum();
        double mean = sum / sorted.length;
        return switch (function) {
            case "sum", "bytes" -> sum;
            case "count" -> sorted.length;
            case "avg" -> mean;
            case "min" -> sorted[0];
            case "max" -> sorted[sorted.length - 1];
            case "stdvar" ->
                    Arrays.stream(sorted).map(value -> (value - mean) * (value - mean)).sum()
                            / sorted.length;
            case "stddev" -> Math.sqrt(reduce("stdvar", values));
            case "quantile" -> {
                double rank = 0.9 * (sorted.length - 1);
                double lower = sorted[(int) rank];
                yield lower + (sorted[(int) Math.ceil(rank)] - lower) * (rank % 1);
            }
            default -> throw new IllegalArgumentException(function);
        };
    }
}
