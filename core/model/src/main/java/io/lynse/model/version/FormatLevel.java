package io.lynse.model.version;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.util.Arrays;
import java.util.List;

/**
 * The entry types and calls that a member supports. Each level includes the lower levels. A
 * coordinator uses a feature only if every member has reported its level.
 *
 * <p>Messages and files contain the {@link #number}. A reported or recorded level stays an {@code
 * int}, because a newer release may use a number that this build does not define.
 */
public enum FormatLevel {
    /** A member that reports no level has this one. */
    VECTORS(0, "0.1.0", "vector collections"),
    STREAMS(1, "0.2.0", "log streams"),
    /** This level also adds deletes by filter. */
    ATTACHMENTS(2, "0.2.0", "text search, attached vectors, blobs and paged reads"),
    EVENT_IDS(3, "0.3.0", "ids of log events"),
    /** This level also adds the removal of a metadata voter by a drain. */
    CLUSTER_SETTINGS(4, "0.3.0", "log settings in the metadata"),
    ROW_CHANGES(
            5,
            "0.3.0",
            "row updates, typed filters, IDF weights, aliases and collection properties"),
    LOG_LIFECYCLE(
            6,
            "0.3.0",
            "log deletion, retention rules, saved queries, lookup tables and text analysis"),
    SCORERS(
            7,
            "0.4.0",
            "multivectors, scorers, Unicode names, and filters with value sets, polygons or"
                    + " analyzed text"),
    LOKI(8, "0.4.0", "alert rules in LogQL, and ids of Loki entries"),
    /** This level also spreads a host's events over the shard groups. */
    RESHARDING(9, "0.4.0", "resharding and changes of the replication factor"),
    ATOMIC_LOADS(10, "0.5.0", "atomic restores and imports of collections"),
    PACKS(11, "0.5.0", "packs in the object store"),
    VECTOR_STORAGE(12, "0.6.0", "the removal of vectors, and indexes on disk"),
    /** This level also adds generation tokens. */
    DATA_SAFETY(13, "0.6.0", "drop records and the erasure of rows"),
    LOG_LAYOUT(14, "0.6.0", "log segments clustered by label set, and incremental stream commits"),
    MANY_COLLECTIONS(15, "0.7.0", "compact formats for many collections"),
    BLOCK_SUMMARIES(16, "0.7.0", "summaries of log blocks"),
    TENANTS(17, "0.7.0", "10,000 log streams, and ingest rates of streams"),
    LONG_SLICES(18, "0.7.0", "long time slices for the Loki entries of a host"),
    READ_LEASES(19, "0.8.0", "read leases"),
    LABEL_SETS(20, "0.8.0", "shared label sets in log entries and query results"),
    GROWING_GROUPS(21, "0.8.0", "shard groups that grow with the cluster, and larger id windows");

    /** The level of this build. */
    public static final FormatLevel CURRENT = GROWING_GROUPS;

    private final int number;
    private final String release;
    private final String description;

    FormatLevel(int number, String release, String description) {
        this.number = number;
        this.release = release;
        this.description = description;
    }

    /** Returns the releases that have added a level, oldest first. */
    public static List<String> releases() {
        return Arrays.stream(values()).map(FormatLevel::release).distinct().toList();
    }

    /** Returns the oldest release that supports a level. The level must be known to this build. */
    public static String oldestRelease(int number) {
        return Arrays.stream(values())
                .filter(each -> each.number >= number)
                .findFirst()
                .orElseThrow()
                .release;
    }

    public int number() {
        return number;
    }

    /** Returns the release that added this level. */
    public String release() {
        return release;
    }

    /** Returns the features that this level adds, for error messages. */
    public String description() {
        return description;
    }

    public boolean isAtLeast(FormatLevel other) {
        return number >= other.number;
    }

    public boolean isBelow(FormatLevel other) {
        return number < other.number;
    }

    public FormatLevel max(FormatLevel other) {
        return isAtLeast(other) ? this : other;
    }

    /**
     * Checks that a request may store data of this level. The first use of a feature starts a level
     * below {@link #PACKS}. Only the finalization of an upgrade starts any other level.
     *
     * @param enabled the level that the cluster or the standalone node has reached
     * @param feature names what needs the level, for the error message
     * @throws LynseException Conflict if the level needs the finalization
     */
    public void requireEnabled(int enabled, String feature) {
        if (isBelow(PACKS) || number <= enabled) return;
        throw new LynseException(
                new LynseError.Conflict(
                        "a finalized upgrade is required for "
                                + feature
                                + "; upgrade every node, and run 'lynse cluster"
                                + " finalize-upgrade'"));
    }
}
