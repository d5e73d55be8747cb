package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.format.JsonStructure;
import io.lynse.query.syntax.Arguments;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The name of a field, in which {@code *} can match any text.
 *
 * <p>A pattern also matches the aliases {@code source} and {@code sourcetype}. A pattern with
 * <code>{}</code> also matches the paths into the JSON arrays of a row.
 *
 * @param wildcards null if the name is literal
 */
record FieldPattern(String text, @Nullable WildcardPattern wildcards) {
    /** Matches every field that is not internal. */
    static final FieldPattern ALL = new FieldPattern("*", WildcardPattern.of("*"));

    /** Reads a name or a pattern. A name in single quotes is always literal. */
    static FieldPattern read(Arguments arguments) {
        boolean isLiteral = arguments.atSymbol('\'');
        String text = arguments.fieldPattern();
        if (isLiteral || !text.contains("*")) return new FieldPattern(text, null);
        arguments.notes().requireThirdVersion();
        return new FieldPattern(text, WildcardPattern.of(text));
    }

    static List<FieldPattern> readList(Arguments arguments, String... stopWords) {
        return arguments.list(() -> read(arguments), stopWords);
    }

    static boolean areLiteral(List<FieldPattern> patterns) {
        return patterns.stream().allMatch(pattern -> pattern.wildcards == null);
    }

    /** Returns the names that have no wildcard, each once. */
    static List<String> literals(List<FieldPattern> patterns) {
        return patterns.stream()
                .filter(pattern -> pattern.wildcards == null)
                .map(FieldPattern::text)
                .distinct()
                .toList();
    }

    /** Returns the result of {@link Stage#reads} for a stage that reads these fields. */
    static @Nullable List<String> reads(List<FieldPattern> patterns) {
        return areLiteral(patterns) ? literals(patterns) : null;
    }

    static boolean isInternal(String field) {
        return field.startsWith("_");
    }

    /**
     * Returns the names that the patterns select, in the order of the patterns. A literal name is
     * always selected. An internal field matches only a pattern that starts with an underscore.
     */
    static List<String> select(List<FieldPattern> patterns, Collection<String> names) {
        return select(patterns, names, false);
    }

    /** Is like {@link #select(List, Collection)}, but can let any pattern match internal fields. */
    static List<String> select(
            List<FieldPattern> patterns, Collection<String> names, boolean includesInternal) {
        var selected = new LinkedHashSet<String>();
        for (FieldPattern pattern : patterns) {
            WildcardPattern wildcards = pattern.wildcards;
            if (wildcards == null) {
                selected.add(pattern.text);
                continue;
            }
            boolean matchesInternal = includesInternal || isInternal(pattern.text);
            for (String name : names) {
                if ((matchesInternal || !isInternal(name)) && wildcards.matches(name)) {
                    selected.add(name);
                } else if (name.equals(LogEvent.SOURCE) || name.equals(LogEvent.SOURCE_TYPE)) {
                    String alias = name.substring(1);
                    if (wildcards.matches(alias)) selected.add(alias);
                }
            }
        }
        return List.copyOf(selected);
    }

    /** Returns the fields of a row that the patterns select. The value of a literal can be null. */
    static Map<String, @Nullable Object> select(
            List<FieldPattern> patterns, Row row, boolean includesInternal) {
        Map<String, Object> fields = areLiteral(patterns) ? Map.of() : row.toMap();
        Map<String, @Nullable Object> selected = new LinkedHashMap<>();
        for (FieldPattern pattern : patterns) {
            Map<String, Object> candidates =
                    pattern.wildcards != null && pattern.text.contains("{}")
                            ? withArrayPaths(fields)
                            : fields;
            for (String name : select(List.of(pattern), candidates.keySet(), includesInternal))
                selected.put(
                        name, candidates.containsKey(name) ? candidates.get(name) : row.get(name));
        }
        return selected;
    }

    private static Map<String, Object> withArrayPaths(Map<String, Object> fields) {
        var all = new LinkedHashMap<>(fields);
        fields.forEach((name, value) -> {
            if (isInternal(name) || !(value instanceof String text) || !text.startsWith("["))
                return;
            JsonStructure.leaves(text, name)
                    .forEach((path, values) ->
                            all.putIfAbsent(path, Objects.requireNonNull(Multivalues.of(values))));
        });
        return all;
    }
}
