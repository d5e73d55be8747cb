package io.lynse.objectstore.layout;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

/** The meaning of a key, as {@link BucketLayout#parse} returns it. */
public sealed interface BucketKey {
    String cluster();

    /** The key of an object that the primary of one epoch has written. */
    sealed interface GroupKey extends BucketKey {
        ShardGroupId group();

        Epoch epoch();
    }

    record ImageKey(String cluster, long metaEpoch) implements BucketKey {}

    record BackupKey(String cluster, String name) implements BucketKey {}

    record RestorePlanKey(String cluster) implements BucketKey {}

    record ManifestKey(String cluster, ShardGroupId group, Epoch epoch, long serial)
            implements GroupKey {}

    /**
     * The key of a checkpoint file.
     *
     * @param serial the serial of the upload that wrote the file
     */
    record FileKey(String cluster, ShardGroupId group, Epoch epoch, long serial)
            implements GroupKey {}

    /**
     * The key of one segment of a sealed block.
     *
     * @param firstSequence the first sequence number of the block that the segment belongs to
     * @param deletionLsn the segment is from a rewrite that removed the events deleted up to this
     *     LSN; 0 for the first upload of the block
     */
    record BlockKey(
            String cluster, ShardGroupId group, Epoch epoch, long firstSequence, long deletionLsn)
            implements GroupKey {}

    /** The marker with which one run of a standalone node claims an upload epoch. */
    record ClaimKey(String cluster, ShardGroupId group, Epoch epoch) implements GroupKey {}
}
