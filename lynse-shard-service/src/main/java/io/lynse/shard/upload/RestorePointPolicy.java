package io.lynse.shard.upload;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.storage.log.EpochEnd;

import java.util.List;

/** Decides whether a restore point has writes that the member lacks. */
final class RestorePointPolicy {
    private RestorePointPolicy() {}

    /**
     * A member's log.
     *
     * @param first the first retained entry
     * @param epochs covers the retained entries and the entry before them; empty if the epochs must
     *     not be compared
     */
    record LocalHistory(Lsn first, Lsn applied, List<EpochEnd> epochs) {}

    /**
     * Returns whether the member lacks an entry of the restore point. That is the case if the
     * member's log is shorter, or if a later primary has assigned the restore point's LSN again.
     */
    static boolean isAhead(Epoch uploadedIn, Lsn restorePoint, LocalHistory local) {
        if (restorePoint.compareTo(local.applied()) > 0) return true;
        if (restorePoint.equals(Lsn.NONE) || restorePoint.next().compareTo(local.first()) < 0) {
            return false;
        }
        return local.epochs().stream()
                .filter(end -> end.last().compareTo(restorePoint) >= 0)
                .findFirst()
                .filter(end -> end.epoch().compareTo(uploadedIn) > 0)
                .isPresent();
    }

    /** Returns whether the log proves that no later epoch has assigned the LSN again. */
    static boolean isInHistory(Epoch uploadedIn, Lsn restorePoint, LocalHistory local) {
        if (restorePoint.equals(Lsn.NONE)) return true;
        // Epochs only increase, so a later entry also proves it for a trimmed one.
        return restorePoint.compareTo(local.applied()) <= 0
                && local.epochs().stream()
                        .anyMatch(end ->
                                end.last().compareTo(restorePoint) >= 0
                                        && end.epoch().compareTo(uploadedIn) <= 0);
    }
}
