package io.lynse.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.change.KeyPath;
import io.lynse.model.collection.ExpiryRule;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.FilterTerm.Comparison;
import io.lynse.model.filter.Operand;
import io.lynse.model.filter.TypedOperator;
import io.lynse.model.row.RowId;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Builds filters from strings that look like syntax, and checks the rows that the engine selects.
 */
class FilterTermPropertyTest {
    private static final long SEED = Long.getLong("lynse.seed", 1);
    private static final int ROUNDS = 150;

    private static final List<String> PIECES =
            List.of(
                    "'",
                    "''",
                    "\"",
                    "\"\"",
                    "\\",
                    "\\'",
                    "\\n",
                    "\n",
                    "\r",
                    "\t",
                    "\0",
                    "\u007f",
                    "\u2028",
                    "\uffff",
                    "é",
                    "e\u0301",
                    "中",
                    "😀",
                    " ",
                    ".",
                    ",",
                    "(",
                    ")",
                    "[]",
                    "[0]",
                    "%",
                    "_",
                    "*",
                    "%s",
                    "$1",
                    "--",
                    "NOT",
                    "null",
                    "true",
                    " OR ",
                    "') OR true OR ('",
                    "has_id(",
                    "1",
                    "a",
                    "A");

    private final Random random = new Random(SEED);

    private record Row(RowId id, Map<String, String> fields) {}

    /** A term, and the rows that it must select. */
    private record Modelled(FilterTerm term, Predicate<Row> matches) {}

    @Test
    void aTreeSelectsTheRowsOfItsModel() {
        for (int round = 0; round < ROUNDS; round++) {
            List<String> names = strings();
            List<String> values = strings();
            Modelled filter = tree(3, names, values);
            BiPredicate<RowId, byte[]> test = Filter.of(filter.term().toCondition()).rowTest();
            for (int i = 0; i < 10; i++) {
                var fields = new HashMap<String, String>();
                for (String name : names) {
                    if (random.nextInt(4) > 0) fields.put(name, pick(values));
                }
                var row = new Row(RowId.of(pick(values)), fields);
                assertThat(test.test(row.id(), Fields.of(Map.copyOf(fields)).encoded()))
                        .as("%s on %s, seed %d", filter.term().text(), row, SEED)
                        .isEqualTo(filter.matches().test(row));
            }
        }
    }

    @Test
    void aNestedKeyIsOneKey() {
        for (int round = 0; round < ROUNDS; round++) {
            String outer = string();
            String inner = string();
            Condition where =
                    FilterTerm.compare(
                                    Operand.field(List.of(outer, inner)),
                                    Comparison.EQUAL,
                                    Operand.of(1))
                            .toCondition();
            String description = where + ", seed " + SEED;
            assertThat(matches(where, Map.of(outer, Map.of(inner, 1L)))).as(description).isTrue();
            assertThat(matches(where, Map.of(outer, Map.of(inner + "'", 1L))))
                    .as(description)
                    .isFalse();
            // The name of an operator in quotes is not a call.
            assertThat(where.formatLevel()).as(description).isEqualTo(FormatLevel.ATTACHMENTS);
        }
    }

    @Test
    void anExpiryRuleReadsOnlyItsField() {
        Instant now = Instant.parse("2026-04-01T12:00:00Z");
        for (int round = 0; round < ROUNDS / 3; round++) {
            String key = string().replaceAll("[.'\"\\\\\\[\\]]", "%");
            var rule = new ExpiryRule("meta." + key, Duration.ZERO);
            Map<String, Object> old = Map.of("meta", Map.of(key, "2020-01-01T00:00:00Z"));
            Map<String, Object> other = Map.of("meta", Map.of(key + " ", "2020-01-01T00:00:00Z"));
            String description = rule + ", seed " + SEED;
            assertThat(matches(rule.expiredAt(now), old)).as(description).isTrue();
            assertThat(matches(rule.expiredAt(now), other)).as(description).isFalse();
            assertThat(matches(rule.missing(), old)).as(description).isFalse();
            assertThat(matches(rule.missing(), other)).as(description).isTrue();
        }
    }

    private Modelled tree(int depth, List<String> names, List<String> values) {
        if (depth == 0) return leaf(pick(names), pick(values), pick(values));
        var parts = new ArrayList<Modelled>();
        for (int i = random.nextInt(3); i >= 0; i--)
            parts.add(tree(random.nextInt(depth), names, values));
        List<FilterTerm> terms = parts.stream().map(Modelled::term).toList();
        Modelled first = parts.getFirst();
        return switch (random.nextInt(5)) {
            case 0 -> new Modelled(FilterTerm.not(first.term()), first.matches().negate());
            case 1 -> new Modelled(FilterTerm.verbatim(first.term().text()), first.matches());
            case 2 -> new Modelled(FilterTerm.all(terms), atLeast(parts.size(), parts));
            case 3 -> new Modelled(FilterTerm.any(terms), atLeast(1, parts));
            default -> new Modelled(FilterTerm.atLeast(2, terms), atLeast(2, parts));
        };
    }

    private static Predicate<Row> atLeast(int count, List<Modelled> parts) {
        return row -> parts.stream().filter(part -> part.matches().test(row)).count() >= count;
    }

    private Modelled leaf(String name, String value, String other) {
        Operand field = Operand.field(name);
        boolean hasPath = !name.contains("\"") && !name.contains("\\");
        return switch (random.nextInt(hasPath ? 5 : 3)) {
            case 0 ->
                    new Modelled(FilterTerm.isNull(field), row -> !row.fields().containsKey(name));
            case 1 ->
                    new Modelled(
                            FilterTerm.hasId(List.of(RowId.of(value))),
                            row -> row.id().equals(RowId.of(value)));
            // The second term makes the result false instead of null if the field is missing.
            case 2 ->
                    new Modelled(
                            FilterTerm.all(
                                    FilterTerm.compare(field, Comparison.EQUAL, Operand.of(value)),
                                    FilterTerm.not(FilterTerm.isNull(field))),
                            row -> value.equals(row.fields().get(name)));
            case 3 ->
                    new Modelled(
                            FilterTerm.anyIn(
                                    path(name), List.of(Operand.of(value), Operand.of(other))),
                            row ->
                                    value.equals(row.fields().get(name))
                                            || other.equals(row.fields().get(name)));
            default ->
                    new Modelled(
                            FilterTerm.call(
                                    TypedOperator.ANY_PREFIX, path(name), Operand.of(value)),
                            row -> row.fields().getOrDefault(name, "").startsWith(value));
        };
    }

    private static Operand path(String key) {
        return Operand.path(KeyPath.of(key).segments());
    }

    private static boolean matches(Condition where, Map<String, Object> fields) {
        return Filter.of(where).rowTest().test(RowId.of(1), Fields.of(fields).encoded());
    }

    /** Returns a string, and the strings that it would become after a quoting mistake. */
    private List<String> strings() {
        String text = string();
        return Stream.of(
                        text,
                        text.replace("'", "''"),
                        text.replace("\"\"", "\""),
                        text.replace("\\", "\\\\"),
                        string())
                .distinct()
                .toList();
    }

    private String string() {
        var text = new StringBuilder();
        for (int i = random.nextInt(4); i >= 0; i--) text.append(pick(PIECES));
        return text.toString();
    }

    private String pick(List<String> options) {
        return options.get(random.nextInt(options.size()));
    }
}
