package io.lynse.query.source;

import io.lynse.events.model.ByteWords;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.FieldType;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/**
 * A column of a {@link BatchChunk}. A row is parsed when its code is first needed, so a lookup
 * parses only its candidates. Rows with the same type and text get the same code. Not thread-safe.
 */
final class BatchColumn implements FieldColumn, EventBatch.StoredValueConsumer {
    private static final int UNPARSED = -1;
    private static final int INITIAL_CODES = 64;
    private static final int SLOTS_PER_CODE = 4;

    /**
     * After this many collisions a value gets a new code, so that no input takes quadratic time.
     */
    private static final int PROBES_MAX = 32;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record StoredValue(FieldType type, byte[] bytes, int offset, int length) {}

    private final List<BatchChunk.Numbered> batches;
    private final int[] firstRows;
    private final int[] nameIndexes;
    private final int[] codes;

    /** An open-addressing table of codes, at most a quarter full. */
    private int[] slots = new int[SLOTS_PER_CODE * INITIAL_CODES];

    private StoredValue[] stored = new StoredValue[INITIAL_CODES];
    private @Nullable Object[] decoded = new Object[INITIAL_CODES];
    private int codeCount = 1;
    private boolean complete;

    // The batch that is being parsed.
    private byte[] bytes = {};
    private int firstRow;

    private BatchColumn(
            List<BatchChunk.Numbered> batches, int[] firstRows, int[] nameIndexes, int size) {
        this.batches = batches;
        this.firstRows = firstRows;
        this.nameIndexes = nameIndexes;
        codes = new int[size];
        Arrays.fill(codes, UNPARSED);
    }

    /** Returns null if no batch has the field. */
    static @Nullable BatchColumn of(
            String field, List<BatchChunk.Numbered> batches, int[] firstRows, int size) {
        var nameIndexes = new int[firstRows.length];
        boolean present = false;
        for (int i = 0; i < firstRows.length; i++) {
            nameIndexes[i] = batches.get(i).batch().indexOfName(field);
            present |= nameIndexes[i] >= 0;
        }
        return present ? new BatchColumn(batches, firstRows, nameIndexes, size) : null;
    }

    private void parse(int index, int fromRow, int toRow) {
        EventBatch batch = batches.get(index).batch();
        bytes = batch.bytes();
        firstRow = firstRows[index];
        for (int row = fromRow; row < toRow; row++) {
            if (codes[row] != UNPARSED) continue;
            codes[row] = ABSENT;
            if (nameIndexes[index] >= 0) batch.findValue(row - firstRow, nameIndexes[index], this);
        }
    }

    @Override
    public void accept(int event, FieldType type, int offset, int length) {
        int slot = findSlot(type, bytes, offset, length);
        if (slot >= 0 && slots[slot] != ABSENT) {
            codes[firstRow + event] = slots[slot];
            return;
        }
        stored[codeCount] = new StoredValue(type, bytes, offset, length);
        if (slot >= 0) slots[slot] = codeCount;
        codes[firstRow + event] = codeCount++;
        if (codeCount == stored.length) grow();
    }

    /** Returns the slot of a value or else a free slot, or -1 after too many collisions. */
    private int findSlot(FieldType type, byte[] text, int offset, int length) {
        int hash = ByteWords.caselessHash(text, offset, length) * 0x9E3779B9;
        int first = hash >>> Integer.numberOfLeadingZeros(slots.length - 1);
        for (int probe = 0; probe < PROBES_MAX; probe++) {
            int slot = (first + probe) & (slots.length - 1);
            if (slots[slot] == ABSENT) return slot;
            StoredValue other = stored[slots[slot]];
            if (other.length == length
                    && other.type == type
                    && ByteWords.equal(other.bytes, other.offset, text, offset, length))
                return slot;
        }
        return -1;
    }

    private void grow() {
        stored = Arrays.copyOf(stored, 4 * codeCount);
        decoded = Arrays.copyOf(decoded, stored.length);
        slots = new int[SLOTS_PER_CODE * stored.length];
        for (int code = 1; code < codeCount; code++) {
            StoredValue value = stored[code];
            int slot = findSlot(value.type, value.bytes, value.offset, value.length);
            if (slot >= 0) slots[slot] = code;
        }
    }

    @Override
    public int codeCount() {
        codes();
        return codeCount;
    }

    @Override
    public int codeLimit() {
        return codes.length + 1;
    }

    @Override
    public int code(int row) {
        if (codes[row] == UNPARSED)
            parse(BatchChunkReader.batchOfRow(firstRows, row), row, row + 1);
        return codes[row];
    }

    @Override
    public int[] codes() {
        for (int i = 0; !complete && i < firstRows.length; i++)
            parse(i, firstRows[i], firstRows[i] + batches.get(i).batch().count());
        complete = true;
        return codes;
    }

    @Override
    public @Nullable Object value(int code) {
        if (code != ABSENT && decoded[code] == null) {
            StoredValue value = stored[code];
            decoded[code] = value.type.decode(value.bytes, value.offset, value.length);
        }
        return decoded[code];
    }
}
