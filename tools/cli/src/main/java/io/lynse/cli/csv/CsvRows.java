package io.lynse.cli.csv;

import io.lynse.cli.csv.CsvRecords.Line;
import io.lynse.cli.rowfile.RowFileException;
import io.lynse.text.CellText;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.Reader;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the rows of a stream in one pass, and continues after a malformed row. An unclosed quote
 * makes the parser consume the following rows, so the text of the current row is kept, and parsing
 * starts again at the row's second line.
 */
public final class CsvRows {

    /** A row and the line at which it starts. A malformed row has no cells. */
    public record Row(long line, List<String> cells) {

        public boolean isMalformed() {
            return cells.isEmpty();
        }

        /** Returns the text of a cell, which is empty if the row ends before the column. */
        public String cell(int column) {
            if (column >= cells.size()) return "";
            return CellText.decode(cells.get(column)).replace("\r\n", "\n");
        }

        /** Returns the number of cells, without the empty cells at the end. */
        public int filledWidth() {
            int width = cells.size();
            while (width > 0 && cell(width - 1).isEmpty()) width--;
            return width;
        }
    }

    private static final int CHUNK_CHARS = 1 << 13;

    private final Reader source;
    private final char delimiter;
    private final char[] chunk = new char[CHUNK_CHARS];

    /** Has the text of line {@link #keptLine} from {@link #keptStart}, and all later text. */
    private final StringBuilder kept = new StringBuilder();

    private int keptStart;
    private long keptLine = 1;
    private boolean afterCr;
    private int position;
    private CsvRecords records;

    // The parser would report a failure of the source as a malformed row.
    private @Nullable Exception sourceFailure;

    /** Starts at a line. The text before that line need not be valid CSV. */
    public CsvRows(Reader source, char delimiter, long firstLine) throws IOException {
        this.source = source;
        this.delimiter = delimiter;
        records = startAt(firstLine);
    }

    /** Returns the next row that is not empty, or null at the end. */
    public @Nullable Row next() throws IOException {
        Line line;
        try {
            line = records.next();
        } catch (RowFileException malformed) {
            rethrowSourceFailure();
            return recover();
        }
        rethrowSourceFailure();
        return line == null ? null : new Row(line.number(), line.cells());
    }

    private void rethrowSourceFailure() throws IOException {
        if (sourceFailure instanceof IOException failure) throw failure;
        if (sourceFailure instanceof RuntimeException failure) throw failure;
    }

    private Row recover() throws IOException {
        long number = records.nextLine();
        discardBefore(number);
        skipLfAfterCr();
        // Most programs that write TSV do not quote, so a quote there is text.
        List<String> cells = List.of();
        if (delimiter == '\t') {
            int end = keptStart;
            while (end < kept.length() && kept.charAt(end) != '\n' && kept.charAt(end) != '\r')
                end++;
            cells = List.of(Pattern.compile("\t").split(kept.subSequence(keptStart, end), -1));
        }
        records = startAt(number + 1);
        return new Row(number, cells);
    }

    private CsvRecords startAt(long line) throws IOException {
        discardBefore(line);
        skipLfAfterCr();
        position = keptStart;
        return new CsvRecords(new KeptText(), delimiter, line, LineErrors.UNNAMED);
    }

    private void discardBefore(long line) throws IOException {
        while (keptLine < line && (keptStart < kept.length() || fill())) {
            char next = kept.charAt(keptStart++);
            if (next == '\r' || (next == '\n' && !afterCr)) keptLine++;
            afterCr = next == '\r';
        }
    }

    private void skipLfAfterCr() throws IOException {
        if (afterCr && (keptStart < kept.length() || fill()) && kept.charAt(keptStart) == '\n')
            keptStart++;
        afterCr = false;
    }

    private boolean fill() throws IOException {
        if (keptStart > kept.length() / 2) {
            kept.delete(0, keptStart);
            position = Math.max(0, position - keptStart);
            keptStart = 0;
        }
        int count = source.read(chunk);
        if (count > 0) kept.append(chunk, 0, count);
        return count > 0;
    }

    private final class KeptText extends Reader {
        @Override
        public int read(char[] target, int offset, int length) {
            try {
                discardBefore(records.nextLine());
                if (position == kept.length() && (sourceFailure != null || !fill())) return -1;
            } catch (IOException | RuntimeException failure) {
                sourceFailure = failure;
                return -1;
            }
            int count = Math.min(length, kept.length() - position);
            kept.getChars(position, position + count, target, offset);
            position += count;
            return count;
        }

        @Override
        public void close() {}
    }
}
