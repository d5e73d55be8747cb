package io.lynse.model.request;

/**
 * The identity by which a shard group recognizes a retried write.
 *
 * @param writeId 16 bytes that are the same in every retry
 * @param digest the {@link RequestDigest} of a request with an idempotency key, or 0 if it has no
 *     key
 */
public record RequestId(byte[] writeId, long digest) {

    public static final int WRITE_ID_BYTES = 16;

    public RequestId {
        if (writeId.length != WRITE_ID_BYTES) {
            throw new IllegalArgumentException(
                    "a write id must have 16 bytes, got " + writeId.length);
        }
    }
}
