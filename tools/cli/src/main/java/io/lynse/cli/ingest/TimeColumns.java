package io.lynse.cli.ingest;

import static io.lynse.cli.rowfile.RowFileException.quote;
import static io.lynse.events.extract.EpochTimes.NONE;

import io.lynse.cli.csv.CsvRows.Row;
import io.lynse.cli.ingest.TimeValues.DateOrder;

import org.jspecify.annotations.Nullable;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the column with the time of a table's rows, or the two columns with the date and the time
 * of day. A method that cannot decide throws an {@link IllegalArgumentException} whose message
 * names the option that decides.
 */
final class TimeColumns {

    /** Normalized names, best first. Grafana's tsNs is exact, while its Time has no zone. */
    private static final List<String> USUAL_NAMES =
            List.of(
                    "_time",
                    "tsns",
                    "timestamp",
                    "_timestamp",
                    "datetime",
                    "dateandtime",
                    "timecreated",
                    "timegenerated",
                    "eventtime",
                    "logtime",
                    "time",
                    "ts",
                    "date",
                    "zeitstempel",
                    "datumunduhrzeit",
                    "datum",
                    "zeit",
                    "uhrzeit");

    /** A column's kind is evident from this many values. */
    private static final int EXAMINED_VALUES = 50;

    /** The selected columns, and the parser of their values. */
    record Selection(List<Integer> columns, TimeValues values, @Nullable DateOrder order) {

        String text(Row row) {
            return TimeColumns.text(row, columns);
        }
    }

    private final List<String> names;
    private final List<Row> sample;
    private final FormatOptions options;
    private final Predicate<String> isTime;

    TimeColumns(List<String> names, List<Row> sample, FormatOptions options) {
        this.names = names;
        this.sample = sample;
        this.options = options;
        isTime = inAnyOrder(options);
    }

    /** Returns a test for values that are a time in at least one date order. */
    static Predicate<String> inAnyOrder(FormatOptions options) {
        var parsers = new ArrayList<TimeValues>();
        for (DateOrder order : DateOrder.values())
            parsers.add(new TimeValues(ZoneOffset.UTC, order, options.timeFormat));
        return value -> parsers.stream().anyMatch(parser -> parser.parse(value) != NONE);
    }

    /** Returns whether a column with a usual name, or the user's column, has times. */
    boolean hasNamedTime() {
        if (!options.timeFields.isEmpty() && names.containsAll(options.timeFields)) return true;
        return usuallyNamed().stream()
                .anyMatch(column ->
                        mostly(column, isTime.or(TimeValues::isClock)) || sample.isEmpty());
    }

    /** Returns whether some column has only numbers or only times, as text with commas has not. */
    boolean hasTypedColumn() {
        return IntStream.range(0, names.size())
                .anyMatch(column -> mostly(column, isTime.or(TimeValues::isNumber)));
    }

    /** Returns null if the table has no time. */
    @Nullable Selection select() {
        if (options.hasNoTimeField()) return null;
        List<Integer> columns =
                options.timeFields.isEmpty()
                        ? detect()
                        : options.timeFields.stream().map(this::named).toList();
        if (columns.isEmpty()) return null;
        List<String> values =
                sample.stream()
                        .map(row -> text(row, columns))
                        .filter(text -> !isAbsent(text))
                        .toList();
        if (!values.isEmpty() && values.stream().noneMatch(isTime))
            throw unreadable(columns.getFirst(), values.getFirst());
        // Azure and others state the zone in the name, as in "TimeGenerated [UTC]".
        boolean utc = letters(names.get(columns.getLast())).endsWith("utc");
        ZoneId zone = utc ? ZoneOffset.UTC : options.zone();
        DateOrder order = options.dateOrder != null ? options.dateOrder : order(values, columns);
        return new Selection(columns, new TimeValues(zone, order, options.timeFormat), order);
    }

    /** Returns whether the text stands for no value. Kibana writes a hyphen. */
    static boolean isAbsent(String text) {
        return text.isEmpty() || text.equals("-");
    }

    private List<Integer> detect() {
        List<Integer> usual = usuallyNamed();
        if (sample.isEmpty()) {
            if (usual.size() > 1) throw several(usual);
            return usual;
        }
        List<Integer> dates = usual.stream().filter(column -> mostly(column, isTime)).toList();
        if (dates.isEmpty()) {
            for (int column : usual) {
                if (mostly(column, text -> !TimeValues.isNumber(text) && !TimeValues.isClock(text)))
                    throw unreadable(column, values(column).getFirst());
                if (mostly(column, TimeValues::isSerial)) {
                    throw new IllegalArgumentException(
                            "the numbers in column %s may be a spreadsheet's dates. If they are, pass --time-format serial. Otherwise pass --time-field."
                                    .formatted(quote(names.get(column))));
                }
            }
            // Under an unusual name, a large number is more often an id than a time.
            dates = where(isTime.and(text -> !TimeValues.isNumber(text)));
            List<Integer> withClock = dates.stream().filter(column -> !lacksClock(column)).toList();
            if (!withClock.isEmpty()) dates = withClock;
            if (dates.size() > 1) throw several(dates);
        }
        if (dates.isEmpty()) {
            for (int column : usual) {
                if (mostly(column, TimeValues::isClock))
                    throw unreadable(column, values(column).getFirst());
            }
            return List.of();
        }
        for (int column : dates) {
            if (!lacksClock(column)) return List.of(column);
        }
        List<Integer> clocks = where(TimeValues::isClock);
        List<Integer> usualClocks = clocks.stream().filter(usual::contains).toList();
        if (!usualClocks.isEmpty()) clocks = usualClocks;
        if (clocks.size() > 1) throw several(clocks);
        return clocks.isEmpty()
                ? List.of(dates.getFirst())
                : List.of(dates.getFirst(), clocks.getFirst());
    }

    private boolean lacksClock(int column) {
        return mostly(
                column,
                text ->
                        isTime.test(text + " 00:00:00")
                                && !text.contains(":")
                                && !text.matches("\\d{9,}.*"));
    }

    /** Returns null if the values need no order. */
    private @Nullable DateOrder order(List<String> values, List<Integer> columns) {
        var best = new ArrayList<DateOrder>();
        long withoutOrder = readable(values, null);
        long most = withoutOrder;
        for (DateOrder order : DateOrder.values()) {
            long count = readable(values, order);
            if (count > most) best.clear();
            if (count >= most && count > withoutOrder) best.add(order);
            most = Math.max(most, count);
        }
        if (best.size() <= 1) return best.isEmpty() ? null : best.getFirst();
        throw new IllegalArgumentException(
                "the date %s in column %s is ambiguous. Pass %s."
                        .formatted(
                                quote(values.getFirst()),
                                quote(names.get(columns.getFirst())),
                                best.stream()
                                        .map(order ->
                                                "--date-order "
                                                        + order.name().toLowerCase(Locale.ROOT))
                                        .collect(Collectors.joining(" or "))));
    }

    private long readable(List<String> values, @Nullable DateOrder order) {
        var parser = new TimeValues(ZoneOffset.UTC, order, options.timeFormat);
        return values.stream().filter(value -> parser.parse(value) != NONE).count();
    }

    private int named(String name) {
        if (names.contains(name)) return names.indexOf(name);
        for (int column = 0; column < names.size(); column++) {
            if (names.get(column).equalsIgnoreCase(name)) return column;
        }
        throw new IllegalArgumentException(
                "--time-field %s is not a column. The columns are %s."
                        .formatted(
                                quote(name),
                                list(IntStream.range(0, names.size()).boxed().toList())));
    }

    private List<Integer> usuallyNamed() {
        return IntStream.range(0, names.size())
                .filter(column -> rank(column) >= 0)
                .boxed()
                .sorted(Comparator.comparingInt(this::rank))
                .toList();
    }

    private int rank(int column) {
        String name = names.get(column);
        String prefix = name.startsWith("_") ? "_" : "";
        return USUAL_NAMES.indexOf(prefix + letters(name).replaceFirst("utc$", ""));
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\d]", "");
    }

    private List<Integer> where(Predicate<String> test) {
        return IntStream.range(0, names.size())
                .filter(column -> mostly(column, test))
                .boxed()
                .toList();
    }

    private boolean mostly(int column, Predicate<String> test) {
        List<String> values = values(column);
        return !values.isEmpty() && 2 * values.stream().filter(test).count() >= values.size();
    }

    private List<String> values(int column) {
        return sample.stream()
                .map(row -> row.cell(column))
                .filter(text -> !isAbsent(text))
                .limit(EXAMINED_VALUES)
                .toList();
    }

    private static String text(Row row, List<Integer> columns) {
        String first = row.cell(columns.getFirst());
        return columns.size() == 1 ? first : (first + " " + row.cell(columns.getLast())).strip();
    }

    private IllegalArgumentException unreadable(int column, String value) {
        return new IllegalArgumentException(
                ("%s in column %s is not a date and time in a known format. Pass --time-format,"
                     + " name another column with --time-field, or pass --time-field none.")
                        .formatted(quote(value), quote(names.get(column))));
    }

    private IllegalArgumentException several(List<Integer> columns) {
        return new IllegalArgumentException(
                "the columns %s can all be the time of an event. Select one with --time-field."
                        .formatted(list(columns)));
    }

    /** Returns the quoted names of the columns. */
    String list(List<Integer> columns) {
        return columns.stream()
                .map(column -> quote(names.get(column)))
                .collect(Collectors.joining(", "));
    }
}
