package io.lynse.cli.csv;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.CsvRecordHandler;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import de.siegmar.fastcsv.reader.FieldModifier;

import io.lynse.cli.rowfile.RowFileException;
import io.lynse.cli.rowfile.TextFile;
import io.lynse.text.CellText;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;

/** One pass over the records of a CSV file, without the records whose cells are all empty. */
final class CsvRecords implements Closeable {

    /** A record. {@code quoted} marks the cells in quotes that do not contain the delimiter. */
    record Line(long number, List<String> cells, BitSet quoted) {}

    static final int COLUMNS_MAX = 20_000;
    private static final int RECORD_CHARS_MAX = 16 << 20;

    private final LineErrors text;
    private final long skippedLines;
    private final CsvReader<CsvRecord> reader;
    private final Iterator<CsvRecord> records;
    private final BitSet quoted = new BitSet();
    private long nextLine;

    /** Starts at a line. The text before that line need not be valid CSV. */
    CsvRecords(TextFile text, char delimiter, long firstLine) throws IOException {
        this(skipLines(text.open(), firstLine - 1), delimiter, firstLine, text::error);
    }

    /** Reads text whose first line has the given number. */
    CsvRecords(Reader in, char delimiter, long firstLine, LineErrors text) {
        this.text = text;
        this.skippedLines = firstLine - 1;
        this.nextLine = firstLine;
        this.reader =
                CsvReader.builder()
                        .fieldSeparator(delimiter)
                        .skipEmptyLines(false)
                        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                        .allowUnclosedQuote(false)
                        // The library would also trim a delimiter that is a tab or a space.
                        .trimWhitespacesAroundQuotes(!Character.isWhitespace(delimiter))
                        .maxBufferSize(RECORD_CHARS_MAX)
                        .build(
                                CsvRecordHandler.builder()
                                        .fieldModifier(quoteRecorder(delimiter))
                                        .maxFields(COLUMNS_MAX)
                                        .maxFieldSize(RECORD_CHARS_MAX)
                                        .maxRecordSize(RECORD_CHARS_MAX)
                                        .build(),
                                in);
        this.records = reader.iterator();
    }

    private FieldModifier quoteRecorder(char delimiter) {
        return new FieldModifier() {
            @Override
            public String modify(long line, int column, boolean inQuotes, String cell) {
                quoted.set(column, inQuotes && cell.indexOf(delimiter) < 0);
                return cell;
            }
        };
    }

    @Nullable Line next() throws IOException {
        try {
            while (records.hasNext()) {
                CsvRecord record = records.next();
                long number = skippedLines + record.getStartingLineNumber();
                List<String> cells = record.getFields();
                nextLine = number + 1 + cells.stream().mapToLong(CsvRecords::lineBreaks).sum();
                if (cells.stream().anyMatch(cell -> !CellText.trim(cell).isEmpty())) {
                    return new Line(number, cells, quoted.get(0, cells.size()));
                }
            }
            return null;
        } catch (UncheckedIOException failure) {
            throw failure.getCause() instanceof RowFileException cause
                    ? cause
                    : new IOException(failure);
        } catch (CsvParseException malformed) {
            throw text.error(
                    nextLine,
                    ("the row has unbalanced quotes, or exceeds %d cells or %d characters. Close"
                                    + " each quoted cell, and double any quote inside it.")
                            .formatted(COLUMNS_MAX, RECORD_CHARS_MAX));
        }
    }

    /** Returns the line at which the next record starts. */
    long nextLine() {
        return nextLine;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }

    private static long lineBreaks(String cell) {
        if (cell.indexOf('\n') < 0 && cell.indexOf('\r') < 0) return 0;
        return (cell + ".").lines().count() - 1;
    }

    private static Reader skipLines(BufferedReader in, long count) throws IOException {
        for (long line = 0; line < count; line++) {
            int c = in.read();
            while (c >= 0 && c != '\n' && c != '\r') c = in.read();
            if (c < 0) break;
            in.mark(1);
            if (c == '\r' && in.read() != '\n') in.reset();
        }
        return in;
    }
}
