package io.lynse.cli.query;

import io.lynse.cli.client.TerminalText;

import tools.jackson.databind.JsonNode;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Prints rows as aligned columns, one page at a time. The header is repeated only if a page needs
 * more or wider columns. A whole event is shown as its time and its raw line.
 */
public final class TablePrinter implements RowPrinter {

    private static final int PAGE_ROWS = 1_000;

    /** A longer value is printed in full, and shifts the rest of its own row. */
    private static final int COLUMN_WIDTH_MAX = 60;

    private static final List<String> EVENT_COLUMNS = List.of("_time", "_raw");

    private final PrintWriter out;
    private final boolean hasNamedColumns;
    private final Map<String, Integer> widths = new LinkedHashMap<>();
    private final List<Map<String, String>> page = new ArrayList<>();
    private String header = "";

    /**
     * Creates a printer.
     *
     * @param columns the columns that are known in advance
     */
    public TablePrinter(PrintWriter out, List<String> columns) {
        this.out = out;
        this.hasNamedColumns = !columns.isEmpty();
        columns.forEach(column -> widen(column, ""));
    }

    @Override
    public void print(JsonNode row) {
        var cells = new LinkedHashMap<String, String>();
        boolean isEvent = !hasNamedColumns && ResultRows.isWholeEvent(row);
        for (String column : isEvent ? EVENT_COLUMNS : row.propertyNames()) {
            String cell = TerminalText.escape(ResultRows.text(row.path(column)));
            cells.put(column, cell);
            widen(column, cell);
        }
        page.add(cells);
        if (page.size() == PAGE_ROWS) printPage();
    }

    @Override
    public void close() {
        printPage();
    }

    private void printPage() {
        String current = line(TerminalText::escape);
        if (!current.equals(header)) out.print(current + "\n");
        header = current;
        for (Map<String, String> cells : page) {
            out.print(line(column -> cells.getOrDefault(column, "")) + "\n");
        }
        page.clear();
    }

    private void widen(String column, String cell) {
        int width = Math.max(width(TerminalText.escape(column)), width(cell));
        widths.merge(column, Math.min(width, COLUMN_WIDTH_MAX), Math::max);
    }

    private String line(UnaryOperator<String> cellOfColumn) {
        var line = new StringBuilder();
        widths.forEach((column, width) -> {
            String cell = cellOfColumn.apply(column);
            line.append(cell).repeat(' ', Math.max(0, width - width(cell)) + 2);
        });
        return line.toString().stripTrailing();
    }

    private static int width(String text) {
        return text.codePointCount(0, text.length());
    }
}
