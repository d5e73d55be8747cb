package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.log.RetainedRange.Hold;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A pure function that decides which entries the log retains.
 *
 * <ul>
 *   <li>Entries after the checkpoint are always retained, because a restart would otherwise lose
 *       acknowledged writes.
 *   <li>Entries that a follower needs are retained if the log still has all of them and they take
 *       at most {@link RetentionLimits#followerBytesMax}. Beyond that, a checkpoint is cheaper than
 *       the log, and one dead follower must not fill the disks of the other members.
 *   <li>Pinned entries are retained until the pin reaches {@link RetentionLimits#pinAgeMax}.
 * </ul>
 */
final class RetentionPolicy {

    private RetentionPolicy() {}

    /**
     * The size of one log segment.
     *
     * @param first the first entry that starts, or will start, in the segment
     * @param bytes the file size
     */
    record SegmentBytes(Lsn first, long bytes) {}

    /**
     * @param needed the checkpoint's claim, which is always honored
     * @param others the other claims, in any order
     * @param log the segments, oldest first. There must be at least one.
     */
    static RetainedRange decide(
            RetentionClaim.Checkpoint needed,
            List<RetentionClaim> others,
            List<SegmentBytes> log,
            RetentionLimits limits) {
        var holds = new ArrayList<Hold>();
        var expired = new ArrayList<Hold>();
        holds.add(new Hold(needed, bytesFrom(needed.from(), log)));
        for (RetentionClaim claim : others) {
            var hold = new Hold(claim, bytesFrom(claim.from(), log));
            // Retained for the checkpoint anyway.
            boolean coveredByCheckpoint = claim.from().compareTo(needed.from()) >= 0;
            (coveredByCheckpoint || isHonored(hold, log.getFirst().first(), limits)
                            ? holds
                            : expired)
                    .add(hold);
        }
        // The sort is stable, so the checkpoint's claim comes first in a tie.
        holds.sort(Comparator.comparing(hold -> hold.claim().from()));
        long bytes = log.stream().mapToLong(SegmentBytes::bytes).sum();
        return new RetainedRange(bytes, holds.getFirst().claim().from(), holds, expired);
    }

    private static boolean isHonored(Hold hold, Lsn first, RetentionLimits limits) {
        return switch (hold.claim()) {
            case RetentionClaim.Checkpoint _ -> true;
            // A follower whose next entry is already trimmed needs a checkpoint, so older entries
            // are useless to it.
            case RetentionClaim.Follower follower ->
                    follower.from().compareTo(first) >= 0
                            && hold.bytes() <= limits.followerBytesMax();
            case RetentionClaim.Pin pin -> pin.age().compareTo(limits.pinAgeMax()) <= 0;
        };
    }

    /** Returns the total size of the segment in which the entry starts and all later segments. */
    private static long bytesFrom(Lsn lsn, List<SegmentBytes> log) {
        long bytes = 0;
        for (SegmentBytes segment : log.reversed()) {
            bytes += segment.bytes();
            if (segment.first().compareTo(lsn) <= 0) break;
        }
        return bytes;
    }
}
