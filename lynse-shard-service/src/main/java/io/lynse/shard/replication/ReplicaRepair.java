package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.CheckpointRequired;
import io.lynse.shard.replication.ReplicationMessage.Report;

import org.jspecify.annotations.Nullable;

/**
 * Decides, on the primary, how each replica is reconciled. A replica either truncates its log to
 * match the primary's, or is rebuilt from a checkpoint. If a replica has applied entries that the
 * primary lacks, the primary yields to that replica instead.
 *
 * <p>Owned by one {@link Primary}.
 */
final class ReplicaRepair {

    private final Fence fence;
    private final MemberLog log;
    private final Lsn inherited;
    private final FollowerTracker followers;
    private final InSyncSetTracker inSyncTracker;
    private final ChecksumComparisons comparisons;
    private final StaleDiskDetector staleDiskDetector;
    // The primary's own data is corrupt: it serves until it is replaced, but sends no checkpoints.
    private boolean corrupt;
    private boolean yielded; // the primary is ready to step down for a member that is ahead of it

    ReplicaRepair(
            Fence fence,
            MemberLog log,
            FollowerTracker followers,
            InSyncSetTracker inSyncTracker,
            ChecksumComparisons comparisons,
            ShardGroupImage promotion) {
        this.fence = fence;
        this.log = log;
        inherited = log.last();
        this.followers = followers;
        this.inSyncTracker = inSyncTracker;
        this.comparisons = comparisons;
        staleDiskDetector = new StaleDiskDetector(promotion, log.submitted());
    }

    /** Records that the primary's own data is corrupt. */
    void markCorrupt() {
        corrupt = true;
    }

    boolean isCorrupt() {
        return corrupt;
    }

    /**
     * Returns the unresolved divergence, or null. A corrupt primary reports none, because it is
     * known to be the incorrect member.
     */
    @Nullable Divergence divergence() {
        if (corrupt) return null;
        return staleDiskDetector.fork() != null
                ? staleDiskDetector.fork()
                : comparisons.divergence();
    }

    /**
     * Returns the member that has applied entries that the primary lacks, or null if there is none.
     */
    @Nullable MemberImage memberAhead() {
        return staleDiskDetector.memberAhead();
    }

    /**
     * Returns the member that is ahead of the primary once that member can be promoted, and null
     * until then.
     */
    @Nullable MemberImage successor() {
        return yielded ? staleDiskDetector.memberAhead() : null;
    }

    void onReport(FollowerProgress stream, Report report, Lsn committed, long now, Effects out) {
        Lsn keep = EpochHistory.lastSharedLsn(report.history(), log.history());
        switch (staleDiskDetector.check(stream.member(), keep, report.applied(), committed, out)) {
            case COMPLETE -> {}
            case PRIMARY_BEHIND -> {
                stream.recordResponse(now);
                maybeYield(now, out);
                return;
            }
            case FORKED -> {
                // A rebuild would destroy writes acknowledged before this epoch, so an operator
                // must decide.
                stream.recordResponse(now);
                return;
            }
        }
        boolean unusable =
                keep.compareTo(report.applied()) < 0 || keep.next().compareTo(log.first()) < 0;
        // An in-sync member had every committed entry on disk. If it lacks one now, it was restored
        // from an old disk.
        boolean lacksCommitted = keep.compareTo(committed) < 0;
        if (unusable || inSyncTracker.contains(stream.member()) && lacksCommitted) {
            rebuild(stream, now, out);
        } else {
            stream.accept(keep, now);
            out.send(stream.member(), new Accept(fence, stream.streamNumber(), keep, inherited));
        }
    }

    /**
     * Prepares the promotion of a member that has applied entries that this primary lacks. That
     * member may have been marked stale while it was down. It must rejoin the in-sync set before
     * the primary's data is marked for rebuild, or no member could be promoted.
     */
    void maybeYield(long now, Effects out) {
        MemberImage memberAhead = staleDiskDetector.memberAhead();
        if (memberAhead == null) return;
        if (followers.streamOf(memberAhead) == null) {
            staleDiskDetector.forget(memberAhead);
        } else if (!inSyncTracker.contains(memberAhead)
                || inSyncTracker.inSyncSet().proposed() != null) {
            inSyncTracker.proposeAdd(memberAhead, now, out);
        } else {
            // A member that follows this primary lacks the same entries, and must not be promoted
            // instead of the member that is ahead.
            MemberImage memberBehind =
                    inSyncTracker.inSyncSet().members().stream()
                            .filter(member ->
                                    followsThisPrimary(member) && !member.equals(memberAhead))
                            .findFirst()
                            .orElse(null);
            if (memberBehind == null) {
                yielded = true;
            } else {
                inSyncTracker.proposeRemoveForRebuild(memberBehind, now, out);
            }
        }
    }

    private boolean followsThisPrimary(MemberImage member) {
        FollowerProgress stream = followers.streamOf(member);
        return stream != null && stream.accepted();
    }

    /** Handles a member's report that its data is corrupt or marked for rebuild. */
    void onCorruptionReported(FollowerProgress stream, long now, Effects out) {
        // A delayed report from before the rebuild began.
        if (stream.phase() == FollowerProgress.Phase.FETCHING_CHECKPOINT) return;
        boolean inSync = inSyncTracker.contains(stream.member());
        boolean insteadOfReport =
                stream.phase() == FollowerProgress.Phase.AWAITING_REPORT && !stream.accepted();
        if (inSync || !insteadOfReport) {
            if (stream.isRunning()) out.add(new Effect.StopShipping(stream.member()));
            stream.markCorrupt(now); // the member repeats its report after the next Hello
        }
        comparisons.forget(stream.member());
        staleDiskDetector.forget(stream.member());
        if (inSync || insteadOfReport) rebuild(stream, now, out);
    }

    /**
     * Starts the rebuild of a member whose data is unusable. An in-sync member is removed from the
     * in-sync set first.
     */
    private void rebuild(FollowerProgress stream, long now, Effects out) {
        comparisons.forget(stream.member());
        if (inSyncTracker.contains(stream.member())) {
            // The data is about to be replaced, or lacks acknowledged entries, so the member must
            // leave the in-sync set first.
            stream.recordResponse(now);
            inSyncTracker.proposeRemoveForRebuild(stream.member(), now, out);
        } else if (corrupt) {
            stream.recordResponse(now); // the member waits for a primary with intact data
        } else {
            stream.startCheckpoint(now);
            out.send(stream.member(), new CheckpointRequired(fence, stream.streamNumber()));
        }
    }
}
