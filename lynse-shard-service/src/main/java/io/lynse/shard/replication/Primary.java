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
 * A member's role as the primary of one epoch. The primary inherits its whole log, including entries that it does not know to be committed. Those entries are committed once the whole in-sync set has them.
 * <p>Owned by one {@link MemberCore}.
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
     * Starts the epoch.
     *
     * @param promotion the group as described by the view that promoted this member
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

    /** Returns whether the group has synchronous replicas but none is in sync, so that none could replace this primary yet. */
    boolean isAlone() {
        return mirrors && set().counted().size() == 1 && !streams.all().isEmpty();
    }

    /** Returns the members whose rows differ without a majority to decide, or null if there are none. */
    @Nullable Divergence divergence() {
        return copies.divergence();
    }

    /** Returns the last LSN at which all members had the same rows, or {@link Lsn#NONE} if they have not agreed in this epoch. */
    Lsn agreed() {
        return comparisons.agreed();
    }

    /** Returns whether a majority of the voters has a different checksum than this primary. */
    boolean isOutvoted() {
        return outvoted;
    }

    /** Returns the member that has applied entries that this primary lacks and is ready to be promoted, or null if there is none. */
    @Nullable MemberImage successor() {
        return copies.successor();
    }

    /** Records that the primary's own data is corrupt. */
    void damaged() {
        copies.damaged();
    }

    /** Starts a comparison with the replicas after the local checksum at this LSN has been computed. */
    void summed(Lsn lsn, long now, Effects out) {
        if (!copies.isDamaged()) comparisons.begin(lsn, streams.all(), now, out);
    }

    void verified(Effects out) {
        outvoted |= comparisons.verified(streams.all(), out);
    }

    /** Returns whether default reads can be served immediately, because all acknowledged writes, including those of earlier epochs, are applied. */
    boolean servesReads() {
        return log.applied().compareTo(inherited) >= 0;
    }

    /** Returns whether all entries are committed and new writes are rejected, so that a switchover leaves no write waiting. */
    boolean handedOver() {
        return handingOver && committed.equals(log.last());
    }

    /** Starts or cancels a switchover. Writes are rejected for a limited time, so that a promotion that never arrives cannot block the group. */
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
        // A retry that is found in the log gets its reply only after its entry is committed and applied (rule 9).
        writes.add(entry, write.request(), write.deadlineNanos());
    }

    void read(Event.Read read, long now, Effects out) {
        if (read.consistency() == Event.Consistency.STRONG) reads.addStrong(read, set(), streams.all(), self, now, out);
        else reads.add(read); // every acknowledged write is applied on the primary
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
            // The sender may be a wiped node whose new id the metadata has already bound.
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
                // A member outside the in-sync set may lack acknowledged writes. Until the inherited log is committed, the committed LSN may not cover them either.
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
            default -> {} // late, duplicate, or from another stream
        }
    }

    /** Handles a refused connection. The member's process is down, so the primary does not wait for the replication timeout. */
    void connectionRefused(MemberImage member, long now, Effects out) {
        OutStream stream = streams.to(member);
        if (stream == null) return;
        stream.refused(now);
        if (member.equals(copies.better())) return;
        if (stream.durable().equals(log.last())) return;
        if (proposals.counts(member)) proposals.leaveOut(member, now, out);
    }

    /** Handles the current state of the group, returned by a proposal or a metadata read. The group is in this primary's epoch. */
    void learn(ShardGroupImage read, long now, Effects out) {
        if (!proposals.learn(read)) return;
        streams.follow(read, now, out);
        copies.makeWay(now, out); // must run first, so that nothing is committed without the member that is ahead
        reads.settle(set(), self, log.applied(), out);
        advance(out);
        countIn(now, out);
    }

    /** Handles a view of this epoch, which carries the group version and the current minimum of in-sync members. A lower minimum may let pending writes commit. */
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

    /** Stops acting as the primary. The next primary may or may not commit the pending entries. */
    void stepDown(String reason, Effects out) {
        writes.giveUp(reason, out);
        reads.giveUp(reason, out);
        streams.stop(out);
    }

    private Lsn append(@Nullable WriteId id, long now) {
        for (OutStream stream : streams.all()) {
            // The progress timeout starts now for each member that had the whole log.
            if (stream.durable().equals(log.last())) stream.due(now);
        }
        Lsn entry = log.last().next();
        log.append(fence.epoch(), entry, id);
        return entry;
    }

    /** Appends a checksum entry when one is due, and repeats unanswered comparison requests. The entry is replicated like any other, but no client waits for it. */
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
        if (handingOver || copies.better() != null) return new LynseError.NotPrimary(fence.group(), "the primary is handing over to another member");
        if (!proposals.isLargeEnough()) {
            return new LynseError.Unavailable(
                    "shard group " + fence.group() + " has " + set().counted().size() + " active members, min_active_members is " + proposals.minActiveMembers(),
                    RETRY_AFTER);
        }
        MemberImage awaited = proposals.mayShrink() ? null : away(now);
        if (awaited != null) {
            return new LynseError.Unavailable(
                    "shard group " + fence.group() + " is waiting for " + awaited + " and cannot continue without it: min_active_members is " + proposals.minActiveMembers(),
                    RETRY_AFTER);
        }
        if (log.last().value() - committed.value() >= settings.waitingWritesMax()) {
            return new LynseError.Overloaded("too many writes are waiting for the replicas of shard group " + fence.group(), RETRY_AFTER);
        }
        return null;
    }

    private void acknowledged(OutStream stream, Ack ack, long now, Effects out) {
        boolean begins = !stream.running();
        if (begins && stream.phase() == OutStream.Phase.TAKING_FILES) return; // a delayed Ack for data that is being replaced
        stream.runs();
        boolean more = stream.acknowledged(ack.durable(), ack.next(), ack.frames(), now);
        if (begins) streams.ship(stream, stream.keep().next(), now, out);
        if (more) advance(out);
        countIn(now, out);
    }

    /** Commits and applies the entries that the whole in-sync set has on disk. */
    private void advance(Effects out) {
        Lsn everywhere = streams.everywhere(set().counted(), log.durable());
        // Entries of this epoch are not committed below the minimum of in-sync members. The inherited log is exempt, because reads wait for it.
        if (!proposals.isLargeEnough()) everywhere = EpochHistory.earlier(everywhere, inherited);
        everywhere = joining.bound(everywhere);
        if (everywhere.compareTo(committed) <= 0) return;
        committed = everywhere;
        proposals.committed(committed);
        if (log.order(committed)) out.add(new Effect.Apply(committed));
        streams.tell(committed, out);
    }

    /** Adds a replica to the in-sync set once it has every committed entry and the inherited log (rule 3). The check, the addition and the proposal happen in one step. */
    private void countIn(long now, Effects out) {
        if (!mirrors || set().asked() != null || copies.better() != null) return;
        Lsn level = EpochHistory.later(committed, inherited);
        for (OutStream stream : streams.all()) {
            if (!stream.running() || set().counts(stream.member())) continue;
            // In an idle group, an unreachable replica lacks no entries, but adding it would delay the next read or write.
            if (stream.isRefused() || owes(stream, now) || now - stream.heardAt() >= settings.replicationTimeout().toNanos()) continue;
            if (stream.durable().compareTo(level) < 0) {
                joining.consider(stream, now);
                continue;
            }
            joining.counted(stream);
            stream.due(now);
            proposals.countIn(stream.member(), now, out);
            return; // one change at a time, because each proposal needs the version that the previous one produces
        }
    }

    /** Returns an in-sync member to remove, or null. Such a member has timed out on an entry or a read confirmation, or has stopped responding. */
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

    /** Returns an in-sync member that would block a new write, or null. Such a member is lagging, or became unreachable while the group was idle. */
    private @Nullable MemberImage away(long now) {
        for (MemberImage member : set().counted()) {
            OutStream stream = streams.to(member);
            if (stream == null) continue;
            if (stream.isRefused() || !stream.running() && now - stream.movedAt() >= settings.replicationTimeout().toNanos()) return member;
        }
        return slow(now);
    }

    /** Returns the timeout for read confirmations. It is capped at the default replication timeout, because reads have short deadlines. */
    private Duration readPatience() {
        Duration usual = ReplicationSettings.DEFAULT.replicationTimeout();
        return settings.replicationTimeout().compareTo(usual) < 0 ? settings.replicationTimeout() : usual;
    }

    /** Returns whether the member lacks entries and has made no progress within the replication timeout. */
    private boolean owes(OutStream stream, long now) {
        return !stream.durable().equals(log.last()) && now - stream.movedAt() >= settings.replicationTimeout().toNanos();
    }
}
