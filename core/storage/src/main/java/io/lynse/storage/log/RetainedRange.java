package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;

import java.util.List;

/**
 * The retained part of the log, and the claims on it.
 *
 * @param bytes the total size of all segments
 * @param from the first retained entry. Only whole segments are deleted, so some earlier entries
 *     may remain.
 * @param holds the active claims, ordered by their first entry. Never empty.
 * @param expired the claims that have expired or exceeded their limit
 */
public record RetainedRange(long bytes, Lsn from, List<Hold> holds, List<Hold> expired) {

    /**
     * @param bytes the size of the log from the claim's first entry on, in whole segments
     */
    public record Hold(RetentionClaim claim, long bytes) {}

    public RetainedRange {
        holds = List.copyOf(holds);
        expired = List.copyOf(expired);
    }

    /**
     * Returns the largest size that an active claim of this kind retains, or 0 if there is none.
     */
    public long bytesFor(Class<? extends RetentionClaim> kind) {
        return holds.stream()
                .filter(hold -> kind.isInstance(hold.claim()))
                .mapToLong(Hold::bytes)
                .max()
                .orElse(0);
    }
}
