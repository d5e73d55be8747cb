package io.lynse.coordinator.restore;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;

import java.time.Instant;
import java.util.Locale;

/**
 * The state of the restore of one shard group.
 *
 * @param member the address of the member that receives the checkpoint, or empty
 * @param completeUntil the checkpoint has every write that was acknowledged before this time
 * @param problem why the restore has failed, or empty
 */
public record GroupRestoreStatus(
        ShardGroupId group,
        RestorePhase phase,
        String member,
        long bytesDone,
        long bytesTotal,
        Lsn lsn,
        Instant completeUntil,
        String problem) {

    /** The steps of a restore, in order. */
    public enum RestorePhase {
        WAITING,
        FETCHING,
        PROMOTING,
        RESTORED,
        FAILED;

        public boolean hasEnded() {
            return this == RESTORED || this == FAILED;
        }

        /** Returns the name in JSON. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
