package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.model.Lsn;
import io.lynse.shard.membership.Fence;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares the checksums of all members at the same LSN, on the primary.
 * <p>If two checksums differ, both members first verify their own files. A member that finds corruption is marked for rebuild. If all files are intact, the members applied the entries differently, and only a majority can decide which replica is wrong:
 * <ul>
 * <li>A majority is more than half of the voters, so neither member of a group of two can outvote the other. Nothing is rebuilt in that case, because the discarded data could be the correct data. The divergence is reported until an operator resolves it or it disappears.
 * <li>A replica that was rebuilt from another member only repeats that member's checksum. It has no vote until the whole group has agreed again. A new primary likewise has no voters until the whole group has agreed once.
 * </ul>
 * <p>Owned by one {@link Primary}.
 */
final class Comparisons {

    /**
     * A member's response to a comparison.
     *
     * @param stream the stream that carried the response; a member that reconnects may have different data
     * @param sound whether the member has verified its files
     */
    private record Said(long stream, Checksum sum, boolean sound) {}

    private final ReplicationSettings settings;
    private final MemberImage self;
    private final Fence fence;
    private final OwnSums own;
    private final Set<MemberImage> witnesses = new HashSet<>();
    private final Map<MemberImage, Said> said = new LinkedHashMap<>(); // responses for the current LSN
    private final Set<MemberImage> outvoted = new LinkedHashSet<>();
    private Lsn lsn = Lsn.NONE;
    private boolean settled = true;
    private @Nullable Divergence divergence;
    private Lsn agreed = Lsn.NONE;
    private Lsn appended = Lsn.NONE; // the last checksum entry of this epoch
    private long appendedAt;
    private long askedAt;

    Comparisons(ReplicationSettings settings, MemberImage self, Fence fence, OwnSums own, long now) {
        this.settings = settings;
        this.self = self;
        this.fence = fence;
        this.own = own;
        appendedAt = now;
        askedAt = now;
    }

    /**
     * Returns whether the primary should append a checksum entry. No entry is due while the previous one is uncommitted. In an idle group, an entry is due only if a member has not reported a checksum on its current stream, so that the log does not grow needlessly.
     *
     * @param last the end of the log
     */
    boolean isDue(Lsn committed, Lsn last, Collection<OutStream> streams, long now) {
        if (now - appendedAt < settings.checksumInterval().toNanos() || appended.compareTo(committed) > 0) return false;
        return streams.stream().anyMatch(stream -> stream.running() && (!last.equals(appended) || !hasAnswered(stream)));
    }

    private boolean hasAnswered(OutStream stream) {
        Said answer = said.get(stream.member());
        return answer != null && answer.stream == stream.number();
    }

    void appended(Lsn entry, long now) {
        appended = entry;
        appendedAt = now;
    }

    /** Returns the divergence that neither verification nor a majority could resolve, or null if there is none. */
    @Nullable Divergence divergence() {
        return divergence;
    }

    /** Returns the last LSN at which all members had the same rows, or {@link Lsn#NONE} if they have not agreed in this epoch. */
    Lsn agreed() {
        return agreed;
    }

    /** Returns whether the member's rows may differ from the primary's. */
    boolean doubts(MemberImage member) {
        return outvoted.contains(member) || divergence != null && divergence.with().contains(member);
    }

    /** Starts a comparison after the primary has computed its own checksum at the given LSN. */
    void begin(Lsn at, Collection<OutStream> streams, long now, Effects out) {
        askedAt = now;
        if (at.compareTo(lsn) <= 0) return;
        if (!settled) report(out); // conclude the previous comparison without the missing responses
        lsn = at;
        said.clear();
        outvoted.clear();
        settled = streams.isEmpty();
        ask(streams, out);
    }

    /** Periodically repeats the request to members whose final response is outstanding. */
    void tick(Collection<OutStream> streams, long now, Effects out) {
        if (now - askedAt < settings.retry().toNanos()) return;
        askedAt = now;
        ask(streams, out);
    }

    private void ask(Collection<OutStream> streams, Effects out) {
        if (settled) return;
        Checksum mine = Objects.requireNonNull(own.at(lsn));
        for (OutStream stream : streams) {
            if (!stream.running()) continue;
            Said answer = said.get(stream.member());
            if (outvoted.contains(stream.member())) out.send(stream.member(), new ReplicationMessage.Outvoted(fence, stream.number(), lsn));
            else if (answer == null || !answer.sum.equals(mine) && !answer.sound) {
                out.send(stream.member(), new ReplicationMessage.Compare(fence, stream.number(), lsn, mine));
            }
        }
    }

    /**
     * Records a member's checksum.
     *
     * @return whether the primary itself is outvoted
     */
    boolean said(MemberImage member, ReplicationMessage.Compared answer, Collection<OutStream> streams, Effects out) {
        if (settled || !answer.lsn().equals(lsn)) return false;
        said.put(member, new Said(answer.stream(), answer.sum(), answer.sound()));
        return judge(streams, out);
    }

    /**
     * Resumes the comparison after the primary has verified its own files.
     *
     * @return whether the primary itself is outvoted
     */
    boolean verified(Collection<OutStream> streams, Effects out) {
        return !settled && judge(streams, out);
    }

    /** Removes the vote of a member whose data is lost or is being rebuilt from the primary. */
    void forget(MemberImage member) {
        said.remove(member);
        outvoted.remove(member);
        witnesses.remove(member);
        if (divergence != null) divergence = divergence.without(member);
    }

    private boolean judge(Collection<OutStream> streams, Effects out) {
        Checksum mine = Objects.requireNonNull(own.at(lsn));
        boolean everybody = streams.stream().allMatch(stream -> said.containsKey(stream.member()));
        if (said.values().stream().allMatch(answer -> answer.sum.equals(mine))) {
            if (divergence != null && (everybody || said.keySet().containsAll(divergence.with()))) divergence = null;
            if (!everybody) return false;
            settled = true;
            agreed = lsn;
            witnesses.clear();
            witnesses.addAll(said.keySet());
            witnesses.add(self);
            return false;
        }
        if (!own.isSound(lsn)) own.verify(lsn, out);
        boolean allSound = own.isSound(lsn) && said.values().stream().allMatch(answer -> answer.sound || answer.sum.equals(mine));
        if (!allSound) return false;
        Checksum most = majority(mine);
        if (most == null) {
            if (everybody) report(out);
            return false;
        }
        said.forEach((member, answer) -> {
            if (!answer.sum.equals(most) && outvoted.add(member)) out.add(new Effect.Note("replica outvoted in the checksum comparison at LSN " + lsn, member));
        });
        if (!mine.equals(most)) settled = true;
        ask(streams, out);
        return !mine.equals(most);
    }

    /** Returns the checksum shared by at least two voters and more than half of all voters, or null if there is none. */
    private @Nullable Checksum majority(Checksum mine) {
        var votes = new HashMap<Checksum, Integer>();
        for (MemberImage witness : witnesses) {
            Said answer = said.get(witness);
            if (witness.equals(self)) votes.merge(mine, 1, Integer::sum);
            else if (answer != null) votes.merge(answer.sum, 1, Integer::sum);
        }
        return votes.entrySet().stream()
                .filter(sum -> sum.getValue() >= 2 && 2 * sum.getValue() > witnesses.size())
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
    }

    private void report(Effects out) {
        Checksum mine = Objects.requireNonNull(own.at(lsn));
        var others = new LinkedHashSet<MemberImage>();
        var where = new LinkedHashSet<String>();
        said.forEach((member, answer) -> {
            if (answer.sum.equals(mine) || !answer.sound) return;
            others.add(member);
            where.add(mine.differenceFrom(answer.sum));
        });
        settled = true;
        if (others.isEmpty() || !own.isSound(lsn)) return;
        boolean isNews = divergence == null || !divergence.with().equals(others);
        divergence = new Divergence(lsn, others, String.join("; ", where));
        if (isNews) {
            out.add(Effect.Note.urgent(
                    "rows at LSN " + lsn + " differ from those of " + others + " (" + divergence.where() + ") and there is no majority; an operator must choose the replica to rebuild", self));
        }
    }
}
