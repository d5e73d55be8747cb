package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.JsonFunctions;
import io.lynse.query.expression.JsonPath;
import io.lynse.query.expression.MultivalueFields;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.format.JsonStructure;
import io.lynse.query.format.StructuredFormat;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.ScalarFunction;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The commands {@code spath}, {@code json} and {@code pack_json}. */
final class Json {
    private static final Pattern PATH = Pattern.compile("[^\\s|\",=']++(?!\\s*+=)");
    private static final Pattern ALIAS = Pattern.compile("(?i) as ");

    private Json() {}

    static List<Stage> parseSpath(Arguments arguments) {
        arguments.options("input", "output", "path");
        Word path = arguments.atEnd() ? null : path(arguments);
        Word option = arguments.option("path");
        if (path != null && option != null)
            throw option.invalid("the path is given twice", "Remove one.");
        if (path == null) path = option;
        Word input = arguments.option("input");
        Word output = arguments.option("output");
        String field = input == null ? LogEvent.RAW : input.field();
        if (path == null) {
            if (output != null)
                throw output.invalid("output needs a path", "Add path=, or remove output=.");
            return List.of(new Leaves(field));
        }
        Expr value = call(ScalarFunction.SPATH, field, path.text(), path);
        return List.of(
                new Paths(
                        List.of(
                                new Arguments.Assignment(
                                        (output == null ? path : output).field(), value))));
    }

    static List<Stage> parseJson(Arguments arguments) {
        String field = LogEvent.RAW;
        if (!arguments.at(PATH) && arguments.keyword("field") && arguments.symbol("="))
            field = arguments.field();
        if (arguments.atEnd()) return List.of(new Parse(StructuredFormat.JSON, field));
        var paths = new ArrayList<Arguments.Assignment>();
        do {
            boolean isOption = !arguments.at(PATH);
            if (isOption && arguments.keyword("paths") && arguments.symbol("=")) {
                Word list = arguments.string();
                for (String entry : list.text().split(",", -1)) {
                    String[] parts = ALIAS.split(entry.strip(), 2);
                    paths.add(
                            new Arguments.Assignment(
                                    parts[parts.length - 1].strip(),
                                    call(
                                            ScalarFunction.JSON_EXTRACT,
                                            field,
                                            parts[0].strip(),
                                            list)));
                }
            } else {
                if (isOption && arguments.keyword("path")) arguments.expectSymbol("=");
                Word path = path(arguments);
                paths.add(
                        new Arguments.Assignment(
                                arguments.alias(path.text()),
                                call(ScalarFunction.JSON_EXTRACT, field, path.text(), path)));
            }
        } while (arguments.symbol(",") || !arguments.atEnd());
        return List.of(new Paths(List.copyOf(paths)));
    }

    private static Word path(Arguments arguments) {
        if (arguments.atSymbol('\'')) return arguments.word();
        Word unquoted = arguments.tryMatch(PATH);
        if (unquoted == null) return arguments.string();
        if (unquoted.text().startsWith("("))
            throw unquoted.invalid(
                    "a path cannot start with a parenthesis",
                    "To read a field, write parse json(FIELD).");
        return unquoted;
    }

    private static Expr call(ScalarFunction function, String field, String path, Word position) {
        if (path.isEmpty() || JsonPath.tryParse(path) == null)
            throw position.invalid(
                    "this is not a JSON path", "Example: order.items{}.id. XML is not supported.");
        return new Expr.Call(function, List.of(new Expr.Field(field), new Expr.Literal(path)));
    }

    static List<Stage> parsePack(Arguments arguments) {
        List<FieldPattern> fields =
                arguments.atKeyword("into") ? List.of() : FieldPattern.readList(arguments, "into");
        arguments.expectKeyword("into");
        return List.of(new Pack(fields, arguments.newField()));
    }

    /** Sets a field for each path that has a value. All paths read the input row. */
    private record Paths(List<Arguments.Assignment> paths) implements RowStage {
        @Override
        public Collection<String> reads() {
            return new Eval(paths).reads();
        }

        @Override
        public List<String> writes() {
            return new Eval(paths).writes();
        }

        @Override
        public Predicate<Row> compile() {
            Function<Row, Map<String, Object>> values = Eval.independently(paths);
            return RowStage.changing(row -> values.apply(row).forEach(row::set));
        }
    }

    /** Sets a field for the path of each scalar value. */
    private record Leaves(String field) implements RowStage {
        @Override
        public Collection<String> reads() {
            return List.of(field);
        }

        @Override
        public boolean mayWrite(String name) {
            return Parse.mayExtract("", name);
        }

        @Override
        public Predicate<Row> compile() {
            return RowStage.changing(row -> {
                var found = new MultivalueFields();
                for (Object text : Multivalues.elements(row.get(field))) {
                    JsonStructure.leaves(Values.text(text), "")
                            .forEach((path, values) ->
                                    values.forEach(value -> found.add(path, value)));
                }
                found.forEach((path, value) -> Parse.setExtracted(row, path, value));
            });
        }
    }

    /**
     * Writes fields as a JSON object with sorted names.
     *
     * @param fields empty for all fields except the internal ones and the target
     */
    private record Pack(List<FieldPattern> fields, String target) implements RowStage {
        @Override
        public @Nullable Collection<String> reads() {
            return fields.isEmpty() ? null : FieldPattern.reads(fields);
        }

        @Override
        public List<String> writes() {
            return List.of(target);
        }

        @Override
        public Predicate<Row> compile() {
            return RowStage.changing(row -> {
                var members = new TreeMap<String, Object>(Values::compareText);
                if (fields.isEmpty()) {
                    members.putAll(row.toMap());
                    members.keySet()
                            .removeIf(name -> FieldPattern.isInternal(name) || name.equals(target));
                }
                FieldPattern.select(fields, row, false)
                        .forEach((name, value) -> {
                            if (value != null) members.put(name, value);
                        });
                row.set(target, JsonFunctions.objectText(members));
            });
        }
    }
}
