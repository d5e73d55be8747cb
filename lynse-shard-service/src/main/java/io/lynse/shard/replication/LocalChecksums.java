package io.lynse.shard.replication;

import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

import java.util.TreeMap;

/**
 * The most recent checksums of this member's state, and the LSN at which its files were last
 * verified. Owned by one {@link MemberCore}.
 */
final class LocalChecksums {

    private static final int CHECKSUMS_RETAINED = 4;

    private final TreeMap<Lsn, Checksum> byLsn = new TreeMap<>();
    private Lsn verifiedAt = Lsn.NONE;
    private Lsn verifying = Lsn.NONE;

    void add(Lsn lsn, Checksum checksum) {
        byLsn.put(lsn, checksum);
        if (byLsn.size() > CHECKSUMS_RETAINED) byLsn.pollFirstEntry();
    }

    /** Returns the checksum at the LSN, or null if it is not computed yet or was evicted. */
    @Nullable Checksum at(Lsn lsn) {
        return byLsn.get(lsn);
    }

    /**
     * Requests a verification of the local files because another member's checksum differs. Does so
     * at most once per LSN.
     */
    void requestVerification(Lsn lsn, Effects out) {
        if (verifying.compareTo(lsn) >= 0) return;
        verifying = lsn;
        out.add(new Effect.Verify(lsn));
    }

    void onVerified(Lsn lsn) {
        verifiedAt = EpochHistory.max(verifiedAt, lsn);
    }

    /**
     * Returns whether the local files were found intact after the checksum at this LSN was
     * computed.
     */
    boolean isVerified(Lsn lsn) {
        return verifiedAt.compareTo(lsn) >= 0;
    }

    /** Resets this state after the local data was replaced. */
    void clear() {
        byLsn.clear();
        verifiedAt = Lsn.NONE;
        verifying = Lsn.NONE;
    }
}
