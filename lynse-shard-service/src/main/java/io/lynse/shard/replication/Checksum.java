package io.lynse.shard.replication;

/**
 * An order-independent checksum of a member's applied rows. The protocol treats it as opaque and
 * compares it with {@code equals}.
 */
public interface Checksum {

    /**
     * Describes for operators where the rows differ, or returns an empty string if that cannot be
     * determined.
     *
     * @param other a different checksum at the same LSN
     */
    default String differenceFrom(Checksum other) {
        return "";
    }
}
