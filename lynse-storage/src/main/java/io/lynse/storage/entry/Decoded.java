package io.lynse.storage.entry;

/**
 * An entry with what identifies the request that it came from.
 *
 * @param digest of a request with a client's idempotency key; 0: it had none
 */
public record Decoded(Operation entry, WriteId writeId, long digest) {

    public static Decoded anonymous(Operation entry) {
        return new Decoded(entry, WriteId.NONE, 0);
    }
}
