package io.lynse.storage.entry;

/**
 * A decoded entry with the identity of the request that produced it.
 *
 * @param digest the digest of a request that has a client idempotency key, or 0 if it has none
 */
public record DecodedEntry(Operation entry, WriteId writeId, long digest) {

    public static DecodedEntry anonymous(Operation entry) {
        return new DecodedEntry(entry, WriteId.NONE, 0);
    }
}
