package io.lynse.cli.csv;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.QuoteStrategy;

import io.lynse.cli.client.TerminalText;
import io.lynse.cli.rowfile.FileRow;
import io.lynse.cli.rowfile.RowValues;
import io.lynse.cli.rowfile.RowWriter;
import io.lynse.cli.rowfile.TemporaryFile;
import io.lynse.error.IoErrors;
import io.lynse.model.field.Fields;
import io.lynse.text.CellText;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Writes rows as CSV from which {@link CsvSource} reads the same values. Any row can add a column
 * or change its type, so the rows wait in a temporary file until the last row is known.
 *
 * <p>A header declares its column's type only if an import would otherwise infer another one.
 */
public final class CsvRowWriter implements RowWriter {

    private static final int FIELDS_MAX = CsvRecords.COLUMNS_MAX - 2;

    /** Spreadsheets in many locales also split at semicolons and tabs. */
    private static final QuoteStrategy QUOTE_OTHER_DELIMITERS =
            new QuoteStrategy() {
                @Override
                public boolean quoteValue(int line, int column, String value) {
                    return value.indexOf(';') >= 0 || value.indexOf('\t') >= 0;
                }
            };

    private final OutputStream out;
    private final boolean withVectors;
    private final FileChannel spool;
    private final DataOutputStream spoolStream;
    private final ValueColumn ids = new ValueColumn();
    private final Map<String, ValueColumn> columns = new LinkedHashMap<>();
    private long rows;

    /**
     * Creates a writer.
     *
     * @param withVectors false for a companion file
     */
    public CsvRowWriter(OutputStream out, boolean withVectors) throws IOException {
        this.out = out;
        this.withVectors = withVectors;
        this.spool = TemporaryFile.open();
        this.spoolStream =
                new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(spool)));
    }

    @Override
    public void write(FileRow row) throws IOException {
        Object id = RowValues.valueOf(Objects.requireNonNull(row.id()));
        Fields fields = Objects.requireNonNullElse(row.fields(), Fields.EMPTY);
        ids.add(id);
        fields.toMap()
                .forEach((name, value) ->
                        columns.computeIfAbsent(name, _ -> new ValueColumn()).add(value));
        if (columns.size() > FIELDS_MAX) {
            throw new IOException(
                    "the rows have more than " + FIELDS_MAX + " field names. Export as JSON Lines");
        }
        spool(RowValues.JSON.writeValueAsBytes(id));
        spool(Arrays.toString(row.vector()).getBytes(StandardCharsets.US_ASCII));
        spool(fields.encoded());
        rows++;
    }

    @Override
    public void finish() throws IOException {
        spoolStream.flush();
        // Without a byte-order mark, Excel reads the file in a legacy encoding.
        out.write(new byte[] {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF});
        var in =
                new DataInputStream(
                        new BufferedInputStream(Channels.newInputStream(spool.position(0))));
        CsvWriter csv = CsvWriter.builder().quoteStrategy(QUOTE_OTHER_DELIMITERS).build(out);
        try {
            csv.writeRecord(header());
            for (long row = 0; row < rows; row++) csv.writeRecord(nextRecord(in));
            csv.flush();
        } catch (UncheckedIOException failure) {
            throw new IOException(IoErrors.describe(failure), failure);
        }
    }

    @Override
    public void close() throws IOException {
        spool.close();
    }

    private List<String> header() {
        var cells = new ArrayList<String>();
        boolean inferred =
                switch (ids.type()) {
                    case TEXT ->
                            rows == 0
                                    || (ids.profile.type() == CellType.TEXT
                                            && ids.profile.firstNonInteger() != null);
                    case NUMBER -> true;
                    case BOOLEAN, JSON -> false;
                };
        cells.add(inferred ? "id" : "id:" + ids.type().label());
        if (withVectors) cells.add("vector");
        columns.forEach((name, column) ->
                cells.add(HeaderCell.ofField(name, column.type(), column.needsDeclaration())));
        return cells;
    }

    private List<String> nextRecord(DataInputStream in) throws IOException {
        var cells = new ArrayList<String>();
        cells.add(ids.cell(RowValues.JSON.readValue(in.readNBytes(in.readInt()), Object.class)));
        String vector = new String(in.readNBytes(in.readInt()), StandardCharsets.US_ASCII);
        if (withVectors) cells.add(vector);
        Map<String, @Nullable Object> fields = Fields.trusted(in.readNBytes(in.readInt())).toMap();
        columns.forEach((name, column) ->
                cells.add(fields.containsKey(name) ? column.cell(fields.get(name)) : ""));
        return cells;
    }

    private void spool(byte[] bytes) throws IOException {
        spoolStream.writeInt(bytes.length);
        spoolStream.write(bytes);
    }

    /** Tracks the types of a column's values, and what an import would infer from their cells. */
    private static final class ValueColumn {

        private final Set<CellType> types = EnumSet.noneOf(CellType.class);
        private final ColumnProfile profile = new ColumnProfile();
        private boolean hasString;

        void add(@Nullable Object value) {
            types.add(
                    switch (value) {
                        case String text when isPrintable(text) -> CellType.TEXT;
                        case Number _ -> CellType.NUMBER;
                        case Boolean _ -> CellType.BOOLEAN;
                        case null, default -> CellType.JSON;
                    });
            hasString |= value instanceof String;
            profile.add(0, value instanceof String text ? CellText.encode(text) : json(value));
        }

        // In a JSON column, a string has quotes, which the profile has not seen.
        boolean needsDeclaration() {
            return type() != profile.type()
                    || profile.numbers().strayAmongNumbers() != null
                    || (type() == CellType.JSON && hasString);
        }

        CellType type() {
            if (types.isEmpty()) return CellType.TEXT;
            return types.size() == 1 ? types.iterator().next() : CellType.JSON;
        }

        String cell(@Nullable Object value) {
            return type() == CellType.TEXT && value instanceof String text
                    ? CellText.encode(text)
                    : json(value);
        }

        private static boolean isPrintable(String text) {
            return TerminalText.escapeExcept(text, "\t\n").equals(text);
        }

        private static String json(@Nullable Object value) {
            return TerminalText.escape(RowValues.JSON.writeValueAsString(value));
        }
    }
}
