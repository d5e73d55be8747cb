package io.lynse.cli.csv;

import io.lynse.cli.client.TerminalText;
import io.lynse.cli.csv.CsvRecords.Line;
import io.lynse.cli.rowfile.FileRow;
import io.lynse.cli.rowfile.RowFileException;
import io.lynse.cli.rowfile.RowReader;
import io.lynse.cli.rowfile.RowSource;
import io.lynse.cli.rowfile.RowValues;
import io.lynse.cli.rowfile.TextFile;
import io.lynse.cli.rowfile.VectorText;
import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;
import io.lynse.text.CellText;
import io.lynse.text.DecimalMark;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** Reads the rows of a CSV file. */
public final class CsvSource implements RowSource {

    private final TextFile text;
    private final CsvHeader header;
    private final @Nullable CsvColumn id;
    private final List<CsvColumn> vector;
    private final List<CsvColumn> fields;

    CsvSource(
            TextFile text,
            CsvHeader header,
            @Nullable CsvColumn id,
            List<CsvColumn> vector,
            List<CsvColumn> fields) {
        this.text = text;
        this.header = header;
        this.id = id;
        this.vector = List.copyOf(vector);
        this.fields = List.copyOf(fields);
    }

    /**
     * Reads the whole file to determine its layout and its column types.
     *
     * @param withVectors false for a companion file
     */
    public static CsvSource analyze(TextFile text, CsvOptions options, boolean withVectors)
            throws IOException {
        return CsvTable.analyze(text, options, withVectors);
    }

    public static boolean hasVectors(TextFile text, CsvOptions options) throws IOException {
        return CsvColumns.hasVector(CsvHeader.find(text, options, true).cells(), options.names());
    }

    @Override
    public RowReader open() throws IOException {
        var records = new CsvRecords(text, header.delimiter(), header.firstDataLine());
        return new RowReader() {
            @Override
            public @Nullable FileRow read() throws IOException {
                Line line = records.next();
                return line == null ? null : row(line);
            }

            @Override
            public void close() throws IOException {
                records.close();
            }
        };
    }

    @Override
    public List<String> description() {
        var lines = new ArrayList<String>();
        lines.add(
                "%s: CSV, %s, delimiter '%s', %s"
                        .formatted(
                                text.file().name(),
                                text.charset(),
                                header.delimiter(),
                                header.line() == 0
                                        ? "no header"
                                        : "header on line " + header.line()));
        if (id != null) lines.add("  id: " + describe(id));
        if (id == null && header.cells().getFirst().isUnnamed()) {
            lines.add("  skipped: the unnamed first column. If it has ids, pass --id-column '#1'.");
        }
        if (vector.size() == 1) lines.add("  vector: " + vector.getFirst().name());
        if (vector.size() > 1) {
            lines.add(
                    "  vector: " + vector.getFirst().name() + " to " + describe(vector.getLast()));
        }
        fields.forEach(field -> lines.add("  field: " + describe(field)));
        return lines.stream().map(TerminalText::escape).toList();
    }

    @Override
    public String locate(long position) {
        return text.locate(position);
    }

    private static String describe(CsvColumn column) {
        boolean comma = column.type() == CellType.NUMBER && column.mark() == DecimalMark.COMMA;
        return column.name() + " (" + column.type().label() + (comma ? ", decimal comma)" : ")");
    }

    private FileRow row(Line line) throws RowFileException {
        try {
            return new FileRow(line.number(), id(line), vector(line), fields(line));
        } catch (IllegalArgumentException invalid) {
            throw text.error(line.number(), String.valueOf(invalid.getMessage()));
        }
    }

    private @Nullable RowId id(Line line) {
        if (id == null) return null;
        if (id.isAbsent(cell(line, id))) {
            throw new IllegalArgumentException("the id is empty. Fill it in, or remove the row.");
        }
        return RowValues.id(id.value(cell(line, id)));
    }

    private float[] vector(Line line) {
        if (vector.size() == 1)
            return VectorText.parse(CellText.trim(cell(line, vector.getFirst())));
        float[] components = new float[vector.size()];
        for (int i = 0; i < components.length; i++) {
            components[i] = vector.get(i).component(cell(line, vector.get(i)));
        }
        return components;
    }

    private @Nullable Fields fields(Line line) {
        if (fields.isEmpty()) return null;
        var values = new LinkedHashMap<String, @Nullable Object>();
        for (CsvColumn field : fields) {
            String cell = cell(line, field);
            if (!field.isAbsent(cell)) values.put(field.name(), field.value(cell));
        }
        return RowValues.fields(values);
    }

    private static String cell(Line line, CsvColumn column) {
        if (column.index() < line.cells().size()) return line.cells().get(column.index());
        throw new IllegalArgumentException("the file changed during the import.");
    }
}
