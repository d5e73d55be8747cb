package io.lynse.tests.qdrant;

import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;

/** Generates payloads and Qdrant formulas, each with a direct computation of its value. */
final class NaiveFormulas {
    private static final String DEFAULT_TIME = "2025-06-01T00:00:00Z";

    static final Map<String, Object> DEFAULTS =
            Map.of("$score[1]", -2, "price", 7, "at", DEFAULT_TIME);

    /**
     * @param scores the scores by the index of each prefetch that returned the point
     */
    record Point(Map<String, Object> payload, Map<Integer, Double> scores) {}

    /**
     * @param value throws {@link ArithmeticException} if the query must fail
     */
    record Case(Object json, ToDoubleFunction<Point> value) {
        double at(Point point) {
            return value.applyAsDouble(point);
        }
    }

    private final Random random;

    NaiveFormulas(Random random) {
        this.random = random;
    }

    Map<String, Object> payload() {
        var payload = new HashMap<String, Object>();
        payload.put("color", random.nextBoolean() ? "red" : "blue");
        payload.put("stats", Map.of("views", List.of(random.nextInt(4))));
        payload.put("place", place());
        if (random.nextBoolean()) payload.put("price", random.nextDouble(-5, 20));
        if (random.nextBoolean()) {
            payload.put("at", "2025-0%d-11T10:00:00+02:00".formatted(random.nextInt(1, 10)));
        }
        return payload;
    }

    private Map<String, Double> place() {
        return Map.of("lat", random.nextDouble(-90, 90), "lon", random.nextDouble(-180, 180));
    }

    Case formula(int depth) {
        if (depth == 0) return leaf();
        Case a = formula(random.nextInt(depth));
        Case b = formula(random.nextInt(depth));
        return switch (random.nextInt(13)) {
            case 0, 1 -> new Case(Map.of("sum", List.of(a.json, b.json)), p -> a.at(p) + b.at(p));
            case 2 ->
                    new Case(
                            Map.of("mult", List.of(a.json, b.json)),
                            p -> a.at(p) == 0 ? 0 : a.at(p) * b.at(p));
            case 3 ->
                    new Case(
                            Map.of(
                                    "div",
                                    Map.of("left", a.json, "right", b.json, "by_zero_default", 3)),
                            p -> a.at(p) == 0 ? 0 : b.at(p) == 0 ? 3 : finite(a.at(p) / b.at(p)));
            case 4 ->
                    new Case(
                            Map.of("pow", Map.of("base", a.json, "exponent", 2)),
                            p -> finite(a.at(p) * a.at(p)));
            case 5 -> unary("neg", a, x -> -x);
            case 6 -> unary("sqrt", a, Math::sqrt);
            case 7 -> unary("exp", a, Math::exp);
            case 8 -> unary("ln", unary("abs", a, Math::abs), Math::log);
            case 9 -> unary("log10", a, Math::log10);
            case 10 -> decay("lin_decay", a, b, d -> Math.max(0, 1 - 0.75 * d / 4));
            case 11 -> decay("exp_decay", a, b, d -> Math.exp(Math.log(0.25) * d / 4));
            default -> decay("gauss_decay", a, b, d -> Math.exp(Math.log(0.25) * d * d / 16));
        };
    }

    private Case leaf() {
        return switch (random.nextInt(9)) {
            case 0 -> {
                double constant = random.nextInt(-4, 12) / 4.0;
                yield new Case(constant, _ -> constant);
            }
            case 1 -> new Case("$score", p -> p.scores.getOrDefault(0, 0.0));
            case 2 -> new Case("$score[1]", p -> p.scores.getOrDefault(1, -2.0));
            case 3 -> new Case("price", p -> number(p.payload.getOrDefault("price", 7)));
            case 4 -> new Case("stats.views", NaiveFormulas::views);
            case 5 ->
                    new Case(
                            Map.of("key", "color", "match", Map.of("value", "red")),
                            p -> "red".equals(p.payload.get("color")) ? 1 : 0);
            case 6 ->
                    new Case(
                            Map.of("must_not", Map.of("is_empty", Map.of("key", "price"))),
                            p -> p.payload.containsKey("price") ? 1 : 0);
            case 7 -> {
                Map<String, Double> origin = place();
                yield new Case(
                        Map.of("geo_distance", Map.of("origin", origin, "to", "place")),
                        p -> meters(origin, (Map<?, ?>) p.payload.get("place")));
            }
            default ->
                    new Case(
                            Map.of(
                                    "sum",
                                    List.of(
                                            Map.of("datetime_key", "at"),
                                            Map.of("neg", Map.of("datetime", DEFAULT_TIME)))),
                            p ->
                                    seconds(p.payload.getOrDefault("at", DEFAULT_TIME))
                                            - seconds(DEFAULT_TIME));
        };
    }

    private static Case unary(String name, Case argument, DoubleUnaryOperator function) {
        return new Case(
                Map.of(name, argument.json), p -> finite(function.applyAsDouble(argument.at(p))));
    }

    private static Case decay(String name, Case x, Case target, DoubleUnaryOperator function) {
        return new Case(
                Map.of(
                        name,
                        Map.of("x", x.json, "target", target.json, "scale", 4, "midpoint", 0.25)),
                p -> function.applyAsDouble(Math.abs(x.at(p) - target.at(p))));
    }

    static double finite(double value) {
        if (Double.isFinite(value)) return value;
        throw new ArithmeticException();
    }

    private static double views(Point point) {
        var stats = (Map<?, ?>) point.payload.get("stats");
        return number(((List<?>) stats.get("views")).getFirst());
    }

    private static double seconds(Object time) {
        return (double) OffsetDateTime.parse((String) time).toEpochSecond();
    }

    /** Uses the spherical law of cosines, unlike the server. */
    private static double meters(Map<?, ?> from, Map<?, ?> to) {
        double a = Math.toRadians(number(from.get("lat")));
        double b = Math.toRadians(number(to.get("lat")));
        double across = Math.toRadians(number(from.get("lon")) - number(to.get("lon")));
        return 6_371_008.8
                * Math.acos(
                        Math.sin(a) * Math.sin(b) + Math.cos(a) * Math.cos(b) * Math.cos(across));
    }

    private static double number(Object value) {
        return ((Number) value).doubleValue();
    }
}
