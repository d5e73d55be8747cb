package io.lynse.query.source;

import io.lynse.query.event.EventBatch;
import io.lynse.query.event.FieldType;
import io.lynse.query.event.LogEvent;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads a {@link BatchChunk}. On first use, one pass over the batches records the position of every
 * raw line and field. A search for a text that no batch contains does not need that pass.
 */
final class BatchChunkReader implements ChunkReader {
    /** Each search passes over all bytes, so for more texts it is cheaper to read the column. */
    private static final int SEARCHED_TEXTS_MAX = 4;

    private final List<BatchChunk.Numbered> batches;
    private final int size;
    private long[] times = {};
    private long[] sequences = {};
    private byte[][] bytes = {};
    private int[] rawOffsets = {};
    private int[] rawLengths = {};

    /**
     * The fields of row r are the entries from {@code firstField[r]} to before {@code firstField[r
     * + 1]} of the arrays below.
     */
    private int[] firstField = {};

    private String[] names = new String[64];
    private FieldType[] types = new FieldType[64];
    private int[] offsets = new int[64];
    private int[] lengths = new int[64];
    private final Map<String, @Nullable FieldColumn> columns = new HashMap<>();

    BatchChunkReader(List<BatchChunk.Numbered> batches, int size) {
        this.batches = batches;
        this.size = size;
    }

    private void ensureIndexed() {
        if (times.length == 0) index();
    }

    private void index() {
        times = new long[size];
        sequences = new long[size];
        bytes = new byte[size][];
        rawOffsets = new int[size];
        rawLengths = new int[size];
        firstField = new int[size + 1];
        var event = new LogEvent();
        int row = 0;
        for (BatchChunk.Numbered each : batches) {
            long sequence = each.firstSequence();
            for (EventBatch.Reader in = each.batch().reader(); in.next(event); row++) {
                times[row] = event.timeNanos();
                sequences[row] = sequence++;
                bytes[row] = event.rawBytes();
                rawOffsets[row] = event.rawOffset();
                rawLengths[row] = event.rawLength();
                firstField[row + 1] = addFields(event, firstField[row]);
            }
        }
    }

    private int addFields(LogEvent event, int first) {
        int end = first + event.fieldCount();
        if (end > names.length) {
            names = Arrays.copyOf(names, 2 * end);
            types = Arrays.copyOf(types, 2 * end);
            offsets = Arrays.copyOf(offsets, 2 * end);
            lengths = Arrays.copyOf(lengths, 2 * end);
        }
        for (int i = first; i < end; i++) {
            LogEvent.Field field = event.field(i - first);
            names[i] = field.name();
            types[i] = field.type();
            offsets[i] = field.offset();
            lengths[i] = field.length();
        }
        return end;
    }

    @Override
    public long[] timesNanos() {
        ensureIndexed();
        return times;
    }

    @Override
    public long sequence(int row) {
        ensureIndexed();
        return sequences[row];
    }

    @Override
    public String raw(int row) {
        ensureIndexed();
        return new String(bytes[row], rawOffsets[row], rawLengths[row], StandardCharsets.UTF_8);
    }

    private Object value(int row, int field) {
        return types[field].decode(bytes[row], offsets[field], lengths[field]);
    }

    @Override
    public @Nullable FieldColumn column(String field) {
        if (!columns.containsKey(field)) columns.put(field, readColumn(field));
        return columns.get(field);
    }

    private @Nullable FieldColumn readColumn(String name) {
        ensureIndexed();
        var codes = new int[times.length];
        var values = new ArrayList<Object>();
        var codeOfValue = new HashMap<Object, Integer>();
        for (int row = 0; row < codes.length; row++) {
            for (int field = firstField[row]; field < firstField[row + 1]; field++) {
                if (!names[field].equals(name)) continue;
                Object value = value(row, field);
                codes[row] = codeOfValue.computeIfAbsent(value, _ -> values.size() + 1);
                if (codes[row] > values.size()) values.add(value);
                break;
            }
        }
        if (values.isEmpty()) return null;
        return new FieldColumn() {
            @Override
            public int codeCount() {
                return values.size() + 1;
            }

            @Override
            public int code(int row) {
                return codes[row];
            }

            @Override
            public int[] codes() {
                return codes;
            }

            @Override
            public @Nullable Object value(int code) {
                return code == ABSENT ? null : values.get(code - 1);
            }
        };
    }

    @Override
    public Map<String, Object> fields(int row) {
        ensureIndexed();
        var fields = new LinkedHashMap<String, Object>();
        for (int field = firstField[row]; field < firstField[row + 1]; field++)
            fields.put(names[field], value(row, field));
        return fields;
    }

    @Override
    public List<FieldSummary> fieldSummaries() {
        ensureIndexed();
        record Key(String name, FieldType type) {}
        var counts = new LinkedHashMap<Key, Long>();
        for (int field = 0; field < firstField[times.length]; field++)
            counts.merge(new Key(names[field], types[field]), 1L, Long::sum);
        var summaries = new ArrayList<FieldSummary>();
        counts.forEach((key, count) -> summaries.add(new FieldSummary(key.name, key.type, count)));
        return summaries;
    }

    @Override
    public boolean mayHaveValue(String field, String asciiText) {
        byte[] text = asciiText.getBytes(StandardCharsets.UTF_8);
        AsciiSearch.toLowerCase(text);
        return text.length == 0 || occursInBatches(text);
    }

    /** A batch has the text of each raw line and each value in one piece. */
    private boolean occursInBatches(byte[] text) {
        for (BatchChunk.Numbered each : batches) {
            byte[] encoded = each.batch().bytes();
            if (AsciiSearch.indexOf(encoded, 0, encoded.length, text) >= 0) return true;
        }
        return false;
    }

    @Override
    public void retainPossiblyEqual(String field, List<String> asciiTexts, BitSet rows) {
        if (asciiTexts.size() <= SEARCHED_TEXTS_MAX)
            ChunkReader.super.retainPossiblyEqual(field, asciiTexts, rows);
    }

    @Override
    public void retainContaining(String asciiText, BitSet rows) {
        byte[] text = asciiText.getBytes(StandardCharsets.US_ASCII);
        if (!occursInBatches(text)) {
            rows.clear();
            return;
        }
        ensureIndexed();
        for (int row = rows.nextSetBit(0); row >= 0; row = rows.nextSetBit(row + 1)) {
            if (AsciiSearch.indexOf(
                            bytes[row], rawOffsets[row], rawOffsets[row] + rawLengths[row], text)
                    < 0) rows.clear(row);
        }
    }
}
