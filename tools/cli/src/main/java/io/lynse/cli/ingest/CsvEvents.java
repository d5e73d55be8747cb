package io.lynse.cli.ingest;

import static io.lynse.cli.rowfile.RowFileException.quote;
import static io.lynse.events.extract.EpochTimes.NONE;

import io.lynse.cli.csv.CsvLayout;
import io.lynse.cli.csv.CsvRows;
import io.lynse.cli.csv.CsvRows.Row;
import io.lynse.cli.csv.DecimalColumns;
import io.lynse.cli.ingest.TimeColumns.Selection;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.Reader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Turns the rows of a table into events. If the table is an export that has the original line, that
 * line is the event's text and the other cells are fields. Otherwise the text is the row as a JSON
 * object of strings, so that no value is changed by a guess of its type.
 */
final class CsvEvents {

    /** An export of Lynse has the first names. A sender sets these fields with the second names. */
    private static final Map<String, String> SENT_NAMES =
            Map.of(LogEvent.SOURCE, "source", LogEvent.SOURCE_TYPE, "sourcetype");

    private final CsvLayout layout;
    private final RecordSink sink;
    private final @Nullable Selection time;
    private final DecimalColumns decimals;
    private final int textColumn;
    private boolean sawShortRow;

    /**
     * Determines the roles of the columns, and reports them.
     *
     * @throws IllegalArgumentException if the time is unclear; the message names the option to pass
     */
    CsvEvents(CsvLayout layout, List<Row> sample, FormatOptions options, RecordSink sink) {
        this.layout = layout;
        this.sink = sink;
        List<String> names = layout.names();
        var timeColumns = new TimeColumns(names, sample, options);
        time = timeColumns.select();
        boolean grafana = names.contains("Line") && names.contains("tsNs");
        textColumn = names.indexOf(grafana ? "Line" : LogEvent.RAW);
        var others = new HashMap<Integer, String>();
        for (int column = 0; column < names.size(); column++) others.put(column, names.get(column));
        others.remove(textColumn);
        if (time != null) time.columns().forEach(others::remove);
        sink.note(describe(layout, time, timeColumns));
        decimals =
                new DecimalColumns(others, sample, layout.delimiter(), options.decimal, sink::note);
    }

    private static String describe(
            CsvLayout layout, @Nullable Selection time, TimeColumns columns) {
        String timeSource = "no time column (--time-field names one)";
        if (time != null) {
            timeSource = "the time in " + columns.list(time.columns());
            if (time.order() != null)
                timeSource += " (date order " + time.order().name().toLowerCase(Locale.ROOT) + ")";
        }
        return "reading %s with %s and %s"
                .formatted(
                        layout.delimiter() == '\t' ? "TSV" : "CSV ('" + layout.delimiter() + "')",
                        layout.headerLine() == 0
                                ? "no header"
                                : "the header on line " + layout.headerLine(),
                        timeSource);
    }

    void read(Reader text) throws IOException {
        var rows = new CsvRows(text, layout.delimiter(), layout.firstDataLine());
        for (Row row = rows.next(); row != null; row = rows.next()) {
            if (row.isMalformed()) {
                sink.skip(row.line(), "the row has unbalanced quotes, or is too large");
            } else if (row.filledWidth() > layout.names().size()) {
                sink.skip(
                        row.line(),
                        ("the row has %d cells, but the table has %d columns. Put double quotes"
                                        + " around each cell that contains the delimiter")
                                .formatted(row.filledWidth(), layout.names().size()));
            } else if (!layout.repeatsHeader(row) && !isEndOfFileMark(row)) {
                add(row);
            }
        }
    }

    private static boolean isEndOfFileMark(Row row) {
        return row.cells().size() == 1 && row.cell(0).equals("\u001A");
    }

    private void add(Row row) {
        long timeNanos = NONE;
        if (time != null && !TimeColumns.isAbsent(time.text(row))) {
            timeNanos = time.values().parse(time.text(row));
            if (timeNanos == NONE) {
                sink.skip(
                        row.line(),
                        quote(time.text(row)) + " is not a time in the format of the other rows");
                return;
            }
        }
        if (row.cells().size() < layout.names().size() && !sawShortRow) {
            sawShortRow = true;
            sink.note(
                    "line %d has %d of %d cells. The last cells of such rows count as empty."
                            .formatted(row.line(), row.cells().size(), layout.names().size()));
        }
        String text = textColumn < 0 ? "" : row.cell(textColumn);
        var fields = new LinkedHashMap<String, String>();
        for (int column = 0; column < layout.names().size(); column++) {
            String cell = row.cell(column);
            if (cell.isEmpty() || column == textColumn) continue;
            String name = layout.names().get(column);
            fields.put(
                    textColumn < 0 ? name : SENT_NAMES.getOrDefault(name, name),
                    decimals.value(column, cell));
        }
        if (text.isEmpty()) {
            sink.add(
                    row.line(),
                    JsonMapper.shared().writeValueAsString(fields),
                    timeNanos,
                    Map.of());
        } else {
            sink.add(row.line(), text, timeNanos, fields);
        }
    }
}
