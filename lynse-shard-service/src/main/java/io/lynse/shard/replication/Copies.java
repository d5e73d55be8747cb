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
 * Whose copy is right, as a primary sees it, and what becomes of the others: they are cut to its log or filled from its files; or one of them turns out
 * to be better than its own, and leads. Owned by one {@link Primary}.
 */
final class Copies {

    private final Fence fence;
    private final MemberLog log;
    private final Lsn inherited;
    private final OutStreams streams;
    private final Proposals proposals;
    private final Comparisons comparisons;
    private final Inheritance inheritance;
    private boolean damaged; // this member's own: it serves what it can until another one leads, and fills nobody
    private boolean madeWay; // to a member that has more

    Copies(Fence fence, MemberLog log, OutStreams streams, Proposals proposals, Comparisons comparisons, ShardGroupImage promotion) {
        this.fence = fence;
        this.log = log;
        inherited = log.last();
        this.streams = streams;
        this.proposals = proposals;
        this.comparisons = comparisons;
        inheritance = new Inheritance(promotion, log.ordered());
    }

    /** This member's own copy is known to be wrong somewhere. */
    void damaged() {
        damaged = true;
    }

    boolean isDamaged() {
        return damaged;
    }

    /** Of a damaged primary it is known who is wrong. */
    @Nullable Divergence divergence() {
        if (damaged) return null;
        return inheritance.fork() != null ? inheritance.fork() : comparisons.divergence();
    }

    /** Who has applied what this member lacks; null: nobody. */
    @Nullable MemberImage better() {
        return inheritance.better();
    }

    /** The same, once it may lead. */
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
                stream.heard(now); // to fill it would destroy what was acknowledged before this epoch: a person decides
                return;
            }
        }
        boolean unusable = keep.compareTo(report.applied()) < 0 || keep.next().compareTo(log.first()) < 0;
        // Whoever is waited for had all that is committed on its disk: this is an older copy of it.
        boolean lost = keep.compareTo(committed) < 0;
        if (unusable || proposals.counts(stream.member()) && lost) {
            replace(stream, now, out);
        } else {
            stream.accept(keep, now);
            out.send(stream.member(), new Accept(fence, stream.number(), keep, inherited));
        }
    }

    /**
     * A member has applied what this primary lacks, and is to lead. It may have been marked stale while it was away: it must be active again before this
     * copy is given up, or nobody could follow.
     */
    void makeWay(long now, Effects out) {
        MemberImage better = inheritance.better();
        if (better == null) return;
        if (streams.to(better) == null) {
            inheritance.forget(better);
        } else if (!proposals.counts(better) || proposals.set().asked() != null) {
            proposals.countIn(better, now, out);
        } else {
            // Whoever was level with this primary lacks the same: it must not be chosen in place of the better one.
            MemberImage worse = proposals.set().counted().stream().filter(member -> followsThis(member) && !member.equals(better)).findFirst().orElse(null);
            if (worse == null) madeWay = true;
            else proposals.giveUpCopy(worse, now, out);
        }
    }

    private boolean followsThis(MemberImage member) {
        OutStream stream = streams.to(member);
        return stream != null && stream.accepted();
    }

    /** The member itself says that its copy is damaged, or given up. */
    void gone(OutStream stream, long now, Effects out) {
        if (stream.phase() == OutStream.Phase.TAKING_FILES) return; // said before that, and late
        boolean counted = proposals.counts(stream.member());
        boolean insteadOfReport = stream.phase() == OutStream.Phase.GREETED && !stream.accepted();
        if (counted || !insteadOfReport) {
            if (stream.running()) out.add(new Effect.StopShipping(stream.member()));
            stream.gone(now); // greeted anew, it will say so again
        }
        comparisons.forget(stream.member());
        inheritance.forget(stream.member());
        if (counted || insteadOfReport) replace(stream, now, out);
    }

    /** That member's copy is of no use here. */
    private void replace(OutStream stream, long now, Effects out) {
        comparisons.forget(stream.member());
        if (proposals.counts(stream.member())) {
            // Its copy is about to go, or lacks what it acknowledged: nobody may count on it any more.
            stream.heard(now);
            proposals.giveUpCopy(stream.member(), now, out);
        } else if (damaged) {
            stream.heard(now); // it waits for a primary that has something to give
        } else {
            stream.takesFiles(now);
            out.send(stream.member(), new TakeFiles(fence, stream.number()));
        }
    }
}
