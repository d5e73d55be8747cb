package io.lynse.query.source;

import io.lynse.events.extract.LineParser;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.ReadableText;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Presents the fields of a chunk without ANSI escape sequences. Lines stay as they are stored.
 *
 * <p>Release 0.2.0 extracted fields from a line with its sequences. It stored a coloured value with
 * its codes or cut off inside a code, and it missed a coloured key. This reader takes such fields
 * from the line without its sequences. A chunk that has no sequence is read directly.
 */
public final class AnsiFreeChunkReader implements ChunkReader {
    private record ColouredRows(BitSet rows) implements ChunkCache.Entry {
        @Override
        public long heapBytes() {
            return rows.size() / Byte.SIZE;
        }
    }

    private record ExtractedNames(Set<String> names) implements ChunkCache.Entry {
        @Override
        public long heapBytes() {
            return ChunkCache.heapBytes(names);
        }
    }

    private final ChunkReader stored;
    private final int size;
    private final Map<String, @Nullable FieldColumn> columns = new HashMap<>();
    private @Nullable BitSet colouredRows;
    private @Nullable LineParser parser;
    private @Nullable Set<String> fieldNames;
    private @Nullable Set<String> extractedNames;

    public AnsiFreeChunkReader(ChunkReader stored, int size) {
        this.stored = stored;
        this.size = size;
    }

    /** Returns the rows whose line or attributes may have a sequence. */
    private BitSet colouredRows() {
        if (colouredRows == null) {
            colouredRows =
                    stored.has(EscapeMarker.ESC) || stored.has(EscapeMarker.RSYSLOG_ESC)
                            ? ChunkCache.get(ColouredRows.class, key(), this::findColouredRows).rows
                            : new BitSet();
        }
        return colouredRows;
    }

    private ColouredRows findColouredRows() {
        var found = new BitSet();
        for (EscapeMarker marker : List.of(EscapeMarker.ESC, EscapeMarker.RSYSLOG_ESC)) {
            if (!stored.has(marker)) continue;
            var rows = new BitSet();
            rows.set(0, size);
            stored.retainContaining(marker.text(), rows);
            found.or(rows);
        }
        return new ColouredRows(found);
    }

    /** Returns whether this reader presents the stored values of the field unchanged. */
    public boolean isStoredCorrectly(String field) {
        return stored.isUncolouredInEveryRow(field) || colouredRows().isEmpty();
    }

    @Override
    public @Nullable FieldColumn column(String field) {
        FieldColumn column = columns.get(field);
        if (column == null && !columns.containsKey(field)) {
            column = isStoredCorrectly(field) ? stored.column(field) : correctedColumn(field);
            columns.put(field, column);
        }
        return column;
    }

    private @Nullable FieldColumn correctedColumn(String field) {
        FieldColumn column = stored.column(field);
        if (!extractedNames().contains(field) && !hasColouredValue(column)) return column;
        var corrected = new DecodedColumn(size);
        var event = new LogEvent();
        for (int row = 0; row < size; row++) {
            Object value = column == null ? null : column.value(column.code(row));
            if (colouredRows().get(row) && (value == null || isColoured(value))) {
                LogEvent.Field extracted = extractAgain(row, event).find(field);
                if (value != null) value = correct(value, extracted);
                else if (extracted != null) value = extracted.value();
            }
            if (value != null) corrected.set(row, value);
        }
        return corrected.isEmpty() ? null : corrected;
    }

    /** Returns the names of the fields that the coloured lines have without their sequences. */
    private Set<String> extractedNames() {
        if (extractedNames == null)
            extractedNames = ChunkCache.get(ExtractedNames.class, key(), this::extractNames).names;
        return extractedNames;
    }

    private ExtractedNames extractNames() {
        var names = new HashSet<String>();
        var event = new LogEvent();
        BitSet rows = colouredRows();
        for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1)) {
            extractAgain(row, event);
            for (int i = 0; i < event.fieldCount(); i++) names.add(event.field(i).name());
        }
        return new ExtractedNames(names);
    }

    private boolean hasColouredValue(@Nullable FieldColumn column) {
        if (column == null) return false;
        BitSet rows = colouredRows();
        for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1)) {
            Object value = column.value(column.code(row));
            if (value != null && isColoured(value)) return true;
        }
        return false;
    }

    @Override
    public Map<String, Object> fields(int row) {
        Map<String, Object> fields = stored.fields(row);
        if (!colouredRows().get(row)) return fields;
        LogEvent event = extractAgain(row, new LogEvent());
        fields.replaceAll(
                (name, value) -> isColoured(value) ? correct(value, event.find(name)) : value);
        for (int i = 0; i < event.fieldCount(); i++)
            fields.putIfAbsent(event.field(i).name(), event.field(i).value());
        return fields;
    }

    private static boolean isColoured(Object value) {
        return value instanceof String text
                && ReadableText.withoutAnsi(text).length() < text.length();
    }

    private static Object correct(Object coloured, LogEvent.@Nullable Field extracted) {
        return extracted != null ? extracted.value() : ReadableText.withoutAnsi((String) coloured);
    }

    /** Fills the event with the fields of a coloured line. Any other line gives no fields. */
    private LogEvent extractAgain(int row, LogEvent event) {
        byte[] line = stored.raw(row).getBytes(StandardCharsets.UTF_8);
        byte[] plain = ReadableText.withoutAnsi(line, 0, line.length);
        event.reset(plain, 0, plain.length);
        if (parser == null) parser = new LineParser(0, ZoneOffset.UTC);
        if (plain.length < line.length) parser.parse(event);
        return event;
    }

    @Override
    public int valueCount(String field) {
        return stored.valueCount(field);
    }

    @Override
    public boolean mayHaveValue(String field, String asciiText) {
        return !isStoredCorrectly(field) || stored.mayHaveValue(field, asciiText);
    }

    @Override
    public void retainPossiblyEqual(String field, List<String> asciiTexts, BitSet rows) {
        if (isStoredCorrectly(field)) stored.retainPossiblyEqual(field, asciiTexts, rows);
    }

    @Override
    public ChunkKey key() {
        return stored.key();
    }

    @Override
    public long[] timesNanos() {
        return stored.timesNanos();
    }

    @Override
    public long sequence(int row) {
        return stored.sequence(row);
    }

    @Override
    public @Nullable LineTemplate template(int row) {
        return stored.template(row);
    }

    @Override
    public String raw(int row) {
        return stored.raw(row);
    }

    @Override
    public Map<String, Object> attributes(int row) {
        return stored.attributes(row);
    }

    @Override
    public List<FieldSummary> fieldSummaries() {
        return stored.fieldSummaries();
    }

    @Override
    public Set<String> fieldNames() {
        if (fieldNames == null) fieldNames = Collections.unmodifiableSet(stored.fieldNames());
        return fieldNames;
    }

    @Override
    public void retainContaining(String asciiText, BitSet rows) {
        stored.retainContaining(asciiText, rows);
    }

    @Override
    public boolean has(EscapeMarker marker) {
        return stored.has(marker);
    }

    @Override
    public void close() {
        stored.close();
    }
}
