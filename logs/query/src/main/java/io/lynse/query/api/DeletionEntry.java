package io.lynse.query.api;

import io.lynse.wire.v1.DeleteEvents;

/** A log entry that deletes events. */
public record DeletionEntry(DeleteEvents message) {
    /**
     * Returns an entry with the same write id that changes nothing, because no replica has its
     * erasure LSN.
     */
    public DeletionEntry withoutEffect() {
        return new DeletionEntry(message.toBuilder().setErasureLsn(Long.MAX_VALUE).build());
    }
}
