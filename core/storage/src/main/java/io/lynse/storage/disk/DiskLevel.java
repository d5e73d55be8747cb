package io.lynse.storage.disk;

/** The free space level of a disk, ordered from best to worst. */
public enum DiskLevel {
    /** There is enough free space. */
    OK,
    /**
     * Free space is below the soft watermark. An operator should act, but no writes are rejected.
     */
    LOW,
    /** Free space is below the hard watermark. Only operations that free space are accepted. */
    FULL;

    /** Returns the name used in metrics and readiness checks. */
    public String text() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
