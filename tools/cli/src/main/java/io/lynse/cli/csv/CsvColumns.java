package io.lynse.cli.csv;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.cli.rowfile.ColumnNames;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The role of each column, by its index from 0.
 *
 * @param id the id column, or -1
 * @param vector one column with whole vectors, or the component columns in order
 * @param ignored columns that the user excluded
 */
record CsvColumns(int id, List<Integer> vector, List<Integer> fields, Set<Integer> ignored) {

    private static final Pattern NUMBERED =
            Pattern.compile("([^0-9]*|.*[^0-9.,])([0-9]{1,5})[\\])]?");
    private static final Pattern PREFIX_END = Pattern.compile("[-_. \\[(#]+$");
    private static final Set<String> USUAL_PREFIXES =
            Set.of(
                    "",
                    "v",
                    "vec",
                    "vector",
                    "e",
                    "emb",
                    "embedding",
                    "d",
                    "dim",
                    "dimension",
                    "x",
                    "f",
                    "feature",
                    "component");

    /**
     * Assigns the roles.
     *
     * @throws IllegalArgumentException if the header is ambiguous or lacks a column
     */
    static CsvColumns of(List<HeaderCell> header, CsvOptions options, boolean withVectors) {
        ColumnNames names = options.names();
        Stream.of(names.ignored(), options.textColumns(), Stream.ofNullable(names.id()).toList())
                .flatMap(List::stream)
                .forEach(name -> requireColumn(header, name));
        var ignored = new HashSet<Integer>();
        names.ignored().forEach(name -> ignored.addAll(named(header, name)));
        Predicate<Integer> kept = column -> !ignored.contains(column);
        List<Integer> ids = named(header, names.id() == null ? "id" : names.id());
        int id = single(header, ids.stream().filter(kept).toList(), "id");
        List<Integer> vector =
                withVectors ? vector(header, options, kept.and(column -> column != id)) : List.of();
        var used = new HashSet<>(vector);
        used.add(id);
        var fields = new LinkedHashMap<String, Integer>();
        for (int column = 0; column < header.size(); column++) {
            HeaderCell cell = header.get(column);
            if (used.contains(column) || ignored.contains(column) || cell.isUnnamed()) continue;
            Integer earlier = fields.put(cell.name(), column);
            if (earlier != null) throw duplicate(header, earlier, column);
        }
        return new CsvColumns(id, vector, List.copyOf(fields.values()), Set.copyOf(ignored));
    }

    /**
     * Returns whether the header has a usual name of a vector. Address1 and Address2 are fields.
     */
    static boolean hasVector(List<HeaderCell> header, ColumnNames names) {
        Predicate<Integer> kept = column -> !names.isIgnored(header.get(column).name());
        return names.vectorNames().stream()
                        .flatMap(name -> named(header, name).stream())
                        .anyMatch(kept)
                || series(header, kept).entrySet().stream()
                        .anyMatch(series ->
                                USUAL_PREFIXES.contains(series.getKey())
                                        && series.getValue().getFirst().number() <= 1);
    }

    /** Returns a column that looks like the vector or one of its components, or -1. */
    static int firstVectorColumn(List<HeaderCell> header, CsvOptions options) {
        for (String name : options.names().vectorNames()) {
            List<Integer> columns = named(header, name);
            if (!columns.isEmpty() && options.vectorPrefix() == null) return columns.getFirst();
        }
        for (List<Component> series : series(header, _ -> true).values()) {
            if (series.getFirst().number() <= 1 && firstGap(series) < 0) {
                return series.getFirst().column();
            }
        }
        return -1;
    }

    /** Returns the columns with this name, or the column with the position {@code #N}. */
    static List<Integer> named(List<HeaderCell> header, String name) {
        return IntStream.range(0, header.size())
                .filter(column ->
                        name.equals("#" + (column + 1))
                                || (!header.get(column).literal()
                                        && ColumnNames.matches(name, header.get(column).name())))
                .boxed()
                .toList();
    }

    private static List<Integer> vector(
            List<HeaderCell> header, CsvOptions options, Predicate<Integer> free) {
        String prefix = options.vectorPrefix();
        if (prefix == null) {
            for (String name : options.names().vectorNames()) {
                int column =
                        single(
                                header,
                                named(header, name).stream().filter(free).toList(),
                                "vector");
                if (column >= 0) return List.of(column);
            }
            if (options.names().vector() != null) requireColumn(header, options.names().vector());
        }
        if (options.isHeaderless()) {
            List<Integer> all = IntStream.range(0, header.size()).boxed().filter(free).toList();
            if (!all.isEmpty()) return all;
        }
        Map<String, List<Component>> series = series(header, free);
        if (prefix != null) {
            series.keySet().retainAll(Set.of(normalizePrefix(prefix)));
        } else if (series.keySet().stream().anyMatch(USUAL_PREFIXES::contains)) {
            series.keySet().retainAll(USUAL_PREFIXES);
        }
        if (series.isEmpty()) {
            throw new IllegalArgumentException(
                    ("no vector column found in %s. Name it with --vector-column, or name numbered"
                         + " columns with --vector-prefix. If this is not the header, pass"
                         + " --header-line N, or --header-line 0 for a file without one. To embed a"
                         + " text column, pass --embed-field.")
                            .formatted(listing(header)));
        }
        if (series.size() > 1) {
            throw new IllegalArgumentException(
                    "several series of numbered columns could be the vector: %s. Choose one with --vector-prefix."
                            .formatted(quote(String.join(", ", series.keySet()))));
        }
        return consecutive(header, series.values().iterator().next());
    }

    private record Component(int column, int number) {}

    /** Groups numbered columns by prefix, in order of their numbers. A series has two or more. */
    private static Map<String, List<Component>> series(
            List<HeaderCell> header, Predicate<Integer> free) {
        var series = new HashMap<String, List<Component>>();
        for (int column = 0; column < header.size(); column++) {
            HeaderCell cell = header.get(column);
            if (cell.literal() || cell.name().length() > 100 || !free.test(column)) continue;
            Matcher name = NUMBERED.matcher(cell.name());
            if (!name.matches()) continue;
            series.computeIfAbsent(normalizePrefix(name.group(1)), _ -> new ArrayList<>())
                    .add(new Component(column, Integer.parseInt(name.group(2))));
        }
        series.values().removeIf(components -> components.size() < 2);
        series.values().forEach(each -> each.sort(Comparator.comparingInt(Component::number)));
        return series;
    }

    private static String normalizePrefix(String prefix) {
        return PREFIX_END.matcher(prefix.toLowerCase(Locale.ROOT)).replaceFirst("");
    }

    private static int firstGap(List<Component> series) {
        return IntStream.range(1, series.size())
                .filter(i -> series.get(i).number() != series.get(i - 1).number() + 1)
                .findFirst()
                .orElse(-1);
    }

    private static List<Integer> consecutive(List<HeaderCell> header, List<Component> series) {
        int gap = series.getFirst().number() > 1 ? 0 : firstGap(series);
        if (gap < 0) return series.stream().map(Component::column).toList();
        if (gap > 0 && series.get(gap).number() == series.get(gap - 1).number()) {
            throw duplicate(header, series.get(gap - 1).column(), series.get(gap).column());
        }
        throw new IllegalArgumentException(
                ("the vector column before %s is missing. Number the columns from 0 or 1 without"
                     + " gaps, or choose the vector with --vector-column. For a file without a"
                     + " header, pass --header-line 0.")
                        .formatted(quote(header.get(series.get(gap).column()).name())));
    }

    private static int single(List<HeaderCell> header, List<Integer> columns, String role) {
        if (columns.size() <= 1) return columns.isEmpty() ? -1 : columns.getFirst();
        throw new IllegalArgumentException(
                "columns %d and %d are both named %s. Rename one, or choose with --%s-column '#%d'."
                        .formatted(
                                columns.get(0) + 1,
                                columns.get(1) + 1,
                                quote(header.get(columns.get(1)).name()),
                                role,
                                columns.get(0) + 1));
    }

    private static IllegalArgumentException duplicate(
            List<HeaderCell> header, int first, int second) {
        return new IllegalArgumentException(
                "columns %d and %d are both named %s. Rename one, or pass --ignore-column '#%d'."
                        .formatted(
                                first + 1,
                                second + 1,
                                quote(header.get(second).name()),
                                second + 1));
    }

    private static void requireColumn(List<HeaderCell> header, String name) {
        if (!named(header, name).isEmpty()) return;
        throw new IllegalArgumentException(
                "no column %s found in %s. Correct the option, or pass --header-line or --delimiter."
                        .formatted(quote(name), listing(header)));
    }

    private static String listing(List<HeaderCell> header) {
        return quote(String.join(", ", header.stream().map(HeaderCell::name).toList()));
    }
}
