package io.lynse.query.execution;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Models of the commands that select, rename and change the fields of a row. */
final class FieldModels {
    private FieldModels() {}

    static List<CommandModels.Model> all() {
        return List.of(
                new CommandModels.Model("table", FieldModels::table),
                new CommandModels.Model("fields", FieldModels::removeFields),
                new CommandModels.Model("rename", FieldModels::rename),
                new CommandModels.Model("fillnull", FieldModels::fillNull),
                new CommandModels.Model("regex", FieldModels::regex),
                new CommandModels.Model("rex", FieldModels::sed),
                new CommandModels.Model("replace", FieldModels::replace),
                new CommandModels.Model("strcat", FieldModels::concatenate),
                new CommandModels.Model("fieldformat", FieldModels::format),
                new CommandModels.Model("addtotals", FieldModels::total),
                new CommandModels.Model("foreach", FieldModels::forEachField));
    }

    private static boolean matches(String pattern, String name) {
        return NaiveValues.wildcard(pattern, '*', -1, 0).matcher(name).matches();
    }

    private static void table(RandomQuery query) {
        String pattern = query.generator.pick("*", "m*", "*i*", "f*");
        String field = query.generator.field();
        query.update(
                "table " + field + " " + pattern,
                row ->
                        row.keySet()
                                .removeIf(name -> !name.equals(field) && !matches(pattern, name)));
        query.hasTime &= matches(pattern, "_time");
    }

    private static void removeFields(RandomQuery query) {
        String pattern = query.generator.pick("m*", "*i*", "f*", "_r*");
        query.update(
                "fields - " + pattern,
                row ->
                        row.keySet()
                                .removeIf(name ->
                                        matches(pattern, name)
                                                && name.startsWith("_")
                                                        == pattern.startsWith("_")));
    }

    private static void rename(RandomQuery query) {
        String from = query.generator.pick("m", "h", "i");
        String to = "f" + query.names++ + "_";
        for (String field : List.copyOf(query.fields)) {
            if (field.startsWith(from)) query.fields.add(to + field.substring(1));
        }
        query.update(
                "rename " + from + "* as " + to + "*",
                row -> {
                    for (String name : List.copyOf(row.keySet())) {
                        if (name.startsWith(from))
                            NaiveTable.set(row, to + name.substring(1), row.remove(name));
                    }
                });
    }

    /** The model follows a table of its own, so that it knows the columns. */
    private static void fillNull(RandomQuery query) {
        List<String> columns = query.someFields(1, 4);
        query.update(
                "table " + String.join(" ", columns) + " | fillnull",
                row -> {
                    row.keySet().retainAll(columns);
                    columns.stream()
                            .filter(name -> !name.startsWith("_"))
                            .forEach(name -> row.putIfAbsent(name, 0L));
                });
        query.hasTime = false;
    }

    private static String textOf(Map<String, Object> row, String field) {
        return row.containsKey(field) ? NaiveValues.text(row.get(field)) : "";
    }

    private static void regex(RandomQuery query) {
        String field = query.generator.field();
        boolean negated = query.random.nextBoolean();
        query.add(
                "regex " + field + (negated ? "!=" : "=") + "\"^[0-9e]\"",
                table ->
                        table.filter(row -> textOf(row, field).matches("(?s)[0-9e].*") != negated));
    }

    private static void sed(RandomQuery query) {
        String field = query.generator.field();
        query.update(
                "rex mode=sed field=" + field + " \"s/([0r])/<\\1>/g y/a/b/\"",
                row -> {
                    String edited =
                            textOf(row, field)
                                    .replace("0", "<0>")
                                    .replace("r", "<r>")
                                    .replace('a', 'b');
                    if (!edited.equals(textOf(row, field))) row.put(field, edited);
                });
    }

    private static void replace(RandomQuery query) {
        String field = query.generator.field();
        query.update(
                "replace 7 with seven, \"web-*\" with \"*!\" in " + field,
                row -> {
                    String text = textOf(row, field);
                    if (text.equals("7")) row.put(field, "seven");
                    if (text.startsWith("web-")) row.put(field, text.substring(4) + "!");
                });
    }

    private static void concatenate(RandomQuery query) {
        String first = query.generator.field();
        String second = query.generator.field();
        String target = query.target();
        boolean needsAll = query.random.nextBoolean();
        query.update(
                "strcat allrequired=%b %s \":\" %s %s".formatted(needsAll, first, second, target),
                row -> {
                    if (!needsAll || (row.containsKey(first) && row.containsKey(second)))
                        row.put(target, textOf(row, first) + ":" + textOf(row, second));
                });
    }

    /** Later commands can remove the formatted field, but they never see its format. */
    private static void format(RandomQuery query) {
        String source = query.generator.field();
        String target = "f" + query.names++;
        query.update(
                "eval %1$s = %2$s | fieldformat %1$s = \"shown\" | eval %2$s = %1$s | fields - %1$s"
                        .formatted(target, source),
                _ -> {});
    }

    private static void total(RandomQuery query) {
        List<String> fields = query.someFields(1, 3);
        String target = "f" + query.names++;
        query.update(
                "addtotals " + String.join(" ", fields) + " fieldname=" + target,
                row -> {
                    double[] numbers =
                            fields.stream()
                                    .map(row::get)
                                    .map(NaiveValues::number)
                                    .filter(Objects::nonNull)
                                    .mapToDouble(Number::doubleValue)
                                    .toArray();
                    double tolerance = 1e-12 * Arrays.stream(numbers).map(Math::abs).sum();
                    row.put(
                            target,
                            new NaiveAggregates.Rounded(Arrays.stream(numbers).sum(), tolerance));
                });
    }

    private static void forEachField(RandomQuery query) {
        List<String> columns = query.someFields(1, 3);
        query.update(
                "table "
                        + String.join(" ", columns)
                        + " | foreach * [eval '<<FIELD>>' = coalesce('<<FIELD>>', \"no"
                        + " <<FIELD>>\")]",
                row -> {
                    row.keySet().retainAll(columns);
                    for (String name : columns) {
                        if (!name.startsWith("_")) row.putIfAbsent(name, "no " + name);
                    }
                });
        query.hasTime = false;
    }
}
