package io.lynse.model.reshard;

/**
 * The requests that one generation of a collection accepts in one shard group. It is applied state,
 * and only a log entry changes it.
 *
 * @param version the metadata version of the decision. It fences delayed entries.
 */
public record CollectionAccess(Mode mode, long version) {
    /** The access of a collection that was never resharded. */
    public static final CollectionAccess INITIAL = new CollectionAccess(Mode.OPEN, 0);

    /**
     * The access of a hidden collection that has all its rows. Its switch opens it at a later
     * version, so every checkpoint with a client's write shows the switch.
     */
    public static final CollectionAccess LOADED = new CollectionAccess(Mode.SEALED, 1);

    /** Stands for a generation that the group does not store. No entry sets it. */
    public static final CollectionAccess MISSING = new CollectionAccess(Mode.RETIRED, 0);

    /** Within one version, the access only moves to a later mode. */
    public enum Mode {
        /** Accepts clients' reads and writes. */
        OPEN,
        /** Accepts only copied rows and blobs of the same version. */
        RECEIVING,
        /** Accepts reads, but no writes. */
        SEALED,
        /** Accepts neither reads nor writes. */
        RETIRED
    }

    public boolean acceptsWrites() {
        return mode == Mode.OPEN;
    }

    public boolean acceptsReads() {
        return mode == Mode.OPEN || mode == Mode.SEALED;
    }

    public boolean acceptsCopies(long copyVersion) {
        return mode == Mode.RECEIVING && version == copyVersion;
    }

    /** Returns whether an entry may set {@code next}. A repetition is allowed. */
    public boolean allowsChangeTo(CollectionAccess next) {
        return next.version != version ? next.version > version : next.mode.compareTo(mode) >= 0;
    }
}
