package io.lynse.model.version;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

/**
 * The entry types and calls that a member supports. A coordinator uses a feature only if every
 * member has reported its level.
 */
public final class FormatLevel {
    /** Vector collections only. A member that reports no level has this one. */
    public static final int VECTORS = 0;

    /** Vector collections and log streams. */
    public static final int STREAMS = 1;

    /** Also text, sparse and named vectors, blobs, paged reads and deletes by filter. */
    public static final int ATTACHMENTS = 2;

    /** Also log events with ids, which are stored once. */
    public static final int EVENT_IDS = 3;

    /** Also log settings in the metadata, and the removal of a metadata voter by a drain. */
    public static final int CLUSTER_SETTINGS = 4;

    /**
     * Also row replacements and patches, typed filters, IDF weights, aliases and collection
     * properties.
     */
    public static final int ROW_CHANGES = 5;

    /**
     * Also the deletion of events and streams, retention rules, saved queries and lookup tables.
     */
    public static final int LOG_LIFECYCLE = 6;

    /**
     * Also multivectors, scorers, Unicode names of collections and aliases, and filters with value
     * sets, polygons or analyzed text.
     */
    public static final int SCORERS = 7;

    /** Also alert rules in LogQL, and the content ids of Loki entries. */
    public static final int LOKI = 8;

    /** Also resharding, changes of the replication factor, and spreading a host's events. */
    public static final int RESHARDING = 9;

    /** Also hidden collections, which a snapshot fills before they replace a collection. */
    public static final int ATOMIC_LOADS = 10;

    /** Also packs in the object store. Only the finalization of an upgrade starts them. */
    public static final int PACKS = 11;

    /**
     * Also the removal of vectors from a collection, and the index parameter {@code on_disk}. Only
     * the finalization of an upgrade starts them.
     */
    public static final int VECTOR_STORAGE = 12;

    /**
     * Also generation tokens, drop records and the erasure of rows. Only the finalization of an
     * upgrade starts them.
     */
    public static final int DATA_SAFETY = 13;

    /**
     * Also log segments that are clustered by label set, and incremental stream commits. Only the
     * finalization of an upgrade starts them.
     */
    public static final int LOG_LAYOUT = 14;

    /** The level of this build. */
    public static final int CURRENT = LOG_LAYOUT;

    private FormatLevel() {}

    /**
     * Checks that a request may store data of a level. The first use of a feature starts a level
     * below {@link #PACKS}. Only the finalization of an upgrade starts any other level.
     *
     * @param enabled the level that the cluster or the standalone node has reached
     * @param feature names what needs the level, for the error message
     * @throws LynseException Conflict if the level needs the finalization
     */
    public static void requireEnabled(int level, int enabled, String feature) {
        if (level < PACKS || level <= enabled) return;
        throw new LynseException(
                new LynseError.Conflict(
                        "a finalized upgrade is required for "
                                + feature
                                + "; upgrade every node, and run 'lynse cluster"
                                + " finalize-upgrade'"));
    }
}
