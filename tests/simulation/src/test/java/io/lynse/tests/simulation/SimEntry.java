package io.lynse.tests.simulation;

import io.lynse.model.cluster.Epoch;
import io.lynse.shard.replication.Outcome;
import io.lynse.shard.replication.Payload;
import io.lynse.shard.replication.RequestKey;

import org.jspecify.annotations.Nullable;

/**
 * An entry of a simulated log.
 *
 * @param writeId for a checksum entry, an id that no client uses
 */
public record SimEntry(Epoch epoch, RequestKey writeId, Change change, int frames) {

    enum Kind {
        ADD,
        PUT,
        DELETE,
        CHECKSUM
    }

    private static final Change CHECKSUM_CHANGE = new Change(Kind.CHECKSUM, 0, 0);

    /**
     * One write to one key.
     *
     * @param value unique within the run
     */
    record Change(Kind kind, int key, long value) implements Payload {}

    /**
     * The result of applying an entry.
     *
     * @param done whether the entry's condition held; a rejection is also a result
     */
    public record Done(boolean done) implements Outcome {}

    static SimEntry checksum(Epoch epoch, long lsn) {
        return new SimEntry(epoch, new RequestKey(0, lsn), CHECKSUM_CHANGE, 1);
    }

    boolean isChecksum() {
        return change.kind == Kind.CHECKSUM;
    }

    /**
     * Returns the write id as the state machine and the network see it. A checksum entry has none,
     * because it is never retried.
     */
    @Nullable RequestKey sentId() {
        return isChecksum() ? null : writeId;
    }

    /** Two entries at the same LSN are the same if their epochs and write ids are equal. */
    boolean isSameAs(SimEntry other) {
        return epoch.equals(other.epoch) && writeId.equals(other.writeId);
    }
}
