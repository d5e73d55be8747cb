package io.lynse.query.source;

import io.lynse.query.event.ByteWords;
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

/** Reads a {@link BatchChunk} from the encoded batches, and decodes only what a query uses. */
final class BatchChunkReader implements ChunkReader {
    private final List<BatchChunk.Numbered> batches;
    private final int size;

    /** The row of the first event of each batch. */
    private final int[] firstRows;

    private final LogEvent event = new LogEvent();
    private final Map<String, @Nullable FieldColumn> columns = new HashMap<>();
    private long @Nullable [] times;

    BatchChunkReader(List<BatchChunk.Numbered> batches, int size) {
        this.batches = batches;
        this.size = size;
        firstRows = new int[batches.size()];
        for (int i = 1; i < firstRows.length; i++)
            firstRows[i] = firstRows[i - 1] + batch(i - 1).count();
    }

    private EventBatch batch(int index) {
        return batches.get(index).batch();
    }

    private int batchOfRow(int row) {
        int found = Arrays.binarySearch(firstRows, row);
        return found >= 0 ? found : -found - 2;
    }

    @Override
    public long[] timesNanos() {
        if (times == null) {
            times = new long[size];
            for (int index = 0; index < firstRows.length; index++) {
                EventBatch batch = batch(index);
                for (int i = 0; i < batch.count(); i++)
                    times[firstRows[index] + i] = batch.timeNanos(i);
            }
        }
        return times;
    }

    @Override
    public long sequence(int row) {
        int index = batchOfRow(row);
        return batches.get(index).firstSequence() + (row - firstRows[index]);
    }

    @Override
    public String raw(int row) {
        int index = batchOfRow(row);
        return batch(index).readRaw(row - firstRows[index], event).raw();
    }

    @Override
    public @Nullable FieldColumn column(String field) {
        if (!columns.containsKey(field)) columns.put(field, readColumn(field));
        return columns.get(field);
    }

    private @Nullable FieldColumn readColumn(String name) {
        var codes = new int[size];
        var values = new ArrayList<Object>();
        var codeOfValue = new HashMap<Object, Integer>();
        for (int index = 0; index < firstRows.length; index++) {
            int firstRow = firstRows[index];
            byte[] bytes = batch(index).bytes();
            batch(index)
                    .forEachValue(
                            name,
                            (at, type, offset, length) -> {
                                Object value = type.decode(bytes, offset, length);
                                int code =
                                        codeOfValue.computeIfAbsent(value, _ -> values.size() + 1);
                                if (code > values.size()) values.add(value);
                                codes[firstRow + at] = code;
                            });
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
        int index = batchOfRow(row);
        batch(index).reader(row - firstRows[index]).next(event);
        var fields = new LinkedHashMap<String, Object>();
        for (int i = 0; i < event.fieldCount(); i++)
            fields.put(event.field(i).name(), event.field(i).value());
        return fields;
    }

    @Override
    public List<FieldSummary> fieldSummaries() {
        record Key(String name, FieldType type) {}
        var counts = new LinkedHashMap<Key, Long>();
        for (BatchChunk.Numbered each : batches) {
            for (EventBatch.Reader in = each.batch().reader(); in.next(event); ) {
                for (int i = 0; i < event.fieldCount(); i++)
                    counts.merge(
                            new Key(event.field(i).name(), event.field(i).type()), 1L, Long::sum);
            }
        }
        var summaries = new ArrayList<FieldSummary>();
        counts.forEach((key, count) -> summaries.add(new FieldSummary(key.name, key.type, count)));
        return summaries;
    }

    @Override
    public boolean mayHaveValue(String field, String asciiText) {
        return !rowsPossiblyEqual(field, List.of(asciiText)).isEmpty();
    }

    @Override
    public void retainPossiblyEqual(String field, List<String> asciiTexts, BitSet rows) {
        rows.and(rowsPossiblyEqual(field, asciiTexts));
    }

    private BitSet rowsPossiblyEqual(String field, List<String> asciiTexts) {
        var wanted = new int[asciiTexts.size()];
        for (int i = 0; i < wanted.length; i++) {
            byte[] text = asciiTexts.get(i).getBytes(StandardCharsets.UTF_8);
            wanted[i] = ByteWords.caselessHash(text, 0, text.length);
        }
        Arrays.sort(wanted);
        var rows = new BitSet();
        for (int index = 0; index < firstRows.length; index++) {
            int[] hashes = batch(index).valueHashes(field);
            for (int i = 0; i < hashes.length; i++) {
                if (wanted.length == 1
                        ? hashes[i] == wanted[0]
                        : Arrays.binarySearch(wanted, hashes[i]) >= 0)
                    rows.set(firstRows[index] + i);
            }
        }
        return rows;
    }

    @Override
    public void retainContaining(String asciiText, BitSet rows) {
        byte[] text = asciiText.getBytes(StandardCharsets.US_ASCII);
        for (int from = rows.nextSetBit(0); from >= 0; ) {
            int index = batchOfRow(from);
            int to = Math.min(rows.nextClearBit(from), firstRows[index] + batch(index).count());
            rows.clear(from, to);
            setContaining(text, index, from, to, rows);
            from = rows.nextSetBit(to);
        }
    }

    /**
     * Searches consecutive rows of one batch in one pass. A match can also lie outside a raw line,
     * so the line of each match is searched again.
     */
    private void setContaining(byte[] text, int index, int fromRow, int toRow, BitSet rows) {
        EventBatch batch = batch(index);
        byte[] bytes = batch.bytes();
        int end = batch.offsetOf(toRow - firstRows[index]);
        int start = batch.offsetOf(fromRow - firstRows[index]);
        for (int match; (match = AsciiSearch.indexOf(bytes, start, end, text)) >= 0; ) {
            int at = batch.eventAt(match);
            batch.readRaw(at, event);
            int rawEnd = event.rawOffset() + event.rawLength();
            if (AsciiSearch.indexOf(bytes, Math.max(match, event.rawOffset()), rawEnd, text) >= 0)
                rows.set(firstRows[index] + at);
            start = batch.offsetOf(at + 1);
        }
    }
}
