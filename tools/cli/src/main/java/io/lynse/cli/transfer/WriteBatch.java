package io.lynse.cli.transfer;

import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;
import io.lynse.cli.rowfile.FileRow;
import io.lynse.cli.rowfile.RowValues;
import io.lynse.model.field.FieldWriter;
import io.lynse.model.row.RowId;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;

/** Collects the rows of one write request, and encodes the request. */
final class WriteBatch {

    @SuppressWarnings("ArrayRecordComponent") // requests are never compared or modified
    record Request(String path, String contentType, byte[] body) {}

    /** A model on a CPU must embed a batch within the request timeout. */
    static final int EMBEDDED_ROWS_MAX = 64;

    private static final int BYTES_MAX = 4 << 20;
    private static final byte[] FIELDS_MAGIC = "LDBF1".getBytes(StandardCharsets.US_ASCII);

    private final int rowsMax;
    private final List<FileRow> rows = new ArrayList<>();
    private final Set<RowId> ids = new HashSet<>();
    private long bytes;
    private boolean hasTextId;

    WriteBatch(int rowsMax) {
        this.rowsMax = rowsMax;
    }

    /** Adds a row, or returns false if the row must go into the next batch. */
    boolean offer(FileRow row) {
        long rowBytes =
                (long) Float.BYTES * row.vector().length
                        + (row.fields() == null ? 0 : row.fields().encoded().length)
                        + (row.id() instanceof RowId.TextId(String text)
                                ? text.length()
                                : Long.BYTES);
        if (!rows.isEmpty() && (rows.size() == rowsMax || bytes + rowBytes > BYTES_MAX))
            return false;
        if (row.vector().length == 0 && rows.size() == EMBEDDED_ROWS_MAX) return false;
        // The server rejects a repeated id. The JSON route needs fields for all rows or for none.
        if (ids.contains(row.id())) return false;
        boolean textIds = hasTextId || row.id() instanceof RowId.TextId;
        if (textIds
                && rows.stream()
                        .limit(hasTextId ? 1 : rowsMax)
                        .anyMatch(other -> (other.fields() == null) != (row.fields() == null))) {
            return false;
        }
        if (row.id() != null) ids.add(row.id());
        hasTextId = textIds;
        bytes += rowBytes;
        return rows.add(row);
    }

    List<FileRow> rows() {
        return rows;
    }

    /**
     * Encodes an upsert, or an insert if the rows have no ids. An insert cannot replace a row that
     * another client has written in the meantime.
     *
     * @param firstFreeId the id of the first row, if the rows have none
     */
    Request encode(Target target, long firstFreeId) {
        int dimension = rows.getFirst().vector().length;
        // The binary routes require integer ids and vectors.
        if (hasTextId || dimension == 0) return json(target, firstFreeId);
        var fields = new FieldWriter();
        for (FileRow row : rows) {
            if (row.fields() == null) fields.absent();
            else fields.present(row.fields());
        }
        int size =
                rows.size() * dimension * Float.BYTES
                        + ids.size() * Long.BYTES
                        + FIELDS_MAGIC.length
                        + Integer.BYTES
                        + fields.size();
        ByteBuffer body = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        for (FileRow row : rows) {
            for (float value : row.vector()) body.putFloat(value);
        }
        for (FileRow row : rows) {
            if (row.id() instanceof RowId.IntId(long id)) body.putLong(id);
        }
        body.put(FIELDS_MAGIC).putInt(rows.size()).put(fields.toBuffer());
        String query =
                LynseClient.query(target, dimension) + "&return_ids=false&n_vectors=" + rows.size();
        String path =
                ids.isEmpty()
                        ? "/add_binary_ids?"
                                + query
                                + "&ids_encoding=range&ids_start="
                                + firstFreeId
                        : "/upsert_binary?" + query;
        return new Request(path, "application/octet-stream", body.array());
    }

    private Request json(Target target, long firstFreeId) {
        Map<String, Object> body = LynseClient.requestBody(target);
        body.put(
                "ids",
                ids.isEmpty()
                        ? LongStream.range(0, rows.size())
                                .map(i -> firstFreeId + i)
                                .boxed()
                                .toList()
                        : rows.stream()
                                .map(row -> RowValues.valueOf(Objects.requireNonNull(row.id())))
                                .toList());
        if (rows.getFirst().vector().length > 0) {
            body.put("vectors", rows.stream().map(FileRow::vector).toList());
        }
        if (rows.getFirst().fields() != null) {
            body.put(
                    "fields",
                    rows.stream()
                            .map(row -> Objects.requireNonNull(row.fields()).toMap())
                            .toList());
        }
        return new Request(
                ids.isEmpty() ? "/add" : "/upsert",
                "application/json",
                RowValues.JSON.writeValueAsBytes(body));
    }
}
