package io.lynse.storage.entry;

import com.google.protobuf.ByteString;

import java.nio.ByteBuffer;

/**
 * Identifies one request to one group across all its retries. It is 128 random bits, or a hash of
 * the client's idempotency key.
 */
public record WriteId(long high, long low) {

    static final int BYTES = 16;

    /** Marks a request that is never retried, or whose sender tolerates duplicates. */
    public static final WriteId NONE = new WriteId(0, 0);

    /**
     * Parses a write id.
     *
     * @throws IllegalArgumentException if the length is neither 16 nor 0
     */
    public static WriteId of(ByteString bytes) {
        if (bytes.isEmpty()) return NONE;
        if (bytes.size() != BYTES) {
            throw new IllegalArgumentException(
                    "a write id must have " + BYTES + " bytes, but has " + bytes.size());
        }
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        return new WriteId(in.getLong(), in.getLong());
    }

    public ByteString toBytes() {
        return ByteString.copyFrom(ByteBuffer.allocate(BYTES).putLong(high).putLong(low).flip());
    }
}
