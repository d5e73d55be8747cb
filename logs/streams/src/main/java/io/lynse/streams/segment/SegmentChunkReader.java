package io.lynse.streams.segment;

import io.lynse.query.source.AsciiSearch;
import io.lynse.query.source.ChunkKey;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.source.FieldSummary;
import io.lynse.query.source.LineTemplate;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.ValueBounds;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Presents a stored chunk to queries, and converts read failures to Unavailable. */
final class SegmentChunkReader implements ChunkReader {
    private static final byte[] ESC = lowerCase(EscapeMarker.ESC.text());
    private static final byte[] RSYSLOG_ESC = lowerCase(EscapeMarker.RSYSLOG_ESC.text());

    private final SegmentChunk chunk;
    private final SegmentFile file;
    private final Runnable onClose;
    private final ByteSink line = new ByteSink();
    private @Nullable ChunkDecoder decoder;
    private long @Nullable [] times;
    private long @Nullable [] sequences;
    private @Nullable ChunkTemplates templates;
    private boolean closed;

    SegmentChunkReader(SegmentChunk chunk, Runnable onClose) {
        this.chunk = chunk;
        this.onClose = onClose;
        file = chunk.file();
    }

    private ChunkDecoder decoder() {
        if (decoder == null) decoder = new ChunkDecoder(chunk);
        return decoder;
    }

    @Override
    public ChunkKey key() {
        return new ChunkKey(chunk.escapes(), chunk.escapes(), chunk.size());
    }

    @Override
    public long[] timesNanos() {
        if (times == null) times = file.readForQuery(() -> decoder().times());
        return times;
    }

    @Override
    public long sequence(int row) {
        boolean consecutive = chunk.lastSequence() - chunk.firstSequence() == chunk.size() - 1;
        if (consecutive) return chunk.firstSequence() + row;
        if (sequences == null) sequences = file.readForQuery(() -> decoder().sequences());
        return sequences[row];
    }

    @Override
    public LineTemplate template(int row) {
        if (templates == null)
            templates = file.readForQuery(() -> new ChunkTemplates(file, decoder()));
        return templates.ofRow(row);
    }

    @Override
    public String raw(int row) {
        return file.readForQuery(() -> {
            line.truncate(0);
            decoder().appendRaw(row, line);
            return new String(line.array(), 0, line.size(), StandardCharsets.UTF_8);
        });
    }

    @Override
    public @Nullable FieldColumn column(String field) {
        ColumnDecoder column = file.readForQuery(this::decoder).column(field);
        return column == null ? null : file.readForQuery(column::load);
    }

    /** Returns null if no row has the field. */
    @Nullable ColumnInfo columnInfo(String field) {
        ColumnDecoder column = file.readForQuery(this::decoder).column(field);
        return column == null ? null : column.info();
    }

    @Override
    public Map<String, Object> fields(int row) {
        return file.readForQuery(() -> values(row, decoder().templateOfRow(row).fieldColumns()));
    }

    @Override
    public Map<String, Object> attributes(int row) {
        return file.readForQuery(
                () -> values(row, decoder().attributeColumns(decoder().templateOfRow(row))));
    }

    private Map<String, Object> values(int row, int[] columns) {
        var values = new LinkedHashMap<String, Object>();
        for (int index : columns) {
            ColumnDecoder column = decoder().column(index);
            values.put(column.info().name(), column.decode(column.code(row)));
        }
        return values;
    }

    @Override
    public List<FieldSummary> fieldSummaries() {
        return file.readForQuery(this::decoder).directory().fields().stream()
                .flatMap(field -> field.types().stream())
                .toList();
    }

    @Override
    public Set<String> fieldNames() {
        return file.readForQuery(this::decoder).directory().indexOfField().keySet();
    }

    @Override
    public int valueCount(String field) {
        ColumnInfo column = columnInfo(field);
        return column == null ? 0 : column.valueCount();
    }

    @Override
    public boolean mayHaveValue(String field, String asciiText) {
        byte[] text = lowerCase(asciiText);
        return file.readForQuery(() -> {
            ColumnDecoder column = decoder().column(field);
            return column != null && column.mayHaveValue(text);
        });
    }

    @Override
    public void retainContaining(String asciiText, BitSet rows) {
        if (rows.isEmpty()) return;
        byte[] text = asciiText.getBytes(StandardCharsets.US_ASCII);
        rows.and(file.readForQuery(() -> RawLineSearch.matchingRows(decoder(), text, rows)));
    }

    @Override
    public boolean has(EscapeMarker marker) {
        return chunk.escapes().has(marker, this::search);
    }

    private boolean search(EscapeMarker marker) {
        byte[] text = marker.text().getBytes(StandardCharsets.US_ASCII);
        if (!file.readForQuery(() -> decoder().mayHaveCharacter(text[0]))) return false;
        var rows = new BitSet();
        rows.set(0, chunk.size());
        retainContaining(marker.text(), rows);
        return !rows.isEmpty();
    }

    @Override
    public boolean isUncolouredInEveryRow(String field) {
        ColumnInfo column = columnInfo(field);
        if (column == null || column.rowCount() < chunk.size()) return false;
        ValueBounds bounds = column.bounds();
        return !bounds.mayContain(ESC) && !bounds.mayContain(RSYSLOG_ESC);
    }

    @Override
    public void retainPossiblyEqual(String field, List<String> asciiTexts, BitSet rows) {
        var texts = new ArrayList<byte[]>(asciiTexts.size());
        for (String text : asciiTexts) texts.add(lowerCase(text));
        ColumnDecoder column = file.readForQuery(this::decoder).column(field);
        if (column == null) rows.clear();
        else rows.and(file.readForQuery(() -> column.rowsPossiblyEqual(texts)));
    }

    @Override
    public void close() {
        if (closed) return;
        closed = true;
        onClose.run();
    }

    private static byte[] lowerCase(String asciiText) {
        byte[] text = asciiText.getBytes(StandardCharsets.UTF_8);
        AsciiSearch.toLowerCase(text);
        return text;
    }
}
