package io.lynse.http.saved;

import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrors;
import io.lynse.query.lookup.LookupTable;
import io.lynse.text.CellText;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Splits CSV text into rows, as RFC 4180 does. A quote inside an unquoted cell is text. */
final class CsvScanner {

    /**
     * A row that has at least one value.
     *
     * @param cells the decoded cells, without the empty ones at the end
     * @param width the number of cells, with the empty ones
     * @param afterEmptyRow whether a row without a value precedes this one
     */
    record Line(int number, List<String> cells, int width, boolean afterEmptyRow) {
        long filled() {
            return cells.stream().filter(cell -> !cell.isEmpty()).count();
        }
    }

    private final String text;
    private final char delimiter;
    private int position;
    private int line = 1;

    /** Starts at a line. The text before that line need not be valid CSV. */
    CsvScanner(String text, char delimiter, int firstLine) {
        this.text = text;
        this.delimiter = delimiter;
        while (line < firstLine && position < text.length()) advance();
    }

    /** Returns the next row, or null at the end. Rejects a malformed row. */
    @Nullable Line next() {
        for (boolean afterEmptyRow = false; position < text.length(); afterEmptyRow = true) {
            int number = line;
            var cells = new ArrayList<String>();
            int width = 0;
            do {
                String cell = CellText.decode(cell(number));
                if (++width <= LookupTable.COLUMNS_MAX) {
                    cells.add(cell);
                } else if (!cell.isEmpty()) {
                    throw invalid(
                            number,
                            "a lookup table can have at most "
                                    + LookupTable.COLUMNS_MAX
                                    + " columns");
                }
            } while (position < text.length() && advance() == delimiter);
            while (!cells.isEmpty() && cells.getLast().isEmpty()) cells.removeLast();
            if (!cells.isEmpty()) return new Line(number, cells, width, afterEmptyRow);
        }
        return null;
    }

    private String cell(int number) {
        int start = position;
        skipSpaces();
        if (!isAt('"')) {
            while (!isAtCellEnd()) position++;
            return text.substring(start, position);
        }
        int startLine = line;
        var cell = new StringBuilder();
        position++;
        while (position < text.length()) {
            char next = advance();
            if (next != '"') {
                cell.append(next);
            } else if (isAt('"')) {
                cell.append(advance());
            } else {
                skipSpaces();
                if (isAtCellEnd()) return cell.toString();
                break;
            }
        }
        // Most programs that write TSV do not quote, so a quote there is text.
        if (delimiter != '\t')
            throw invalid(
                    number,
                    "the row has unbalanced quotes. Close each quoted cell, and double any quote"
                            + " inside it");
        line = startLine;
        position = start;
        while (!isAtCellEnd()) position++;
        return text.substring(start, position);
    }

    /** Consumes a character. Each kind of line break is returned as one LF. */
    private char advance() {
        char next = text.charAt(position++);
        if (next != '\r' && next != '\n') return next;
        if (next == '\r' && isAt('\n')) position++;
        line++;
        return '\n';
    }

    private void skipSpaces() {
        while (isAt(' ') && delimiter != ' ') position++;
    }

    private boolean isAt(char expected) {
        return position < text.length() && text.charAt(position) == expected;
    }

    private boolean isAtCellEnd() {
        return position == text.length() || isAt(delimiter) || isAt('\n') || isAt('\r');
    }

    static HttpRejection invalid(int line, String problem) {
        return LogErrors.validation("line " + line + ": " + problem + ".");
    }
}
