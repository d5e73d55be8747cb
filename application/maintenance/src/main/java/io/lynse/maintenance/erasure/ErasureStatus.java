package io.lynse.maintenance.erasure;

import io.lynse.model.row.RowErasure;
import io.lynse.objectstore.backup.ErasureRemains;

import java.util.List;
import java.util.Locale;

/**
 * The places that can still have the rows of an erasure.
 *
 * @param missingGroups the number of shard groups whose primaries do not report the erasure
 * @param pendingMembers the members that have not completed the erasure, or did not respond
 */
public record ErasureStatus(
        RowErasure erasure,
        int missingGroups,
        List<ErasureTarget.MemberProgress> pendingMembers,
        ErasureRemains store,
        List<String> snapshots) {
    /** The first step that is unfinished. */
    public enum State {
        /** A shard group has not received the erasure, so the request must be repeated. */
        INTERRUPTED,
        ERASING,
        /** An operator must delete backups or snapshots. */
        COPIES_REMAIN,
        AWAITING_SWEEP,
        COMPLETE;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public State state() {
        if (missingGroups > 0
                && pendingMembers.stream()
                        .noneMatch(each -> each.primary() && !each.error().isEmpty()))
            return State.INTERRUPTED;
        if (!pendingMembers.isEmpty()) return State.ERASING;
        if (!store.backups().isEmpty() || !snapshots.isEmpty()) return State.COPIES_REMAIN;
        return store.objects() > 0 ? State.AWAITING_SWEEP : State.COMPLETE;
    }
}
