package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.shard.replication.ReplicationMessage.TakeFiles;
import org.jspecify.annotations.Nullable;

/**
 * Decides, on the primary, how each replica is reconciled. A replica either truncates its log to match the primary's, or is rebuilt from a snapshot. If a replica has applied entries that the primary lacks, the primary yields to that replica instead.
 * <p>Owned by one {@link Primary}.
 */
final class Copies {

    private final Fence fence;
    private final MemberLog log;
    private final Lsn inherited;
    private final OutStreams streams;
    private final Proposals proposals;
    private final Comparisons comparisons;
    private final Inheritance inheritance;
    private boolean damaged; // the primary's own data is corrupt: it serves until it is replaced, but sends no snapshots
    private boolean madeWay; // the primary is ready to step down for a member that is ahead of it

    Copies(Fence fence, MemberLog log, OutStreams streams, Proposals proposals, Comparisons comparisons, ShardGroupImage promotion) {
        this.fence = fence;
        this.log = log;
        inherited = log.last();
        this.streams = streams;
        this.proposals = proposals;
        this.comparisons = comparisons;
        inheritance = new Inheritance(promotion, log.ordered());
    }

    /** Records that the primary's own data is corrupt. */
    void damaged() {
        damaged = true;
    }

    boolean isDamaged() {
        return damaged;
    }

    /** Returns the unresolved divergence, or null. A corrupt primary reports none, because it is known to be the incorrect member. */
    @Nullable Divergence divergence() {
        if (damaged) return null;
        return inheritance.fork() != null ? inheritance.fork() : comparisons.divergence();
    }

    /** Returns the member that has applied entries that the primary lacks, or null if there is none. */
    @Nullable MemberImage better() {
        return inheritance.better();
    }

    /** Returns the member that is ahead of the primary once that member can be promoted, and null until then. */
    @Nullable MemberImage successor() {
        return madeWay ? inheritance.better() : null;
    }

    void reported(OutStream stream, Report report, Lsn committed, long now, Effects out) {
        Lsn keep = EpochHistory.shared(report.history(), log.history());
        switch (inheritance.look(stream.member(), keep, report.applied(), committed, out)) {
            case COMPLETE -> {}
            case LACKING -> {
                stream.heard(now);
                makeWay(now, out);
                return;
            }
            case FORKED -> {
                stream.heard(now); // a rebuild would destroy writes acknowledged before this epoch, so an operator must decide
                return;
            }
        }
        boolean unusable = keep.compareTo(report.applied()) < 0 || keep.next().compareTo(log.first()) < 0;
        // An in-sync member had every committed entry on disk. If it lacks one now, it was restored from an old disk.
        boolean lost = keep.compareTo(committed) < 0;
        if (unusable || proposals.counts(stream.member()) && lost) {
            replace(stream, now, out);
        } else {
            stream.accept(keep, now);
            out.send(stream.member(), new Accept(fence, stream.number(), keep, inherited));
        }
    }

    /** Prepares the promotion of a member that has applied entries that this primary lacks. That member may have been marked stale while it was down. It must rejoin the in-sync set before the primary's data is marked for rebuild, or no member could be promoted. */
    void makeWay(long now, Effects out) {
        MemberImage better = inheritance.better();
        if (better == null) return;
        if (streams.to(better) == null) {
            inheritance.forget(better);
        } else if (!proposals.counts(better) || proposals.set().asked() != null) {
            proposals.countIn(better, now, out);
        } else {
            // A member that follows this primary lacks the same entries, and must not be promoted instead of the member that is ahead.
            MemberImage worse = proposals.set().counted().stream().filter(member -> followsThis(member) && !member.equals(better)).findFirst().orElse(null);
            if (worse == null) madeWay = true;
            else proposals.giveUpCopy(worse, now, out);
        }
    }

    private boolean followsThis(MemberImage member) {
        OutStream stream = streams.to(member);
        return stream != null && stream.accepted();
    }

    /** Handles a member's report that its data is corrupt or marked for rebuild. */
    void gone(OutStream stream, long now, Effects out) {
        if (stream.phase() == OutStream.Phase.TAKING_FILES) return; // a delayed report from before the rebuild began
        boolean counted = proposals.counts(stream.member());
        boolean insteadOfReport = stream.phase() == OutStream.Phase.GREETED && !stream.accepted();
        if (counted || !insteadOfReport) {
            if (stream.running()) out.add(new Effect.StopShipping(stream.member()));
            stream.gone(now); // the member repeats its report after the next Hello
        }
        comparisons.forget(stream.member());
        inheritance.forget(stream.member());
        if (counted || insteadOfReport) replace(stream, now, out);
    }

    /** Starts the rebuild of a member whose data is unusable. An in-sync member is removed from the in-sync set first. */
    private void replace(OutStream stream, long now, Effects out) {
        comparisons.forget(stream.member());
        if (proposals.counts(stream.member())) {
            // The data is about to be replaced, or lacks acknowledged entries, so the member must leave the in-sync set first.
            stream.heard(now);
            proposals.giveUpCopy(stream.member(), now, out);
        } else if (damaged) {
            stream.heard(now); // the member waits for a primary with intact data
        } else {
            stream.takesFiles(now);
            out.send(stream.member(), new TakeFiles(fence, stream.number()));
        }
    }
}
