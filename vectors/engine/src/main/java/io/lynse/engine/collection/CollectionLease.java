package io.lynse.engine.collection;

import io.lynse.model.cluster.Lsn;

/**
 * Keeps a collection from being closed as idle. A drop, a failure or a shutdown still closes it.
 */
public final class CollectionLease implements AutoCloseable {
    private final CollectionSlot slot;
    private final Collection collection;

    CollectionLease(CollectionSlot slot, Collection collection) {
        this.slot = slot;
        this.collection = collection;
    }

    public Collection collection() {
        return collection;
    }

    /** Records an entry for {@link OpenCollections#changedLsn}, once the entry is visible. */
    public void markChanged(Lsn lsn) {
        slot.markChanged(lsn);
    }

    /** Ends the lease. Call exactly once. */
    @Override
    public void close() {
        slot.release();
    }
}
