package io.lynse.query.event;

import io.lynse.model.IdempotencyKey;

import java.util.List;

/**
 * The parsed events of one request.
 *
 * @param arrivalMillis when the request arrived; retention is measured from this time
 * @param key the source of the write ids, so attempts with the same key store each part once
 * @param digest identifies the request's content if the client chose the key, and is otherwise 0
 * @param partial whether to store events even if another group of the request is known to be down
 */
public record Ingest(
        List<IngestPart> parts,
        long arrivalMillis,
        IdempotencyKey key,
        long digest,
        boolean partial) {
    public boolean hasClientKey() {
        return digest != 0;
    }
}
