package io.lynse.query.execution;

import static io.lynse.query.execution.NaiveValues.text;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Generates searches and expressions, each with its text and its naive evaluation. */
final class RandomConditions {
    /** How tightly the text of a node binds, from loosest to tightest. */
    private static final int OR = 0,
            AND = 1,
            NOT = 2,
            TEST = 3,
            JOIN = 4,
            SUM = 5,
            PRODUCT = 6,
            ATOM = 7;

    record Generated(
            String text, int binding, Function<Map<String, Object>, @Nullable Object> rule) {
        @Nullable Object on(Map<String, Object> row) {
            return rule.apply(row);
        }

        boolean holds(Map<String, Object> row) {
            return Boolean.TRUE.equals(on(row));
        }

        /** Adds only the required parentheses, so that the test covers precedence. */
        String within(int required) {
            return binding < required ? "(" + text + ")" : text;
        }
    }

    private final Random random;
    private final List<String> fields;

    /** The caller updates the list of fields as it adds commands. */
    RandomConditions(Random random, List<String> fields) {
        this.random = random;
        this.fields = fields;
    }

    static String quote(Object value) {
        if (!(value instanceof String string)) return String.valueOf(value);
        return '"' + string.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    String pick(String... options) {
        return options[random.nextInt(options.length)];
    }

    String field() {
        return RandomEvents.pick(random, fields);
    }

    Object constant() {
        var pools = List.of(RandomEvents.NUMBERS, RandomEvents.WORDS, RandomEvents.MIXED);
        return RandomEvents.pick(random, RandomEvents.pick(random, pools));
    }

    /** In a search, OR binds tighter than AND. */
    Generated search(int depth) {
        if (depth == 0) return searchTerm();
        Generated a = search(depth - 1);
        Generated b = search(random.nextInt(depth));
        return switch (random.nextInt(3)) {
            case 0 ->
                    new Generated(
                            a.text() + pick(" ", " AND ") + b.text(),
                            0,
                            row -> a.holds(row) && b.holds(row));
            case 1 ->
                    new Generated(
                            a.within(1) + pick(" OR ", " or ") + b.within(1),
                            1,
                            row -> a.holds(row) || b.holds(row));
            default -> new Generated("NOT " + a.within(2), 2, row -> !a.holds(row));
        };
    }

    private Generated searchTerm() {
        String field = field();
        String value = searchValue();
        return switch (random.nextInt(7)) {
            case 0, 1 -> {
                String word = value.isEmpty() || value.equals("*") ? "rr" : value;
                Pattern part = NaiveValues.searchPattern(word);
                yield textTest(word(word), text -> part.matcher(text).find());
            }
            case 2 -> {
                String token = pick("auth", "ERROR", "web", "7", "200", "t", "a", "au*", "*r");
                Pattern whole = NaiveValues.searchPattern(token);
                yield textTest(
                        "TERM(" + token + ")",
                        text ->
                                Pattern.compile("[^A-Za-z0-9]")
                                        .splitAsStream(text)
                                        .anyMatch(whole.asMatchPredicate()));
            }
            case 3 ->
                    fieldTest(
                            field + "=" + word(value),
                            field,
                            v -> NaiveValues.searchEquals(v, value));
            case 4 ->
                    fieldTest(
                            field + "!=" + word(value),
                            field,
                            v -> !NaiveValues.searchEquals(v, value));
            case 5 -> {
                String other = searchValue();
                yield fieldTest(
                        field + " IN (" + word(value) + ", " + word(other) + ")",
                        field,
                        v ->
                                NaiveValues.searchEquals(v, value)
                                        || NaiveValues.searchEquals(v, other));
            }
            default -> {
                String operator = pick("<", "<=", ">", ">=");
                String bound = text(constant());
                yield fieldTest(
                        field + operator + word(bound),
                        field,
                        v -> Boolean.TRUE.equals(NaiveValues.test(v, operator, bound)));
            }
        };
    }

    private String searchValue() {
        return random.nextInt(3) == 0
                ? pick(
                        "*", "e*r", "*auth", "WEB-*", "2*", "éT*", "ошибка", "É", "*0*", "db",
                        "TRUE")
                : text(constant());
    }

    private String word(String value) {
        return value.matches("[\\p{L}\\d*][\\p{L}\\d*.-]*") && random.nextBoolean()
                ? value
                : quote(value);
    }

    /**
     * Text matches the line, or the value of a field, except built-in fields, doubles and times.
     */
    private static Generated textTest(String text, Predicate<String> test) {
        var skipped =
                Set.of("_time", "index", "host", "_source", "_sourcetype", "source", "sourcetype");
        return new Generated(
                text,
                ATOM,
                row -> {
                    boolean unspecified = false;
                    for (Map.Entry<String, Object> field : row.entrySet()) {
                        Object value = field.getValue();
                        if (skipped.contains(field.getKey())) continue;
                        switch (value) {
                            case String _, Long _, Boolean _ -> {
                                if (test.test(text(value))) return true;
                            }
                            case NaiveValues.AnyType(String any) -> unspecified |= test.test(any);
                            // The model knows neither the type nor the spelling of these.
                            case NaiveAggregates.Rounded _, List<?> _ -> unspecified = true;
                            case null, default -> {}
                        }
                    }
                    if (unspecified) throw new NaiveValues.UnspecifiedResult();
                    return false;
                });
    }

    private static Generated fieldTest(String text, String field, Function<Object, Boolean> test) {
        return new Generated(
                text,
                ATOM,
                row -> {
                    Object value = row.get(field);
                    return value != null && test.apply(value);
                });
    }

    Generated condition(int depth) {
        if (depth > 0 && random.nextBoolean()) {
            Generated a = condition(depth - 1);
            Generated b = condition(depth - 1);
            return switch (random.nextInt(3)) {
                case 0 -> infix(a, pick("and", "AND"), AND, b, NaiveValues::and);
                case 1 -> infix(a, "or", OR, b, NaiveValues::or);
                default ->
                        new Generated(
                                "not " + a.within(NOT), NOT, row -> NaiveValues.not(a.on(row)));
            };
        }
        Generated a = value(depth);
        Generated b = random.nextBoolean() ? literal(constant()) : value(0);
        String left = a.within(SUM);
        return switch (random.nextInt(14)) {
            case 0 -> new Generated(left + " is null", TEST, row -> a.on(row) == null);
            case 1 -> new Generated(left + " is not null", TEST, row -> a.on(row) != null);
            case 2 -> new Generated("isnull(" + a.text() + ")", ATOM, row -> a.on(row) == null);
            case 3 -> new Generated("isnotnull(" + a.text() + ")", ATOM, row -> a.on(row) != null);
            case 4 -> {
                String like = pick("%r", "_", "__", "E%", "%0_", "%", "_t_", "%a%h", "7");
                Pattern pattern = NaiveValues.wildcard(like, '%', '_', 0);
                boolean negated = random.nextBoolean();
                yield new Generated(
                        left + (negated ? " not like " : " like ") + quote(like),
                        TEST,
                        skippingNull(a, v -> pattern.matcher(text(v)).matches() != negated));
            }
            case 5 -> {
                Generated c = literal(constant());
                yield new Generated(
                        left + " in (" + b.text() + ", " + c.text() + ")",
                        TEST,
                        row ->
                                NaiveValues.or(
                                        NaiveValues.test(a.on(row), "=", b.on(row)),
                                        NaiveValues.test(a.on(row), "=", c.on(row))));
            }
            case 6 -> call("startswith", a, b, String::startsWith);
            case 7 -> call("endswith", a, b, String::endsWith);
            case 8 -> call("contains", a, b, String::contains);
            case 9 -> {
                String regex = pick("^\\d+$", "r+o", "^.$", "(?i)^err", "[é日]");
                Pattern pattern = Pattern.compile(regex);
                yield call("match", a, ", \"" + regex + '"', v -> pattern.matcher(text(v)).find());
            }
            default -> {
                String operator = pick("=", "==", "!=", "<", "<=", ">", ">=");
                yield new Generated(
                        left + " " + operator + " " + b.within(SUM),
                        TEST,
                        row -> NaiveValues.test(a.on(row), operator, b.on(row)));
            }
        };
    }

    Generated value(int depth) {
        if (depth == 0) {
            if (random.nextInt(30) == 0) return new Generated("null", ATOM, _ -> null);
            if (random.nextInt(5) == 0) return literal(constant());
            String field = field();
            return new Generated(field, ATOM, row -> row.get(field));
        }
        Generated a = value(random.nextInt(depth));
        Generated b = value(random.nextInt(depth));
        return switch (random.nextInt(26)) {
            case 0 -> {
                Generated test = condition(depth - 1);
                yield new Generated(
                        "if(%s, %s, %s)".formatted(test.text(), a.text(), b.text()),
                        ATOM,
                        row -> test.holds(row) ? a.on(row) : b.on(row));
            }
            case 1 -> {
                Generated first = condition(depth - 1);
                Generated second = condition(0);
                yield new Generated(
                        "case(%s, %s, %s, %s)"
                                .formatted(first.text(), a.text(), second.text(), b.text()),
                        ATOM,
                        row -> first.holds(row) ? a.on(row) : second.holds(row) ? b.on(row) : null);
            }
            case 2 ->
                    new Generated(
                            "coalesce(" + a.text() + ", " + b.text() + ")",
                            ATOM,
                            row -> a.on(row) != null ? a.on(row) : b.on(row));
            case 3 -> numeric("tonumber", a, "", x -> x);
            case 4 -> call("tostring", a, "", NaiveValues::text);
            case 5 -> call(pick("len", "LEN"), a, "", v -> text(v).codePoints().count());
            case 6 -> call("lower", a, "", v -> text(v).toLowerCase(Locale.ROOT));
            case 7 -> call("upper", a, "", v -> text(v).toUpperCase(Locale.ROOT));
            case 8 -> {
                int start = random.nextInt(1, 5);
                int length = random.nextInt(4);
                yield call(
                        "substr",
                        a,
                        ", " + start + ", " + length,
                        v -> {
                            int[] part =
                                    text(v).codePoints().skip(start - 1).limit(length).toArray();
                            return new String(part, 0, part.length);
                        });
            }
            case 9 ->
                    numeric(
                            "abs",
                            a,
                            "",
                            x -> x.doubleValue() < 0 ? NaiveValues.calculate(0L, '-', x) : x);
            case 10 -> numeric("ceil", a, "", x -> round(x, 0, RoundingMode.CEILING));
            case 11 -> numeric("floor", a, "", x -> round(x, 0, RoundingMode.FLOOR));
            case 12 -> numeric("sqrt", a, "", x -> NaiveValues.finite(Math.sqrt(x.doubleValue())));
            case 13 ->
                    numeric("ln", a, "", x -> NaiveValues.finite(StrictMath.log(x.doubleValue())));
            case 14 -> {
                int digits = random.nextInt(-1, 3);
                yield numeric(
                        "round", a, ", " + digits, x -> round(x, digits, RoundingMode.HALF_UP));
            }
            case 15 ->
                    new Generated(
                            "-" + a.within(ATOM),
                            PRODUCT,
                            row -> NaiveValues.calculate(0L, '-', a.on(row)));
            case 16 ->
                    infix(
                            a,
                            ".",
                            JOIN,
                            b,
                            (x, y) -> x == null || y == null ? null : text(x) + text(y));
            case 17 ->
                    call(
                            "replace",
                            a,
                            ", \"(r+)(o?)\", \"\\2-\\1\"",
                            v -> text(v).replaceAll("(r+)(o?)", "$2-$1"));
            case 18 ->
                    call("trim", a, ", \"e7\"", v -> text(v).replaceAll("\\A[e7]+|[e7]+\\z", ""));
            case 19 ->
                    new Generated(
                            "nullif(" + a.text() + ", " + b.text() + ")",
                            ATOM,
                            row ->
                                    Boolean.TRUE.equals(NaiveValues.test(a.on(row), "=", b.on(row)))
                                            ? null
                                            : a.on(row));
            default -> {
                String operator = pick("+", "+", "-", "*", "/", "%");
                int binding = "+-".contains(operator) ? SUM : PRODUCT;
                yield infix(
                        a,
                        operator,
                        binding,
                        b,
                        (x, y) -> NaiveValues.calculate(x, operator.charAt(0), y));
            }
        };
    }

    private static Number round(Number number, int digits, RoundingMode mode) {
        if (number instanceof Long && digits >= 0) return number;
        // The function round works on the decimal spelling, and ceil and floor on the exact value.
        BigDecimal value =
                mode == RoundingMode.HALF_UP
                        ? new BigDecimal(number.toString())
                        : NaiveValues.exact(number);
        BigDecimal rounded = value.setScale(digits, mode);
        return digits <= 0 ? NaiveValues.integer(rounded) : (Number) rounded.doubleValue();
    }

    private static Generated literal(Object value) {
        return new Generated(
                quote(value), quote(value).startsWith("-") ? PRODUCT : ATOM, _ -> value);
    }

    private static Generated infix(
            Generated a,
            String operator,
            int binding,
            Generated b,
            BiFunction<@Nullable Object, @Nullable Object, @Nullable Object> rule) {
        return new Generated(
                a.within(binding) + " " + operator + " " + b.within(binding + 1),
                binding,
                row -> rule.apply(a.on(row), b.on(row)));
    }

    private static Generated call(
            String name, Generated a, Generated b, BiFunction<String, String, Boolean> rule) {
        return new Generated(
                name + "(" + a.text() + ", " + b.text() + ")",
                ATOM,
                row -> {
                    Object x = a.on(row);
                    Object y = b.on(row);
                    return (x == null || y == null) ? null : rule.apply(text(x), text(y));
                });
    }

    private static Generated call(
            String name,
            Generated a,
            String moreArguments,
            Function<Object, @Nullable Object> rule) {
        return new Generated(
                name + "(" + a.text() + moreArguments + ")", ATOM, skippingNull(a, rule));
    }

    private static Generated numeric(
            String name,
            Generated a,
            String moreArguments,
            Function<Number, @Nullable Object> rule) {
        return call(
                name,
                a,
                moreArguments,
                value -> {
                    NaiveValues.requireKnownType(value);
                    Number number = NaiveValues.number(value);
                    return number == null ? null : rule.apply(number);
                });
    }

    private static Function<Map<String, Object>, @Nullable Object> skippingNull(
            Generated a, Function<Object, @Nullable Object> rule) {
        return row -> {
            Object value = a.on(row);
            return value == null ? null : rule.apply(value);
        };
    }
}
