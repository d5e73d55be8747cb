package io.lynse.cli.csv;

import io.lynse.cli.csv.CsvRecords.Line;
import io.lynse.cli.rowfile.RowFileException;
import io.lynse.cli.rowfile.TextFile;
import io.lynse.text.CellText;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The delimiter and the header row of a CSV file.
 *
 * @param line the line of the header, or 0 if the file has none
 * @param firstDataLine the line after the header
 */
record CsvHeader(char delimiter, long line, long firstDataLine, List<HeaderCell> cells) {

    private static final int SEARCHED_RECORDS = 50;
    static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=(.)\"?[,;\\t ]*\\R");
    private static final Pattern VECTOR_START = Pattern.compile("[\\[({]|[-+−]?[.,]?[0-9]");

    /** A higher rank means more evidence that the row is the header. */
    private record Candidate(CsvHeader header, int rank, long width) {}

    // A title can contain any word, so a row counts more if the row below it confirms it.
    private static final Comparator<Candidate> QUALITY =
            Comparator.comparingInt(Candidate::rank)
                    .thenComparingLong(each -> each.rank() == 0 ? each.width() : 0)
                    .thenComparingLong(each -> -each.header().line())
                    .thenComparingLong(Candidate::width);

    /** Tries each delimiter on the first records, and selects the row that best fits a header. */
    static CsvHeader find(TextFile text, CsvOptions options, boolean withVectors)
            throws IOException {
        Character declared = declaredDelimiter(text);
        Character given = options.delimiter() != null ? options.delimiter() : declared;
        Integer headerLine = options.headerLine();
        long firstLine =
                headerLine != null && headerLine > 0 ? headerLine : declared == null ? 1 : 2;
        var candidates = new ArrayList<Candidate>();
        RowFileException malformed = null;
        // A row of decimal commas also splits at commas, so the comma is tried last.
        for (char delimiter : given != null ? List.of(given) : List.of('\t', ';', '|', ',')) {
            try (var records = new CsvRecords(text, delimiter, firstLine)) {
                Line row = records.next();
                if (row != null && options.isHeaderless()) {
                    if (row.cells().size() == 1 && given == null && delimiter != ',') continue;
                    return new CsvHeader(delimiter, 0, firstLine, numberedCells(row));
                }
                for (int i = 0;
                        row != null && i < (headerLine == null ? SEARCHED_RECORDS : 1);
                        i++) {
                    List<HeaderCell> cells = row.cells().stream().map(HeaderCell::parse).toList();
                    var header = new CsvHeader(delimiter, row.number(), records.nextLine(), cells);
                    // The row stays a candidate if the next record is malformed.
                    candidates.add(header.evaluate(null, options, withVectors));
                    row = records.next();
                    candidates.set(
                            candidates.size() - 1, header.evaluate(row, options, withVectors));
                }
            } catch (RowFileException failure) {
                malformed = failure;
            }
            candidates.stream().max(QUALITY).ifPresent(best -> candidates.retainAll(List.of(best)));
        }
        if (!candidates.isEmpty()) return candidates.getFirst().header();
        throw malformed != null
                ? malformed
                : new RowFileException(text.file().name(), "the file contains no rows.");
    }

    private Candidate evaluate(@Nullable Line below, CsvOptions options, boolean withVectors) {
        long width = cells.stream().filter(cell -> !cell.isUnnamed()).count();
        boolean hasId = cells.stream().anyMatch(cell -> options.names().isId(cell.name()));
        int vector = withVectors ? CsvColumns.firstVectorColumn(cells, options) : -1;
        boolean confirmed =
                vector >= 0
                        && below != null
                        && vector < below.cells().size()
                        && VECTOR_START
                                .matcher(CellText.trim(below.cells().get(vector)))
                                .lookingAt();
        int rank = (hasId ? 2 : 0) + (vector >= 0 ? 1 : 0) + (confirmed ? 2 : 0);
        // Without other evidence, the first row of several cells precedes wider rows of data.
        return new Candidate(
                this, rank == 0 && width > 1 && !withVectors && fits(below) ? 1 : rank, width);
    }

    private boolean fits(@Nullable Line below) {
        return below != null && below.cells().size() == cells.size();
    }

    private static List<HeaderCell> numberedCells(Line row) {
        int width = row.cells().size();
        while (CellText.trim(row.cells().get(width - 1)).isEmpty()) width--;
        return IntStream.rangeClosed(1, width)
                .mapToObj(number -> new HeaderCell("#" + number, null, false))
                .toList();
    }

    /** Returns the delimiter of a first line such as {@code sep=;}, which Excel understands. */
    private static @Nullable Character declaredDelimiter(TextFile text) throws IOException {
        try (BufferedReader in = text.open()) {
            char[] start = new char[256];
            Matcher line =
                    SEPARATOR_LINE.matcher(new String(start, 0, Math.max(0, in.read(start))));
            return line.lookingAt() && !line.group(1).equals("\"") ? line.group(1).charAt(0) : null;
        }
    }
}
