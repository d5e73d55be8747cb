package io.lynse.model.row;

import io.lynse.model.Checksums;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * The number that {@code TypedOperator.HAS_DIGEST} tests: the first 8 bytes of a SHA-256 hash of a
 * row's id and fields. Log entries contain digests, so the definition must not change.
 */
public final class RowDigest {
    private static final int INTEGER_ID = -1;

    private RowDigest() {}

    /**
     * @param fields a buffer that ends with the row's encoded fields, which start at {@code from}
     */
    public static long of(RowId id, byte[] fields, int from) {
        MessageDigest sha = Checksums.sha256();
        byte[] idBytes = id.toString().getBytes(StandardCharsets.UTF_8);
        sha.update(
                ByteBuffer.allocate(2 * Integer.BYTES)
                        .putInt(id instanceof RowId.IntId ? INTEGER_ID : 0)
                        .putInt(idBytes.length)
                        .flip());
        sha.update(idBytes);
        sha.update(fields, from, fields.length - from);
        return ByteBuffer.wrap(sha.digest()).getLong();
    }
}
