package io.lynse.http.row;

import io.lynse.error.LynseException;
import io.lynse.http.route.RouteContext;
import io.lynse.model.page.RowCursor;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Converts a position in insertion order to the opaque {@code cursor} of the API, and back. A
 * cursor holds no server state, so it never expires and works on every coordinator.
 *
 * <p>The text is unpadded URL-safe Base64 of these big-endian values: a kind byte (1 for an integer
 * id, 2 for a string id), the stamp's clock as i64 and its position as i32, and the id as i64 or as
 * UTF-8.
 */
final class CursorCodec {

    private static final byte INT_ID = 1;
    private static final byte TEXT_ID = 2;
    private static final int HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES;
    private static final int CHARS_MAX = 2 * (HEADER_BYTES + RowId.TEXT_BYTES_MAX);

    private CursorCodec() {}

    static String encode(RowCursor cursor) {
        byte[] id =
                switch (cursor.id()) {
                    case RowId.IntId(long value) ->
                            ByteBuffer.allocate(Long.BYTES).putLong(value).array();
                    case RowId.TextId(String value) -> value.getBytes(StandardCharsets.UTF_8);
                };
        ByteBuffer bytes =
                ByteBuffer.allocate(HEADER_BYTES + id.length)
                        .put(cursor.id() instanceof RowId.IntId ? INT_ID : TEXT_ID)
                        .putLong(cursor.stamp().clock())
                        .putInt(cursor.stamp().position())
                        .put(id);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
    }

    /**
     * Parses a cursor.
     *
     * @throws LynseException InvalidArgument if {@link #encode} cannot have produced the text
     */
    static RowCursor decode(String text) {
        if (text.length() > CHARS_MAX) throw invalid();
        RowCursor cursor;
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            byte kind = bytes.get();
            var stamp = new OrderStamp(bytes.getLong(), bytes.getInt());
            RowId id =
                    kind == INT_ID
                            ? RowId.of(bytes.getLong())
                            : RowId.of(StandardCharsets.UTF_8.decode(bytes).toString());
            cursor = new RowCursor(stamp, id);
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            throw invalid();
        }
        // Encoding the result again detects an unknown kind, trailing bytes and invalid UTF-8.
        if (!encode(cursor).equals(text)) throw invalid();
        return cursor;
    }

    private static LynseException invalid() {
        return RouteContext.invalid(
                "cursor",
                "Invalid argument: cursor is malformed. Send the next_cursor of the previous page"
                        + " unchanged.");
    }
}
