package io.lynse.query.command;

import io.lynse.query.expression.Row;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One pair of the command {@code rename}. */
public record Rename(String from, String to) implements RowStage {
    static List<Stage> parse(Arguments arguments) {
        var renames = new ArrayList<Stage>();
        do {
            renames.add(pair(arguments));
        } while (arguments.symbol(",") || startsAnotherPair(arguments));
        return renames;
    }

    private static boolean startsAnotherPair(Arguments arguments) {
        if (arguments.atField()) arguments.notes().requireThirdVersion();
        return arguments.atField();
    }

    private static Stage pair(Arguments arguments) {
        FieldPattern from = FieldPattern.read(arguments);
        arguments.expectKeyword("as");
        if (from.wildcards() == null) return new Rename(from.text(), arguments.newField());
        Word position = arguments.here();
        WildcardPattern to = FieldPattern.read(arguments).wildcards();
        if (to == null || to.wildcards() != from.wildcards().wildcards()) {
            throw position.invalid(
                    "both names must have the same number of wildcards",
                    "Example: rename http.* as http_*. If an asterisk is part of a name, use single"
                            + " quotes.");
        }
        return new Matching(from, from.wildcards(), to);
    }

    @Override
    public Collection<String> reads() {
        return List.of(from);
    }

    @Override
    public List<String> writes() {
        return List.of(to);
    }

    @Override
    public boolean mayChange(String field) {
        return mayWrite(field) || Row.resolveAlias(from).equals(Row.resolveAlias(field));
    }

    @Override
    public List<String> columnsAfter(List<String> columns) {
        String renamed = Projection.columnOf(from, columns);
        Stream<String> names = columns.stream().map(each -> each.equals(renamed) ? to : each);
        return Stream.concat(names, Stream.of(to)).distinct().toList();
    }

    @Override
    public Predicate<Row> compile() {
        return RowStage.changing(row -> {
            Object value = row.get(from);
            row.remove(from);
            row.set(to, value);
        });
    }

    /** Renames all matching fields at once. A field whose new name would be empty is removed. */
    private record Matching(FieldPattern fields, WildcardPattern from, WildcardPattern to)
            implements RowStage {
        @Override
        public @Nullable Collection<String> reads() {
            return null;
        }

        @Override
        public boolean mayWrite(String field) {
            return to.matches(field) || field.contains("{");
        }

        @Override
        public boolean mayChange(String field) {
            return true;
        }

        @Override
        public List<String> columnsAfter(List<String> columns) {
            var renamed = new HashMap<String, String>();
            for (String name : FieldPattern.select(List.of(fields), columns))
                renamed.put(Projection.columnOf(name, columns), newName(name));
            return columns.stream()
                    .map(column -> renamed.getOrDefault(column, column))
                    .filter(name -> !name.isEmpty())
                    .distinct()
                    .toList();
        }

        private String newName(String name) {
            return to.fill(Objects.requireNonNull(from.capture(name)));
        }

        @Override
        public Predicate<Row> compile() {
            return RowStage.changing(row -> {
                Map<String, @Nullable Object> moved =
                        FieldPattern.select(List.of(fields), row, false);
                moved.keySet().forEach(row::remove);
                moved.forEach((name, value) -> {
                    String target = newName(name);
                    if (!target.isEmpty()) row.set(target, value);
                });
            });
        }
    }
}
