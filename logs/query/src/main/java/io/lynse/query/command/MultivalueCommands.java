package io.lynse.query.command;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.Regexes;
import io.lynse.query.expression.MultivalueFields;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The commands {@code makemv}, {@code nomv} and {@code mvcombine}. */
final class MultivalueCommands {
    private MultivalueCommands() {}

    /** The option {@code setsv} only affects how Splunk displays a value. */
    static List<Stage> parseMakemv(Arguments arguments) {
        arguments.options("delim", "tokenizer", "allowempty", "setsv");
        String field = arguments.field();
        arguments.option("setsv", false);
        boolean keepsEmpty = arguments.option("allowempty", false);
        Word tokenizer = arguments.option("tokenizer");
        Word delimiter = arguments.option("delim");
        if (tokenizer != null) {
            Pattern pattern = tokenizer.regex();
            if (delimiter != null || pattern.groupCount() == 0)
                throw tokenizer.invalid(
                        "a tokenizer needs a group, and no delim",
                        "Example: makemv tokenizer=\"(\\d+)\" ids");
            return List.of(
                    new UpdateField(field, value -> split(value, pattern, true, keepsEmpty)));
        }
        if (delimiter != null && delimiter.text().isEmpty())
            throw delimiter.invalid(
                    "the delimiter is empty", "To split into characters, write tokenizer=\"(.)\".");
        Pattern pattern =
                delimiter == null
                        ? Pattern.compile(" ")
                        : delimiter.regex(Pattern.quote(delimiter.text()));
        return List.of(new UpdateField(field, value -> split(value, pattern, false, keepsEmpty)));
    }

    /**
     * @param matchesTokens whether the first group of the pattern is an element; otherwise, the
     *     pattern matches the text between elements
     */
    private static @Nullable Object split(
            Object value, Pattern pattern, boolean matchesTokens, boolean keepsEmpty) {
        var parts = new MultivalueFields();
        Consumer<@Nullable String> add =
                part -> {
                    if (part != null && (keepsEmpty || !part.isEmpty())) parts.add("", part);
                };
        for (Object element : Multivalues.elements(value)) {
            String text = Values.text(element);
            int start = 0;
            for (Matcher match = Regexes.repeatedMatcher(pattern, text);
                    match.find();
                    start = match.end())
                add.accept(matchesTokens ? match.group(1) : text.substring(start, match.start()));
            if (!matchesTokens) add.accept(text.substring(start));
        }
        return parts.get("");
    }

    static List<Stage> parseNomv(Arguments arguments) {
        return List.of(new UpdateField(arguments.field(), MultivalueCommands::join));
    }

    private static @Nullable Object join(Object value) {
        List<Object> elements = Multivalues.elementsOrJsonArray(value);
        if (elements.size() < 2) return Multivalues.of(elements);
        return Multivalues.join(
                elements, value instanceof Combined combined ? combined.delimiter : "\n");
    }

    static List<Stage> parseMvcombine(Arguments arguments) {
        arguments.options("delim");
        String field = arguments.field();
        return List.of(new Combine(field, arguments.option("delim", " ")));
    }

    /** The values that {@code mvcombine} collected, with the delimiter that {@code nomv} uses. */
    private static final class Combined extends AbstractList<Object> {
        private final List<Object> elements;
        private final String delimiter;

        Combined(List<Object> elements, String delimiter) {
            this.elements = elements;
            this.delimiter = delimiter;
        }

        @Override
        public Object get(int index) {
            return elements.get(index);
        }

        @Override
        public int size() {
            return elements.size();
        }
    }

    /** Merges the rows that differ only in one field, in the order of their first rows. */
    private record Combine(String field, String delimiter) implements Stage {
        private record Group(Map<String, Object> first, List<Object> values) {}

        @Override
        public @Nullable Collection<String> reads() {
            return null;
        }

        @Override
        public List<String> expects() {
            return List.of(field);
        }

        @Override
        public RowOperator operator(StageContext context, RowOperator next) {
            var memory =
                    new CommandMemory(
                            context.budget(),
                            "mvcombine",
                            "Keep fewer fields with table, or use stats list().");
            var groups = new LinkedHashMap<Map<String, @Nullable Object>, Group>();
            Row row = context.newRow();
            return RowOperator.of(
                    fields -> {
                        Object value = row.reset(fields).get(field);
                        row.remove(field);
                        Map<String, @Nullable Object> key = new HashMap<>(row.toMap());
                        key.replaceAll((_, each) -> Values.groupKey(each));
                        Group group =
                                groups.computeIfAbsent(
                                        key,
                                        _ -> {
                                            memory.reserve(2 * QueryBudget.sizeOf(fields));
                                            return new Group(fields, new ArrayList<>());
                                        });
                        memory.reserve(Long.BYTES + QueryBudget.sizeOf(value));
                        group.values.addAll(Multivalues.elements(value));
                        Multivalues.requireWithinLimit(group.values.size());
                        return true;
                    },
                    () -> {
                        for (Group group : groups.values()) {
                            memory.checkDeadline();
                            if (!next.accept(merged(group))) break;
                        }
                        groups.clear();
                        memory.releaseAll();
                        next.finish();
                    });
        }

        private Map<String, Object> merged(Group group) {
            var merged = new LinkedHashMap<>(group.first);
            if (group.values.isEmpty()) return merged;
            boolean isAlias =
                    !merged.containsKey(field) && merged.containsKey(Row.resolveAlias(field));
            merged.put(
                    isAlias ? Row.resolveAlias(field) : field,
                    group.values.size() == 1
                            ? group.values.getFirst()
                            : new Combined(group.values, delimiter));
            return merged;
        }
    }
}
