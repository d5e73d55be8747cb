package io.lynse.cli.ingest;

import io.lynse.cli.csv.CsvLayout;
import io.lynse.cli.csv.CsvRows.Row;
import io.lynse.cli.ingest.FormatOptions.Format;
import io.lynse.events.extract.EpochTimes;
import io.lynse.events.extract.LineParser;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The format of an input. Reading lines loses no text, so an input is read as lines unless its
 * start is clear evidence of records.
 */
sealed interface InputFormat {

    /** One event per line. */
    record Lines() implements InputFormat {}

    /** JSON objects, in arrays or one after the other. */
    record Json() implements InputFormat {}

    /** CSV or TSV, with the rows of the sample. */
    record Table(CsvLayout layout, List<Row> sample) implements InputFormat {}

    Pattern TABLE_NAME = Pattern.compile("(?is).*\\.[ct]sv(\\.gz)?");

    Pattern LEVEL = Pattern.compile("TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL|CRITICAL");

    /** The sample of a slow pipe can end before the first member. */
    Pattern JSON_START =
            Pattern.compile("\\s*+(?:\\[\\s*+(?:\\]\\s*+)?\\z|(?:\\[\\s*+)?\\{\\s*+(?:[\"}]|\\z))");

    /**
     * Determines the format.
     *
     * @param name the name of the file
     * @param start the start of the input, without a byte-order mark
     * @param whole whether the input ends with {@code start}
     */
    static InputFormat detect(String name, String start, boolean whole, FormatOptions options)
            throws IOException {
        if (options.format == Format.LINES || start.isBlank()) return new Lines();
        if (options.format == Format.JSON) return new Json();
        boolean forced = options.format != Format.AUTO || options.delimiter != null;
        if (!forced && JSON_START.matcher(start).lookingAt())
            return options.describesTime() || hasJsonRecords(start) ? new Json() : new Lines();
        int linesEnd = Math.max(start.lastIndexOf('\n'), start.lastIndexOf('\r')) + 1;
        String sample = whole || linesEnd == 0 ? start : start.substring(0, linesEnd);
        Predicate<String> isTime = TimeColumns.inAnyOrder(options).or(TimeValues::isClock);
        CsvLayout layout = CsvLayout.withHeader(sample, options.delimiterChar(), isTime);
        if (layout == null && forced)
            layout = CsvLayout.withoutHeader(sample, options.delimiterChar());
        if (layout == null) return new Lines();
        var table = new Table(layout, layout.dataRows(sample));
        if (forced || CsvLayout.declaresDelimiter(sample)) return table;
        return isEvident(table, sample, TABLE_NAME.matcher(name).matches(), options)
                ? table
                : new Lines();
    }

    private static boolean isEvident(
            Table table, String sample, boolean namedAsTable, FormatOptions options) {
        CsvLayout layout = table.layout();
        List<String> titles =
                sample.lines()
                        .limit(layout.headerLine() - 1)
                        .filter(line -> !line.isBlank())
                        .toList();
        if (titles.stream().anyMatch(InputFormat::startsWithTime)) return false;
        if (namedAsTable) return true;
        var columns = new TimeColumns(layout.names(), table.sample(), options);
        if (columns.hasNamedTime()) return true;
        return titles.isEmpty()
                && layout.names().size() >= 3
                && layout.names().stream()
                        .allMatch(name -> name.matches("[\\p{L}_@][^=:\\[]{0,39}"))
                && !isLogLine(table)
                && layout.fit() == 1
                && table.sample().size() >= 2
                && columns.hasTypedColumn();
    }

    /** Returns whether the supposed header has a level, or a cell that recurs in its column. */
    private static boolean isLogLine(Table table) {
        List<String> names = table.layout().names();
        for (int column = 0; column < names.size(); column++) {
            if (LEVEL.matcher(names.get(column)).matches()) return true;
            for (Row row : table.sample()) {
                if (row.cell(column).equals(names.get(column))) return true;
            }
        }
        return false;
    }

    private static boolean startsWithTime(String line) {
        byte[] bytes = line.replaceFirst("^[\\[\"]", "").getBytes(StandardCharsets.UTF_8);
        return !TimeValues.isNumber(line)
                && new LineParser(0).parseTime(bytes, 0, bytes.length) != EpochTimes.NONE;
    }

    /** Returns false for JSON Lines, and for a text log whose first lines resemble JSON. */
    private static boolean hasJsonRecords(String sample) {
        record Piece(long line, boolean isObject, boolean spansLines) {}
        var pieces = new ArrayList<Piece>();
        var splitter =
                new JsonSplitter(
                        new JsonSplitter.Receiver() {
                            @Override
                            public void object(long line, byte[] json, boolean spansLines) {
                                pieces.add(new Piece(line, true, spansLines));
                            }

                            @Override
                            public void broken(long line, String reason) {
                                pieces.add(new Piece(line, false, false));
                            }
                        });
        splitter.add(sample.getBytes(StandardCharsets.UTF_8));
        long objects = pieces.stream().filter(Piece::isObject).count();
        long others = pieces.size() - objects;
        boolean prettyPrinted = pieces.stream().anyMatch(Piece::spansLines);
        if (others > 0 && others >= objects + (prettyPrinted ? 1 : 0)) return false;
        String text = sample.stripLeading();
        if (text.startsWith("[")) return true;
        if (pieces.isEmpty()) return text.contains("\n");
        return pieces.getFirst().spansLines()
                || text.lines().limit(1).anyMatch(line -> line.stripTrailing().endsWith("},"))
                || (pieces.size() > 1
                        && pieces.get(1).isObject()
                        && pieces.get(1).line() == pieces.getFirst().line());
    }
}
