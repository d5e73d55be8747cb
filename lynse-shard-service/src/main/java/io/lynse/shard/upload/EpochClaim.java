package io.lynse.shard.upload;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.objectstore.claim.SweepHold;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.store.ObjectStore;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/**
 * A standalone node's claim to its upload epoch. A copy of a data directory has the same node id,
 * so two processes can use one prefix. A process may write only while its marker is the only one in
 * the highest epoch. Each process lists after its own PUT, so at most one wins an epoch.
 * Thread-safe. All methods block.
 */
final class EpochClaim {
    private final ObjectStore store;
    private final UploadTarget target;
    private final String prefix;
    private final String key;

    EpochClaim(ObjectStore store, UploadTarget target) {
        this.store = store;
        this.target = target;
        prefix = BucketLayout.claimsPrefix(target.cluster(), target.group(), target.epoch());
        key = prefix + UUID.randomUUID();
    }

    /** Like {@link #verify}, and stores the marker if the store lacks it. */
    void acquire() {
        if (verify()) return;
        store.put(key, "This upload epoch is in use.\n".getBytes(StandardCharsets.UTF_8));
        verify();
    }

    /**
     * Checks that no other process has claimed this epoch or a later one.
     *
     * @return whether the store has the marker of this process
     * @throws LynseException Conflict otherwise
     */
    boolean verify() {
        List<ObjectStore.ObjectInfo> claims = store.list(prefix);
        if (claims.stream().allMatch(claim -> claim.key().equals(key))
                && new BucketReader(store)
                                .highestEpoch(target.cluster(), target.group())
                                .compareTo(target.epoch())
                        <= 0) {
            return !claims.isEmpty();
        }
        SweepHold.store(store, target.cluster());
        throw new LynseException(
                new LynseError.Conflict(
                        "uploads and sweeps are suspended, because another node with a copy of"
                                + " this data directory writes to "
                                + store.locate(BucketLayout.clusterPrefix(target.cluster()))
                                + ". Stop one of the two nodes, and restart the other"));
    }
}
