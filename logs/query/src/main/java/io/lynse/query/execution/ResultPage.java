package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.plan.RowPosition;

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

    static byte[] encodeRow(RowPosition position, Map<String, Object> fields, ValueOutput buffer) {
        position.write(buffer);
        return buffer.writeRow(fields).take();
    }

    static byte[] encode(Header header, List<byte[]> rows) {
        ValueOutput out = ShardResponse.success();
        out.writeLong(header.lastSequence).writeLong(header.scanned).writeLong(header.matches);
        out.writeBoolean(header.hasMore).writeLong(rows.size());
        rows.forEach(out::append);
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
