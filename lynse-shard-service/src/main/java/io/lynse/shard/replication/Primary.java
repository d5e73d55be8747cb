package io.lynse.shard.replication;

import io.lynse.error.LynseError;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.AskToRead;
import io.lynse.shard.replication.ReplicationMessage.Compared;
import io.lynse.shard.replication.ReplicationMessage.Confirmed;
import io.lynse.shard.replication.ReplicationMessage.Damaged;
import io.lynse.shard.replication.ReplicationMessage.Gap;
import io.lynse.shard.replication.ReplicationMessage.MayRead;
import io.lynse.shard.replication.ReplicationMessage.Report;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A member while it leads one epoch. Takes its whole log as that of the epoch; its in-doubt tail is committed when all whom it
 * waits for have it. Owned by one {@link MemberCore}.
 */
final class Primary {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /** After this many replication timeouts without an answer, a replica is marked stale even in an idle group. */
    private static final int IDLE_TIMEOUTS = 3;

    private final ReplicationSettings settings;
    private final boolean mirrors;
    private final MemberImage self;
    private final Fence fence;
    private final MemberLog log;
    private final Lsn inherited;
    private final OutStreams streams;
    private final Proposals proposals;
    private final WaitingWrites writes = new WaitingWrites();
    private final PrimaryReads reads;
    private final Comparisons comparisons;
    private final Joining joining;
    private final Copies copies;

    private Lsn committed;
    private long heartbeatAt;
    private boolean handingOver;
    private long handOverUntil;
    private boolean outvoted;

    /**
     * @param promotion the group as the view of the promotion shows it
     */
    Primary(
            ReplicationSettings settings, Durability durability, MemberImage self, ShardGroupImage promotion, MemberLog log, OwnSums sums, long now, Effects out) {
        this.settings = settings;
        mirrors = durability.mirrors();
        this.self = self;
        this.fence = new Fence(promotion.id(), promotion.epoch());
        this.log = log;
        inherited = log.last();
        committed = log.ordered();
        reads = new PrimaryReads(fence, inherited);
        proposals = new Proposals(settings, durability, self, promotion);
        proposals.committed(committed);
        streams = new OutStreams(settings, self, fence);
        comparisons = new Comparisons(settings, self, fence, sums, now);
        joining = new Joining(settings, inherited, now);
        copies = new Copies(fence, log, streams, proposals, comparisons, promotion);
        heartbeatAt = now;
        streams.follow(promotion, now, out);
        advance(out);
    }

    Epoch epoch() {
        return fence.epoch();
    }

    Lsn committed() {
        return committed;
    }

    ActiveSet set() {
        return proposals.set();
    }

    /** Whether none of its replicas could lead after it, and one may soon: it waits for nobody but itself. */
    boolean isAlone() {
        return mirrors && set().counted().size() == 1 && !streams.all().isEmpty();
    }

    /** Which members have other rows where nobody can tell whose are right; null: none. */
    @Nullable Divergence divergence() {
        return copies.divergence();
    }

    /** The last entry at which all members had the same rows; {@link Lsn#NONE}: none of this epoch. */
    Lsn agreed() {
        return comparisons.agreed();
    }

    /** Whether most witnesses have another state than this member. */
    boolean isOutvoted() {
        return outvoted;
    }

    /** Who has applied what this member lacks, and may lead now; null: nobody. */
    @Nullable MemberImage successor() {
        return copies.successor();
    }

    /** Its own copy is known to be wrong somewhere. */
    void damaged() {
        copies.damaged();
    }

    /** What the state with that checksum entry sums up to is known here: the others are asked. */
    void summed(Lsn lsn, long now, Effects out) {
        if (!copies.isDamaged()) comparisons.begin(lsn, streams.all(), now, out);
    }

    void verified(Effects out) {
        outvoted |= comparisons.verified(streams.all(), out);
    }

    /** Whether it serves a default read at once: everything acknowledged, by its predecessors too, is applied here. */
    boolean servesReads() {
        return log.applied().compareTo(inherited) >= 0;
    }

    /** Whether everything appended is committed and nothing more is taken: a switchover loses nobody's time now. */
    boolean handedOver() {
        return handingOver && committed.equals(log.last());
    }

    /** Refuses new writes for a while: a switchover that never comes must not keep the group from writing. */
    void handOver(boolean begin, long now) {
        handingOver = begin;
        handOverUntil = now + settings.handOverTimeout().toNanos();
    }

    void write(Event.Write write, long now, Effects out) {
        WriteId id = write.writeId();
        MemberLog.Remembered result = id == null ? null : log.resultOf(id);
        if (result != null) {
            out.reply(write.request(), new Answer.Written(result.lsn(), result.outcome()));
            return;
        }
        Lsn entry = id == null ? null : log.entryOf(id);
        if (entry == null) {
            LynseError refusal = refusal(now);
            if (refusal != null) {
                out.reply(write.request(), new Answer.Refused(refusal));
                return;
            }
            entry = append(id, now);
            out.add(new Effect.Append(entry, fence.epoch(), id, write.payload(), write.frames()));
            out.add(new Effect.Force(entry));
        }
        // A retry that is found in the log is answered when its entry is, not before (rule 9).
        writes.add(entry, write.request(), write.deadlineNanos());
    }

    void read(Event.Read read, long now, Effects out) {
        if (read.consistency() == Event.Consistency.STRONG) reads.addStrong(read, set(), streams.all(), self, now, out);
        else reads.add(read); // everything acknowledged is applied here
        reads.settle(set(), self, log.applied(), out);
    }

    void forced(Effects out) {
        advance(out);
    }

    void applied(Lsn lsn, Outcome outcome, Effects out) {
        writes.applied(lsn, outcome, out);
        reads.settle(set(), self, log.applied(), out);
    }

    void received(MemberImage from, ReplicationMessage message, long now, Effects out) {
        OutStream stream = streams.to(from);
        if (stream == null) {
            // Perhaps a wiped disk that the metadata has met already.
            if (message instanceof Report || message instanceof Damaged) proposals.wantToRead();
            return;
        }
        switch (message) {
            case Damaged(_, long number) when number == stream.number() -> copies.gone(stream, now, out);
            case Report report when report.stream() == stream.number() && !stream.accepted() && stream.phase() != OutStream.Phase.GONE ->
                copies.reported(stream, report, committed, now, out);
            case Ack ack when ack.stream() == stream.number() && stream.accepted() && stream.phase() != OutStream.Phase.GONE ->
                acknowledged(stream, ack, now, out);
            case Gap(_, long number, Lsn next) when number == stream.number() && stream.running() -> {
                stream.heard(now);
                streams.ship(stream, next, now, out);
            }
            case AskToRead(_, long number, long round) when number == stream.number() -> {
                stream.heard(now);
                // A member outside the set may lack what was acknowledged a moment ago; so may this primary, before its inherited log is committed.
                boolean doubted = comparisons.doubts(from);
                if (!doubted && proposals.counts(from) && committed.compareTo(inherited) >= 0) out.send(from, new MayRead(fence, number, round, committed));
            }
            case Confirmed(_, long number, long round) when number == stream.number() -> {
                stream.heard(now);
                reads.confirmed(from, round);
                reads.settle(set(), self, log.applied(), out);
            }
            case Compared compared when compared.stream() == stream.number() && stream.running() && !copies.isDamaged() -> {
                stream.heard(now);
                outvoted |= comparisons.said(from, compared, streams.all(), out);
            }
            default -> {} // late, doubled, or of another stream
        }
    }

    /** Nobody listens at the member's address: no reason to wait for the time-out. */
    void connectionRefused(MemberImage member, long now, Effects out) {
        OutStream stream = streams.to(member);
        if (stream == null) return;
        stream.refused(now);
        if (member.equals(copies.better())) return;
        if (stream.durable().equals(log.last())) return;
        if (proposals.counts(member)) proposals.leaveOut(member, now, out);
    }

    /** The metadata as of now: an answer to a proposal, or a read. Its epoch is this one. */
    void learn(ShardGroupImage read, long now, Effects out) {
        if (!proposals.learn(read)) return;
        streams.follow(read, now, out);
        copies.makeWay(now, out); // first: nothing is committed without the better copy
        reads.settle(set(), self, log.applied(), out);
        advance(out);
        countIn(now, out);
    }

    /** A view of this epoch shows that version of the group, and how many members a write must reach by now: one that waits may have reached them. */
    void shown(long version, int minActiveMembers, Effects out) {
        proposals.hint(version);
        if (proposals.require(minActiveMembers)) advance(out);
    }

    void tick(long now, Effects out) {
        if (handingOver && now - handOverUntil >= 0) handingOver = false;
        writes.expire(now, out);
        reads.expire(now, out);
        boolean beat = now - heartbeatAt >= settings.heartbeat().toNanos();
        if (beat) heartbeatAt = now;
        streams.keepUp(beat, committed, log.first(), log.last(), now, out);
        if (joining.tick(committed, now)) advance(out);
        sumUp(now, out);
        reads.askAgain(beat, streams.all(), set(), self, out);
        proposals.tick(slow(now), now, out);
        countIn(now, out);
    }

    /** Leads no more. What was appended may be committed by the next primary, or not. */
    void stepDown(String reason, Effects out) {
        writes.giveUp(reason, out);
        reads.giveUp(reason, out);
        streams.stop(out);
    }

    private Lsn append(@Nullable WriteId id, long now) {
        for (OutStream stream : streams.all()) {
            // Whoever had everything owes progress from now on.
            if (stream.durable().equals(log.last())) stream.due(now);
        }
        Lsn entry = log.last().next();
        log.append(fence.epoch(), entry, id);
        return entry;
    }

    /** A checksum entry now and then: an entry as any other, but no client waits for it. Whoever owes a checksum is asked again. */
    private void sumUp(long now, Effects out) {
        if (copies.isDamaged()) return;
        comparisons.tick(streams.all(), now, out);
        if (!comparisons.isDue(committed, log.last(), streams.all(), now) || refusal(now) != null) return;
        Lsn entry = append(null, now);
        comparisons.appended(entry, now);
        out.add(new Effect.AppendChecksum(entry, fence.epoch()));
        out.add(new Effect.Force(entry));
    }

    private @Nullable LynseError refusal(long now) {
        if (handingOver || copies.better() != null) return new LynseError.NotPrimary(fence.group(), "it is handing over to another member");
        if (!proposals.isLargeEnough()) {
            return new LynseError.Unavailable(
                    "shard group " + fence.group() + " has " + set().counted().size() + " active members, min_active_members is " + proposals.minActiveMembers(),
                    RETRY_AFTER);
        }
        MemberImage awaited = proposals.mayShrink() ? null : away(now);
        if (awaited != null) {
            return new LynseError.Unavailable(
                    "shard group " + fence.group() + " waits for " + awaited + ", and may not go on without it: min_active_members is " + proposals.minActiveMembers(),
                    RETRY_AFTER);
        }
        if (log.last().value() - committed.value() >= settings.waitingWritesMax()) {
            return new LynseError.Overloaded("too many writes wait for the replicas of shard group " + fence.group(), RETRY_AFTER);
        }
        return null;
    }

    private void acknowledged(OutStream stream, Ack ack, long now, Effects out) {
        boolean begins = !stream.running();
        if (begins && stream.phase() == OutStream.Phase.TAKING_FILES) return; // late: that copy is given up
        stream.runs();
        boolean more = stream.acknowledged(ack.durable(), ack.next(), ack.frames(), now);
        if (begins) streams.ship(stream, stream.keep().next(), now, out);
        if (more) advance(out);
        countIn(now, out);
    }

    /** Commits what everybody whom it waits for has on disk, and applies it. */
    private void advance(Effects out) {
        Lsn everywhere = streams.everywhere(set().counted(), log.durable());
        // Of its own entries it commits none with fewer members than a write must reach. What it inherited is committed all the same: reads wait for it.
        if (!proposals.isLargeEnough()) everywhere = EpochHistory.earlier(everywhere, inherited);
        everywhere = joining.bound(everywhere);
        if (everywhere.compareTo(committed) <= 0) return;
        committed = everywhere;
        proposals.committed(committed);
        if (log.order(committed)) out.add(new Effect.Apply(committed));
        streams.tell(committed, out);
    }

    /** Level means: has the inherited log and all that is committed (rule 3). Checking, counting in and proposing are one step. */
    private void countIn(long now, Effects out) {
        if (!mirrors || set().asked() != null || copies.better() != null) return;
        Lsn level = EpochHistory.later(committed, inherited);
        for (OutStream stream : streams.all()) {
            if (!stream.running() || set().counts(stream.member())) continue;
            // Who is away while nothing is written owes no entry, and would keep the next read or write waiting all the same.
            if (stream.isRefused() || owes(stream, now) || now - stream.heardAt() >= settings.replicationTimeout().toNanos()) continue;
            if (stream.durable().compareTo(level) < 0) {
                joining.consider(stream, now);
                continue;
            }
            joining.counted(stream);
            stream.due(now);
            proposals.countIn(stream.member(), now, out);
            return; // one at a time: the next needs the version after this one
        }
    }

    /** Whom it should stop waiting for: who owes entries, or its word for a read, and has made no progress for too long. */
    private @Nullable MemberImage slow(long now) {
        if (!mirrors) return null;
        for (MemberImage member : set().counted()) {
            OutStream stream = streams.to(member);
            if (stream == null || member.equals(copies.better())) continue;
            if (owes(stream, now) || reads.hasWaitedFor(member, readPatience(), now)) return member;
            // A dead replica left in the in-sync set would keep a restarted primary waiting for it as a witness.
            if (now - stream.answeredAt() >= IDLE_TIMEOUTS * settings.replicationTimeout().toNanos()) return member;
        }
        return null;
    }

    /** Whom a write would wait for: who is slow, or went while nothing was written and owes nothing yet. */
    private @Nullable MemberImage away(long now) {
        for (MemberImage member : set().counted()) {
            OutStream stream = streams.to(member);
            if (stream == null) continue;
            if (stream.isRefused() || !stream.running() && now - stream.movedAt() >= settings.replicationTimeout().toNanos()) return member;
        }
        return slow(now);
    }

    /** However long writes may wait for a replica: whoever reads has less time than that. */
    private Duration readPatience() {
        Duration usual = ReplicationSettings.DEFAULT.replicationTimeout();
        return settings.replicationTimeout().compareTo(usual) < 0 ? settings.replicationTimeout() : usual;
    }

    /** Whether the member lacks entries and has made no progress for too long. */
    private boolean owes(OutStream stream, long now) {
        return !stream.durable().equals(log.last()) && now - stream.movedAt() >= settings.replicationTimeout().toNanos();
    }
}
