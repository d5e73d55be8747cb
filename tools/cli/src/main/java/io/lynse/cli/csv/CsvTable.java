package io.lynse.cli.csv;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.cli.csv.CsvRecords.Line;
import io.lynse.cli.rowfile.RowFileException;
import io.lynse.cli.rowfile.TextFile;
import io.lynse.text.CellText;
import io.lynse.text.DecimalMark;
import io.lynse.text.NumberForm;
import io.lynse.text.NumberProfile.Example;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads all rows of a CSV file once, to check their shape and to determine the column types. */
final class CsvTable {

    private static final Pattern TOTAL =
            Pattern.compile("(?i)(grand )?(totals?|sum|summe|gesamt):?");

    private final TextFile text;
    private final CsvOptions options;
    private final CsvHeader header;
    private final CsvColumns roles;
    private final List<ColumnProfile> profiles;
    private final Set<Integer> textColumns = new HashSet<>();
    private final Set<Integer> imported = new HashSet<>();
    private final int width;

    /** Whether the file has a number without quotes. If so, its quotes mark text. */
    private boolean quotesMarkText;

    private CsvTable(TextFile text, CsvOptions options, CsvHeader header, CsvColumns roles) {
        this.text = text;
        this.options = options;
        this.header = header;
        this.roles = roles;
        this.profiles = Stream.generate(ColumnProfile::new).limit(header.cells().size()).toList();
        options.textColumns()
                .forEach(name -> textColumns.addAll(CsvColumns.named(header.cells(), name)));
        imported.addAll(roles.vector());
        imported.addAll(roles.fields());
        if (roles.id() >= 0) imported.add(roles.id());
        this.width = imported.stream().mapToInt(column -> column + 1).max().orElse(0);
    }

    static CsvSource analyze(TextFile text, CsvOptions options, boolean withVectors)
            throws IOException {
        CsvHeader header = CsvHeader.find(text, options, withVectors);
        CsvColumns roles;
        try {
            roles = CsvColumns.of(header.cells(), options, withVectors);
        } catch (IllegalArgumentException invalid) {
            throw text.error(Math.max(1, header.line()), String.valueOf(invalid.getMessage()));
        }
        Line label = firstIndexLabel(text, header, roles);
        if (label != null) {
            // The index of a filtered table could replace unrelated rows.
            if (options.stored().ids().stream().anyMatch(JsonNode::isNumber)) {
                throw text.error(
                        label.number(),
                        "%s in the unnamed first column may be an id or a row number. Pass --id-column '#1' or --ignore-column '#1'."
                                .formatted(quote(label.cells().getFirst())));
            }
            roles = new CsvColumns(0, roles.vector(), roles.fields(), roles.ignored());
        }
        var table = new CsvTable(text, options, header, roles);
        try (var records = new CsvRecords(text, header.delimiter(), header.firstDataLine())) {
            Line last = null;
            for (Line row = records.next(); row != null; row = records.next()) {
                table.add(row);
                last = row;
            }
            if (last != null) table.rejectTotalRow(last);
        }
        return table.source();
    }

    /**
     * If an unnamed first column could hold the ids, returns the first row in which it is not a row
     * number. Row numbers start at 0 or 1, and restart in concatenated tables.
     */
    private static @Nullable Line firstIndexLabel(TextFile text, CsvHeader header, CsvColumns roles)
            throws IOException {
        if (roles.id() >= 0
                || !header.cells().getFirst().isUnnamed()
                || roles.ignored().contains(0)
                || roles.vector().contains(0)) {
            return null;
        }
        try (var records = new CsvRecords(text, header.delimiter(), header.firstDataLine())) {
            long next = 1;
            for (Line row = records.next(); row != null; row = records.next()) {
                String cell = CellText.trim(row.cells().getFirst());
                if (cell.equals("0")) next = 1;
                else if (cell.equals(Long.toString(next))) next++;
                else if (!cell.isEmpty()) return row;
            }
        }
        return null;
    }

    private void add(Line row) throws RowFileException {
        if (row.cells().size() < width) {
            throw text.error(
                    row.number(),
                    "the row %s has %d of %d cells. Add the missing cells, or remove the row."
                            .formatted(
                                    quote(
                                            String.join(
                                                    String.valueOf(header.delimiter()),
                                                    row.cells())),
                                    row.cells().size(),
                                    width));
        }
        int wholeVector = roles.vector().size() == 1 ? roles.vector().getFirst() : -1;
        for (int column = 0; column < row.cells().size(); column++) {
            String cell = row.cells().get(column);
            if (!quotesMarkText
                    && !row.quoted().get(column)
                    && cell.indexOf(header.delimiter()) < 0) {
                quotesMarkText = NumberForm.of(CellText.trim(cell)) != NumberForm.NONE;
            }
            if (!imported.contains(column)) {
                if (!isSkippable(column, CellText.trim(cell))) throw headerless(row, column);
            } else if (column != wholeVector) {
                profiles.get(column).add(row.number(), cell, row.quoted().get(column));
            }
        }
    }

    // pandas and R write row numbers into a first column without a name.
    private boolean isSkippable(int column, String cell) {
        return cell.isEmpty()
                || roles.ignored().contains(column)
                || (column == 0 && ColumnProfile.isWholeId(cell));
    }

    private RowFileException headerless(Line row, int column) {
        String advice =
                column < header.cells().size()
                        ? "Name the column, or pass --ignore-column '#%1$d' or --id-column '#%1$d'."
                                .formatted(column + 1)
                        : "Put double quotes around each cell that contains the delimiter.";
        return text.error(
                row.number(),
                "%s is in column %d, which has no header. %s"
                        .formatted(quote(row.cells().get(column)), column + 1, advice));
    }

    private CsvSource source() throws RowFileException {
        List<Integer> components = roles.vector().size() > 1 ? roles.vector() : List.of();
        Stream<Integer> numericFields =
                roles.fields().stream().filter(column -> type(column) == CellType.NUMBER);
        var marks =
                DecimalMarks.of(
                        text::error,
                        header.delimiter(),
                        Stream.concat(components.stream(), numericFields)
                                .map(profiles::get)
                                .toList());
        var vector = new ArrayList<CsvColumn>();
        for (int column : roles.vector()) {
            vector.add(
                    column(
                            column,
                            components.isEmpty() ? CellType.TEXT : CellType.NUMBER,
                            marks,
                            false));
        }
        var fields = new ArrayList<CsvColumn>();
        for (int column : roles.fields()) {
            rejectStrayCell(column);
            rejectQuotedText(column);
            boolean integers =
                    storedType(column) == CellType.NUMBER
                            && options.stored().field(name(column)).stream()
                                    .allMatch(JsonNode::isIntegralNumber);
            fields.add(column(column, type(column), marks, integers));
        }
        CsvColumn id = roles.id() < 0 ? null : idColumn(roles.id());
        return new CsvSource(text, header, id, vector, fields);
    }

    // One mistyped number would turn its column into text, and numeric filters would match no row.
    private void rejectStrayCell(int column) throws RowFileException {
        Example stray = profiles.get(column).numbers().strayAmongNumbers();
        if (stray == null
                || hasChosenType(column)
                || storedType(column) != null
                || isQuotedText(column)) return;
        throw text.error(
                stray.line(),
                ("%s is not a number, but most cells of its column are. Correct the cell, or pass"
                                + " --text-column '%s'.")
                        .formatted(quote(stray.cell()), name(column)));
    }

    private void rejectQuotedText(int column) throws RowFileException {
        Example lossy = profiles.get(column).firstLossyQuoted();
        if (lossy == null || !quotesMarkText || storedType(column) != CellType.NUMBER) return;
        throw text.error(
                lossy.line(),
                "%s is quoted as text, but the collection stores numbers in this field. Remove the quotes, or pass --text-column '%s'."
                        .formatted(quote(lossy.cell()), name(column)));
    }

    // A spreadsheet's sums of the component columns would be a valid vector.
    private void rejectTotalRow(Line last) throws RowFileException {
        if (roles.vector().size() < 2 || roles.id() < 0 || hasChosenType(roles.id())) return;
        String id = CellText.trim(last.cells().get(roles.id()));
        if (!TOTAL.matcher(id).matches()) return;
        throw text.error(
                last.number(),
                ("the last row has the id %s, and may be a row of totals. Remove it, or pass"
                                + " --text-column '%s' to import it.")
                        .formatted(quote(id), name(roles.id())));
    }

    private boolean hasChosenType(int column) {
        return textColumns.contains(column) || header.cells().get(column).type() != null;
    }

    private CsvColumn column(int index, CellType type, DecimalMarks marks, boolean integers)
            throws RowFileException {
        DecimalMark mark = options.decimal();
        if (mark == null) {
            mark =
                    type == CellType.NUMBER
                            ? marks.resolve(name(index), profiles.get(index))
                            : DecimalMark.POINT;
        }
        return new CsvColumn(index, name(index), type, mark, integers);
    }

    private String name(int column) {
        HeaderCell cell = header.cells().get(column);
        return cell.isUnnamed() ? "#" + (column + 1) : cell.name();
    }

    private CellType type(int column) {
        if (textColumns.contains(column)) return CellType.TEXT;
        CellType declared = header.cells().get(column).type();
        if (declared != null) return declared;
        CellType stored = storedType(column);
        if (stored != null) return stored;
        CellType inferred = profiles.get(column).type();
        return inferred == CellType.NUMBER && isQuotedText(column) ? CellType.TEXT : inferred;
    }

    private boolean isQuotedText(int column) {
        ColumnProfile profile = profiles.get(column);
        return profile.firstLossyQuoted() != null
                || (quotesMarkText && !profile.hasUnquotedNumber());
    }

    /** Returns the field's only type in the collection, unless the user has chosen a type. */
    private @Nullable CellType storedType(int column) {
        if (hasChosenType(column)) return null;
        List<CellType> types =
                options.stored().field(name(column)).stream().map(CellType::of).distinct().toList();
        return types.size() == 1 ? types.getFirst() : null;
    }

    // The ids 9 and "9" are different, so the wrong type adds a row instead of replacing one.
    private CsvColumn idColumn(int column) throws RowFileException {
        if (hasChosenType(column)) {
            return new CsvColumn(column, name(column), type(column), DecimalMark.POINT, false);
        }
        List<JsonNode> stored = options.stored().ids();
        boolean integers = stored.stream().anyMatch(JsonNode::isNumber);
        if (integers
                && stored.stream()
                        .anyMatch(id ->
                                id.isString() && ColumnProfile.isIntegerId(id.stringValue()))) {
            throw text.error(
                    Math.max(1, header.line()),
                    "the collection has both integer ids and text ids of digits. Name the column '%1$s:number' or '%1$s:text'."
                            .formatted(name(column)));
        }
        CellType type = stored.isEmpty() || integers ? inferIdType(column) : textIdType(column);
        return new CsvColumn(column, name(column), type, DecimalMark.POINT, integers);
    }

    private CellType textIdType(int column) throws RowFileException {
        Example other = profiles.get(column).firstNonInteger();
        if (other == null || profiles.get(column).firstNonWhole() != null || isQuotedText(column)) {
            return CellType.TEXT;
        }
        throw text.error(
                other.line(),
                "the id %s is ambiguous, because the collection has text ids. Remove the fraction, or keep it with --text-column '%s'."
                        .formatted(quote(other.cell()), name(column)));
    }

    private CellType inferIdType(int column) throws RowFileException {
        ColumnProfile profile = profiles.get(column);
        if (profile.firstNonInteger() != null && isQuotedText(column)) return CellType.TEXT;
        Example other = profile.firstNonWhole();
        if (other == null) return CellType.NUMBER;
        if (profile.type() != CellType.NUMBER
                || other.cell().chars().allMatch(Character::isDigit)) {
            return CellType.TEXT;
        }
        // A spreadsheet turns 12345678901234 into 1.23457E+13.
        throw text.error(
                other.line(),
                ("the id %s is not a plain non-negative integer, but the column is numeric. Correct"
                                + " the id, or keep all ids as text with --text-column '%s'.")
                        .formatted(quote(other.cell()), name(column)));
    }
}
