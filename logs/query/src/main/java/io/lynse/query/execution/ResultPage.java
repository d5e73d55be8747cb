package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.plan.RowPosition;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A page of rows from one shard. Rows stay encoded until they are read. Not thread-safe.
 *
 * <p>The encoding is the header, the number of rows, and then the position and the fields of each.
 */
final class ResultPage {
    /**
     * @param lastSequence the highest sequence number that the scan covers
     * @param scanned the events in the time range; only the first page has this number
     * @param matches the matches, counted at least up to the request's {@code countMax}
     * @param hasMore false only if no row follows this page
     */
    record Header(long lastSequence, long scanned, long matches, boolean hasMore) {}

    /**
     * A decoded row.
     *
     * @param chargedBytes what the reader must reserve while it holds the row
     */
    record Entry(RowPosition position, Map<String, Object> fields, long chargedBytes) {}

    /** A decoded row can be many times larger, so it is charged if its encoding exceeds this. */
    private static final int UNCHARGED_ROW_BYTES_MAX = 4 << 10;

    private final ValueInput in;
    private final Header header;
    private int remainingRows;

    ResultPage(ValueInput in) {
        this.in = in;
        header = new Header(in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
        remainingRows = in.readCount();
    }

    /**
     * An encoded row. If it has a shared text, that is the value of its last field, and follows the
     * bytes.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record EncodedRow(byte[] bytes, @Nullable String sharedText) {
        /** Counts the shared text too, because each row can have another one. */
        long size() {
            return bytes.length + (sharedText == null ? 0L : sharedText.length());
        }
    }

    /**
     * @param fields can be modified
     * @param sharedField see {@link io.lynse.query.transform.RowTransform#sharedField}
     */
    static EncodedRow encodeRow(
            RowPosition position,
            Map<String, Object> fields,
            @Nullable String sharedField,
            ValueOutput buffer) {
        position.write(buffer);
        if (sharedField == null || !(fields.get(sharedField) instanceof String text))
            return new EncodedRow(buffer.writeRow(fields).take(), null);
        buffer.writeLong(fields.size());
        fields.remove(sharedField);
        fields.forEach((name, value) -> buffer.writeString(name).writeValue(value));
        return new EncodedRow(buffer.writeString(sharedField).take(), text);
    }

    static byte[] encode(Header header, List<EncodedRow> rows) {
        ValueOutput out = ShardResponse.success();
        out.writeLong(header.lastSequence).writeLong(header.scanned).writeLong(header.matches);
        out.writeBoolean(header.hasMore).writeLong(rows.size());
        var sharedTexts = new HashMap<String, Integer>();
        for (EncodedRow row : rows) {
            out.append(row.bytes);
            if (row.sharedText != null) out.writeSharedString(row.sharedText, sharedTexts);
        }
        return out.take();
    }

    Header header() {
        return header;
    }

    int encodedBytes() {
        return in.length();
    }

    boolean hasNext() {
        return remainingRows > 0;
    }

    Entry next() {
        remainingRows--;
        int start = in.position();
        RowPosition position = RowPosition.read(in);
        Map<String, Object> fields = in.readRow();
        boolean isLarge = in.position() - start > UNCHARGED_ROW_BYTES_MAX;
        return new Entry(position, fields, isLarge ? QueryBudget.sizeOf(fields) : 0);
    }
}
