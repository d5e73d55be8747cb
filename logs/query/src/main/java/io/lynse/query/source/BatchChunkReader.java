package io.lynse.query.source;

import io.lynse.events.model.ByteWords;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads a {@link BatchChunk} from the encoded batches, and decodes only what a query uses. The
 * enclosing {@link AnsiFreeChunkReader} keeps the decoded columns.
 */
final class BatchChunkReader implements ChunkReader {
    private final List<BatchChunk.Numbered> batches;
    private final int size;

    /** The row of the first event of each batch. */
    private final int[] firstRows;

    private final LogEvent event = new LogEvent();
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
        return batchOfRow(firstRows, row);
    }

    static int batchOfRow(int[] firstRows, int row) {
        int found = Arrays.binarySearch(firstRows, row);
        return found >= 0 ? found : -found - 2;
    }

    @Override
    public ChunkKey key() {
        return new ChunkKey(batches.getFirst().escapes(), batches.getLast().escapes(), size);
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
        return BatchColumn.of(field, batches, firstRows, size);
    }

    @Override
    public Map<String, Object> attributes(int row) {
        int index = batchOfRow(row);
        batch(index).reader(row - firstRows[index]).next(event);
        var attributes = new LinkedHashMap<String, Object>();
        for (int i = 0; i < event.fieldCount(); i++) {
            LogEvent.Field field = event.field(i);
            if (isAttribute(field)) attributes.put(field.name(), field.value());
        }
        return attributes;
    }

    private boolean isAttribute(LogEvent.Field field) {
        return event.offsetInRaw(field) < 0 && !ChunkReader.isBuiltIn(field.name());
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
    public Set<String> fieldNames() {
        var names = new HashSet<String>();
        for (BatchChunk.Numbered each : batches) names.addAll(each.batch().fieldNames());
        return names;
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

    @Override
    public boolean has(EscapeMarker marker) {
        for (int i = 0; i < firstRows.length; i++) {
            int index = i;
            BatchChunk.Numbered batch = batches.get(index);
            if (batch.filter().mayHave(marker)
                    && batch.escapes().has(marker, each -> contains(index, each.text())))
                return true;
        }
        return false;
    }

    @Override
    public boolean isUncolouredInEveryRow(String field) {
        for (BatchChunk.Numbered each : batches)
            if (!each.batch().isUncolouredInEveryEvent(field)) return false;
        return true;
    }

    private boolean contains(int index, String asciiText) {
        var rows = new BitSet();
        byte[] text = asciiText.getBytes(StandardCharsets.US_ASCII);
        setContaining(text, index, firstRows[index], firstRows[index] + batch(index).count(), rows);
        return !rows.isEmpty();
    }

    /**
     * Searches consecutive rows of one batch in one pass. A match can also lie in the other bytes
     * of an event, so the line and the attributes of each match are searched again.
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
            if (AsciiSearch.indexOf(bytes, Math.max(match, event.rawOffset()), rawEnd, text) >= 0
                    || attributeContains(batch, at, text)) rows.set(firstRows[index] + at);
            start = batch.offsetOf(at + 1);
        }
        if (batch.hasLabelSets()) setContainingInLabels(text, index, fromRow, toRow, rows);
    }

    private void setContainingInLabels(
            byte[] text, int index, int fromRow, int toRow, BitSet rows) {
        EventBatch batch = batch(index);
        int end = toRow - firstRows[index];
        for (int from = fromRow - firstRows[index], to; from < end; from = to) {
            to = Math.min(end, batch.labelSetEnd(from));
            batch.readLabelSet(from, event);
            if (hasAttribute(text)) rows.set(firstRows[index] + from, firstRows[index] + to);
        }
    }

    private boolean attributeContains(EventBatch batch, int at, byte[] text) {
        batch.reader(at).next(event);
        return hasAttribute(text);
    }

    /** Searches the attributes of {@link #event}. */
    private boolean hasAttribute(byte[] text) {
        for (int i = 0; i < event.fieldCount(); i++) {
            LogEvent.Field field = event.field(i);
            int end = field.offset() + field.length();
            if (isAttribute(field)
                    && AsciiSearch.indexOf(field.bytes(), field.offset(), end, text) >= 0
                    && ChunkReader.isSearchable(field.value())) return true;
        }
        return false;
    }
}
