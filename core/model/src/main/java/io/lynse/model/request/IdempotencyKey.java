package io.lynse.model.request;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Checksums;
import io.lynse.model.collection.CollectionId;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/**
 * The value of the {@code Idempotency-Key} header, which identifies one write across a client's
 * retries. Keys are scoped to a collection id, so they are not shared with another collection or a
 * re-created one.
 *
 * @param text 1 to {@value #LENGTH_MAX} printable ASCII characters, used verbatim
 * @param embedded whether the server computed the main vectors of the request. They can differ
 *     between retries, so the request's digest omits them.
 */
public record IdempotencyKey(String text, boolean embedded) {

    public static final String HEADER = "Idempotency-Key";
    public static final int LENGTH_MAX = 255;

    /** No collection has this id. */
    private static final long STREAMS_SCOPE = 0;

    /**
     * Validates the key.
     *
     * @throws LynseException InvalidArgument if the key is invalid
     */
    public IdempotencyKey {
        if (text.isEmpty() || text.length() > LENGTH_MAX) {
            throw invalid(
                    "the key must have 1 to " + LENGTH_MAX + " characters, got " + text.length());
        }
        if (!text.chars().allMatch(c -> c >= ' ' && c <= '~')) {
            throw invalid("the key must contain only printable ASCII characters");
        }
    }

    public IdempotencyKey(String text) {
        this(text, false);
    }

    /** Returns this key for a request whose main vectors the server computed. */
    public IdempotencyKey asEmbedded() {
        return new IdempotencyKey(text, true);
    }

    /**
     * Returns the write id for the request with this key, or for one part of it.
     *
     * @param part distinguishes the entries of the request; empty if there is only one
     */
    public byte[] writeId(CollectionId collection, String part) {
        return writeId(collection.value(), part);
    }

    /** Like {@link #writeId}, for log events. All streams share one scope. */
    public byte[] streamWriteId(String part) {
        return writeId(STREAMS_SCOPE, part);
    }

    private byte[] writeId(long scope, String part) {
        MessageDigest hash = Checksums.sha256();
        hash.update(ByteBuffer.allocate(Long.BYTES).putLong(0, scope));
        hash.update(text.getBytes(StandardCharsets.US_ASCII));
        hash.update((byte) 0); // terminates the key, which cannot contain this byte
        hash.update(part.getBytes(StandardCharsets.UTF_8));
        return Arrays.copyOf(hash.digest(), RequestId.WRITE_ID_BYTES);
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid(HEADER, HEADER + ": " + reason));
    }
}
