package io.lynse.coordinator.failover;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;

/**
 * The state of a member's log, as reported to a probe.
 *
 * @param lastEpoch the epoch of the last entry; {@link Epoch#NONE} if the log is empty or the
 *     member does not report it
 * @param last the LSN of the last entry
 * @param committed the highest LSN that the member knows to be committed
 * @param unverified whether, since it started, the member has neither been the primary nor caught
 *     up with one
 */
public record LogReport(Epoch lastEpoch, Lsn last, Lsn committed, boolean unverified) {

    /**
     * Compares by the epoch of the last entry, then by LSN. If either epoch is unknown, only the
     * LSN counts.
     */
    boolean isBehind(LogReport other) {
        boolean epochsKnown = !lastEpoch.equals(Epoch.NONE) && !other.lastEpoch.equals(Epoch.NONE);
        if (epochsKnown && !lastEpoch.equals(other.lastEpoch)) {
            return lastEpoch.compareTo(other.lastEpoch) < 0;
        }
        return last.compareTo(other.last) < 0;
    }
}
