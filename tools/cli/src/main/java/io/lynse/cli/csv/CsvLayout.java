package io.lynse.cli.csv;

import io.lynse.cli.csv.CsvRows.Row;
import io.lynse.text.NumberForm;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.stream.IntStream;

/**
 * The delimiter and the columns of a table, as the start of a stream shows them. Unlike {@link
 * CsvHeader}, which looks for ids and vectors, this class expects no particular column.
 *
 * @param headerLine 0 if the table has no header
 * @param names distinct names, one for each column
 * @param fit the share of the first rows that have as many cells as the table has columns
 */
public record CsvLayout(
        char delimiter, long headerLine, long firstDataLine, List<String> names, double fit) {

    private static final int SEARCHED_ROWS = 30;
    private static final int EXAMINED_ROWS = 100;
    private static final int NAME_CHARS_MAX = 200;

    public CsvLayout {
        names = List.copyOf(names);
    }

    /**
     * Tries each delimiter, and selects the widest row of names that most rows below it fit.
     *
     * @param isValue recognizes further cells that cannot be names. The header is above the first
     *     row of its width that has a value.
     * @return null if no row is a header
     */
    public static @Nullable CsvLayout withHeader(
            String sample, @Nullable Character given, Predicate<String> isValue)
            throws IOException {
        var candidates = new ArrayList<CsvLayout>();
        for (char delimiter : delimiters(sample, given)) {
            List<Row> rows = rows(sample, delimiter, firstLine(sample), EXAMINED_ROWS);
            CsvLayout best = null;
            int bestWidth = given == null ? 1 : 0;
            for (int i = 0; i < Math.min(rows.size(), SEARCHED_ROWS); i++) {
                Row row = rows.get(i);
                List<String> filled = cells(row).stream().filter(cell -> !cell.isEmpty()).toList();
                if (filled.size() <= bestWidth) continue;
                if (filled.stream().anyMatch(cell -> !isName(cell) || isValue.test(cell))) {
                    if (best != null && best.fits(row)) break;
                    continue;
                }
                CsvLayout layout = below(row, delimiter, rows.subList(i + 1, rows.size()));
                // A row of data can also consist of words, but not after a row of its own width.
                if (layout.fit() > 0.5
                        && (i == 0 || rows.get(i - 1).filledWidth() < filled.size())) {
                    best = layout;
                    bestWidth = filled.size();
                }
            }
            if (best != null) candidates.add(best);
        }
        return widest(candidates);
    }

    /** Returns the layout of a table without a header, or null if the sample has no row. */
    public static @Nullable CsvLayout withoutHeader(String sample, @Nullable Character given)
            throws IOException {
        var candidates = new ArrayList<CsvLayout>();
        for (char delimiter : delimiters(sample, given)) {
            List<Row> rows = rows(sample, delimiter, firstLine(sample), EXAMINED_ROWS);
            int width = rows.stream().mapToInt(row -> row.cells().size()).max().orElse(0);
            if (width == 0) continue;
            List<String> names = distinct(IntStream.range(0, width).mapToObj(_ -> "").toList());
            candidates.add(new CsvLayout(delimiter, 0, firstLine(sample), names, 0).measured(rows));
        }
        List<CsvLayout> fitting = candidates.stream().filter(each -> each.fit() > 0.5).toList();
        return widest(fitting.isEmpty() ? candidates : fitting);
    }

    /** Returns whether the sample starts with a line such as {@code sep=;}, as Excel reads it. */
    public static boolean declaresDelimiter(String sample) {
        return CsvHeader.SEPARATOR_LINE.matcher(sample).lookingAt();
    }

    /** Returns the well-formed rows of data in the sample. */
    public List<Row> dataRows(String sample) throws IOException {
        return rows(sample, delimiter, firstDataLine, Integer.MAX_VALUE).stream()
                .filter(row -> !row.isMalformed() && row.filledWidth() <= names.size())
                .filter(row -> !repeatsHeader(row))
                .toList();
    }

    /** Returns whether the row is the header of a further export in the same file. */
    public boolean repeatsHeader(Row row) {
        if (headerLine == 0) return false;
        int equal = 0;
        for (int i = 0; i < names.size(); i++) {
            String cell = row.cell(i);
            if (!cell.isEmpty() && !cell.equals(names.get(i))) return false;
            if (!cell.isEmpty()) equal++;
        }
        return equal > names.size() / 2;
    }

    private static @Nullable CsvLayout widest(List<CsvLayout> layouts) {
        return layouts.stream()
                .max(Comparator.comparingInt(layout -> layout.names().size()))
                .orElse(null);
    }

    private static CsvLayout below(Row header, char delimiter, List<Row> rows) {
        var names = new ArrayList<>(cells(header).subList(0, header.filledWidth()));
        // The Windows Event Viewer writes no name for its last column.
        long wider = rows.stream().filter(row -> row.filledWidth() == names.size() + 1).count();
        if (2 * wider > rows.size()) names.add("message");
        long breaks =
                cells(header).stream().mapToLong(cell -> (cell + ".").lines().count() - 1).sum();
        return new CsvLayout(
                        delimiter, header.line(), header.line() + breaks + 1, distinct(names), 0)
                .measured(rows);
    }

    private CsvLayout measured(List<Row> rows) {
        long fitting = rows.stream().filter(this::fits).count();
        double share = rows.isEmpty() ? 1 : (double) fitting / rows.size();
        return new CsvLayout(delimiter, headerLine, firstDataLine, names, share);
    }

    private boolean fits(Row row) {
        return row.cells().size() >= names.size() && row.filledWidth() <= names.size();
    }

    private static boolean isName(String cell) {
        return cell.length() <= NAME_CHARS_MAX
                && !cell.startsWith("{")
                && !cell.contains("\":")
                && NumberForm.of(cell) == NumberForm.NONE;
    }

    private static List<String> distinct(List<String> cells) {
        var used = new HashSet<String>();
        var names = new ArrayList<String>();
        for (String cell : cells) {
            int number = names.size() + 1;
            String name = cell.isEmpty() ? "column" + number : cell;
            while (!used.add(name)) name += "_" + number;
            names.add(name);
        }
        return names;
    }

    private static List<String> cells(Row row) {
        return IntStream.range(0, row.cells().size()).mapToObj(row::cell).toList();
    }

    private static List<Character> delimiters(String sample, @Nullable Character given) {
        if (given != null) return List.of(given);
        Matcher declared = CsvHeader.SEPARATOR_LINE.matcher(sample);
        if (declared.lookingAt() && !declared.group(1).equals("\""))
            return List.of(declared.group(1).charAt(0));
        // Among equally wide layouts the first wins, and decimal commas also split at commas.
        return List.of('\t', ';', '|', ',');
    }

    private static long firstLine(String sample) {
        return declaresDelimiter(sample) ? 2 : 1;
    }

    private static List<Row> rows(String sample, char delimiter, long firstLine, int rowsMax)
            throws IOException {
        var reader = new CsvRows(new StringReader(sample), delimiter, firstLine);
        var rows = new ArrayList<Row>();
        for (Row row; rows.size() < rowsMax && (row = reader.next()) != null; ) rows.add(row);
        return rows;
    }
}
