package io.lynse.coordinator.write;

import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.RequestDigest;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.Ids;

import org.jspecify.annotations.Nullable;

import java.util.function.ToLongFunction;

/**
 * Derives the write ids for a request that has an idempotency key. The request first claims the key
 * in one group, the key's home group, regardless of where its rows go. A different request with the
 * same key is therefore detected before any of its rows is written. The request then sends its
 * parts with write ids derived from the key.
 *
 * <p>If ids are generated, each round assigns new ids to the rows that a group rejected in the
 * previous round. A claim for those rows records the ids, so that a retry gets the same ids and
 * produces the same parts.
 *
 * <p>Each group's log advances at its own rate, so one group can expire a claim or a part before
 * another. A part's write id therefore includes the claimed ids, and its digest covers its rows. A
 * part that is sent again is then either identical to the cached one, new to the group, or
 * rejected.
 *
 * <p>Each generation of a collection has its own home group and write ids.
 *
 * @param digest the digest of the whole request
 */
record KeyedRequest(IdempotencyKey key, long digest) {

    /** Returns null if the request has no key. */
    static @Nullable KeyedRequest of(
            @Nullable IdempotencyKey key, ToLongFunction<IdempotencyKey> digest) {
        return key == null ? null : new KeyedRequest(key, digest.applyAsLong(key));
    }

    /**
     * Returns the request id of a claim. The first round's claim depends only on the key. Later
     * claims also depend on their rows, because which rows need new ids depends on which groups
     * respond, and that can differ on a retry.
     *
     * @param rows positions of the rows that get ids together in this round
     */
    RequestId claim(CollectionId generation, int round, int[] rows) {
        long part = RequestDigest.ofPart(digest, rows);
        String name = round == 0 ? "claim 0" : "claim " + round + " of " + Long.toHexString(part);
        return new RequestId(key.writeId(generation, name), part);
    }

    /** Returns the request id of the only claim of a request with explicit ids. */
    RequestId claim(CollectionId generation) {
        return claim(generation, 0, new int[0]);
    }

    /**
     * Returns the write ids for the request's parts.
     *
     * @param claimedIds the ids that a claim reserved for the rows, or null if the request has
     *     explicit ids
     */
    PartWriteIds parts(CollectionId generation, Ids.@Nullable Range claimedIds) {
        String source = claimedIds == null ? "rows" : "rows from " + claimedIds.start();
        return part ->
                new RequestId(
                        key.writeId(generation, source), RequestDigest.ofPart(digest, part.rows()));
    }
}
