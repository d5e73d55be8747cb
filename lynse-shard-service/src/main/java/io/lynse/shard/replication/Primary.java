package io.lynse.shard.replication;

import io.lynse.error.LynseError;
import io.lynse.error.ReasonCode;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.logs.AlignedTime;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Compared;
import io.lynse.shard.replication.ReplicationMessage.Confirmed;
import io.lynse.shard.replication.ReplicationMessage.Corrupt;
import io.lynse.shard.replication.ReplicationMessage.Gap;
import io.lynse.shard.replication.ReplicationMessage.LeaseHolders;
import io.lynse.shard.replication.ReplicationMessage.LeaseReturned;
import io.lynse.shard.replication.ReplicationMessage.ReadGrant;
import io.lynse.shard.replication.ReplicationMessage.ReadRequest;
import io.lynse.shard.replication.ReplicationMessage.Report;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * A member's role as the primary of one epoch. The primary inherits its whole log, including
 * entries that it does not know to be committed. Those entries are committed once the whole in-sync
 * set has them.
 *
 * <p>Owned by one {@link MemberCore}.
 */
final class Primary {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    /**
     * After this many replication timeouts without an answer, a replica is marked stale even in an
     * idle group.
     */
    private static final int IDLE_TIMEOUTS = 3;

    private final ReplicationSettings settings;
    private final boolean synchronous;
    private final MemberImage self;
    private final Fence fence;
    private final MemberLog log;
    private final Lsn inherited;
    private final FollowerTracker followers;
    private final InSyncSetTracker inSyncTracker;
    private final PendingWrites writes = new PendingWrites();
    private final PrimaryReads reads;
    private final ChecksumComparisons comparisons;
    private final JoiningReplica joining;
    private final ReplicaRepair repair;
    private final GrantedLeases leases;

    private Lsn committed;
    private long heartbeatAtNanos;
    private long appendedAtNanos; // the last append, or the start of the epoch
    private boolean handingOver;
    private long handOverUntil;
    private boolean outvoted;

    /**
     * Starts the epoch.
     *
     * @param promotion the group as described by the view that promoted this member
     * @param predecessor null if no earlier primary can have granted a read lease
     */
    Primary(
            ReplicationSettings settings,
            Durability durability,
            MemberImage self,
            ShardGroupImage promotion,
            MemberLog log,
            LocalChecksums checksums,
            @Nullable Predecessor predecessor,
            long now,
            Effects out) {
        this.settings = settings;
        synchronous = durability.synchronous();
        this.self = self;
        this.fence = new Fence(promotion.id(), promotion.epoch());
        this.log = log;
        inherited = log.last();
        committed = log.submitted();
        reads = new PrimaryReads(fence, inherited);
        inSyncTracker = new InSyncSetTracker(settings, durability, self, promotion, now);
        inSyncTracker.updateFloorLsn(committed);
        followers = new FollowerTracker(settings, self, fence);
        comparisons = new ChecksumComparisons(settings, self, fence, checksums, now);
        joining = new JoiningReplica(settings, inherited, now);
        repair = new ReplicaRepair(fence, log, followers, inSyncTracker, comparisons, promotion);
        leases = new GrantedLeases(self, fence, followers, promotion);
        if (predecessor != null) {
            leases.inherit(predecessor.announced(), predecessor.lastGrantNanos(), now, out);
        }
        heartbeatAtNanos = now;
        appendedAtNanos = now;
        followers.updateMembers(promotion, now, out);
        maybeAdvanceCommit(out);
    }

    /**
     * What a member knows about the read leases of the previous epoch.
     *
     * @param announced the last announcement that the member has received, or null
     * @param lastGrantNanos the latest time at which a lease can have been granted
     */
    record Predecessor(@Nullable LeaseHolders announced, long lastGrantNanos) {}

    void enableLeases(Effects out) {
        leases.enable(settings.readLeases(), out);
    }

    Epoch epoch() {
        return fence.epoch();
    }

    Lsn committed() {
        return committed;
    }

    InSyncSet inSyncSet() {
        return inSyncTracker.inSyncSet();
    }

    /**
     * Returns whether the group has synchronous replicas but none is in sync, so that none could
     * replace this primary yet.
     */
    boolean hasNoInSyncReplica() {
        return synchronous && inSyncSet().members().size() == 1 && !followers.all().isEmpty();
    }

    /**
     * Returns the members whose rows differ without a majority to decide, or null if there are
     * none.
     */
    @Nullable Divergence divergence() {
        return repair.divergence();
    }

    /**
     * Returns the last LSN at which all members had the same rows, or {@link Lsn#NONE} if they have
     * not agreed in this epoch.
     */
    Lsn agreed() {
        return comparisons.agreed();
    }

    /** Returns whether a majority of the voters has a different checksum than this primary. */
    boolean isOutvoted() {
        return outvoted;
    }

    /**
     * Returns the member that has applied entries that this primary lacks and is ready to be
     * promoted, or null if there is none.
     */
    @Nullable MemberImage successor() {
        return repair.successor();
    }

    /** Records that the primary's own data is corrupt. */
    void markCorrupt() {
        repair.markCorrupt();
    }

    /**
     * Starts a comparison with the replicas after the local checksum at this LSN has been computed.
     */
    void onChecksumComputed(Lsn lsn, long now, Effects out) {
        if (!repair.isCorrupt()) comparisons.begin(lsn, followers.all(), now, out);
    }

    void onVerified(Effects out) {
        outvoted |= comparisons.verified(followers.all(), out);
    }

    /**
     * Returns whether default reads can be served immediately, because all acknowledged writes,
     * including those of earlier epochs, are applied.
     */
    boolean canServeReads() {
        return log.applied().compareTo(inherited) >= 0;
    }

    /**
     * Returns whether all entries are committed and new writes are rejected, so that a switchover
     * leaves no write waiting.
     */
    boolean isHandedOver() {
        return handingOver && committed.equals(log.last());
    }

    /**
     * Starts or cancels a switchover. Writes are rejected for a limited time, so that a promotion
     * that never arrives cannot block the group.
     */
    void handOver(boolean begin, long now, Effects out) {
        // A successor that has missed the announcement would delay its first commit.
        if (begin) leases.announce(out);
        handingOver = begin;
        handOverUntil = now + settings.handOverTimeout().toNanos();
    }

    void write(Event.Write write, long now, Effects out) {
        RequestKey id = write.writeId();
        MemberLog.CachedWrite result = id == null ? null : log.resultOf(id);
        if (result != null) {
            out.reply(write.request(), new RequestResult.Written(result.lsn(), result.outcome()));
            return;
        }
        Lsn entry = id == null ? null : log.entryOf(id);
        if (entry == null) {
            LynseError writeRejection = writeRejection(now);
            if (writeRejection != null) {
                out.reply(write.request(), new RequestResult.Rejected(writeRejection));
                return;
            }
            entry = append(id, now);
            out.add(new Effect.Append(entry, fence.epoch(), id, write.payload(), write.frames()));
            out.add(new Effect.Fsync(entry));
        }
        // A retry that is found in the log gets its reply only after its entry is committed and
        // applied (rule 9).
        writes.add(entry, write.request(), write.deadlineNanos());
    }

    void read(Event.Read read, long now, Effects out) {
        if (read.consistency() == Event.Consistency.STRONG) {
            reads.addStrong(read, inSyncSet(), followers.all(), self, now, out);
        } else {
            reads.add(read); // every acknowledged write is applied on the primary
        }
        reads.serveReady(inSyncSet(), self, log.applied(), out);
    }

    void onFsynced(Effects out) {
        maybeAdvanceCommit(out);
    }

    void onApplied(Lsn lsn, Outcome outcome, Effects out) {
        writes.onApplied(lsn, outcome, out);
        reads.serveReady(inSyncSet(), self, log.applied(), out);
    }

    void onMessage(MemberImage from, ReplicationMessage message, long now, Effects out) {
        // A member that has left the group has no stream, but can still hold a lease.
        if (releaseLease(from, message, out)) maybeAdvanceCommit(out);
        FollowerProgress stream = followers.streamOf(from);
        if (stream == null) {
            // The sender may be a wiped node whose new id the metadata has already bound.
            if (message instanceof Report || message instanceof Corrupt) {
                inSyncTracker.requestRead();
            }
            return;
        }
        switch (message) {
            case Corrupt(_, long number) when number == stream.streamNumber() ->
                    repair.onCorruptionReported(stream, now, out);
            case Report report
                    when report.stream() == stream.streamNumber()
                            && !stream.accepted()
                            && stream.phase() != FollowerProgress.Phase.CORRUPT ->
                    repair.onReport(stream, report, committed, now, out);
            case Ack ack
                    when ack.stream() == stream.streamNumber()
                            && stream.accepted()
                            && stream.phase() != FollowerProgress.Phase.CORRUPT ->
                    onAck(stream, ack, now, out);
            case Gap(_, long number, Lsn next)
                    when number == stream.streamNumber() && stream.isRunning() -> {
                stream.recordResponse(now);
                followers.ship(stream, next, now, out);
            }
            case ReadRequest(_, long number, long round, boolean wantsLease)
                    when number == stream.streamNumber() -> {
                stream.recordResponse(now);
                // A member outside the in-sync set may lack acknowledged writes. Until the
                // inherited log is committed, the committed LSN may not cover them either.
                boolean mayDiffer = comparisons.mayDiffer(from);
                if (!mayDiffer
                        && inSyncTracker.contains(from)
                        && committed.compareTo(inherited) >= 0) {
                    boolean leased =
                            wantsLease
                                    && !mayLeaveSoon(stream, now)
                                    && leases.tryGrant(stream, now);
                    out.send(from, new ReadGrant(fence, number, round, committed, leased));
                }
            }
            case Confirmed(_, long number, long round) when number == stream.streamNumber() -> {
                stream.recordResponse(now);
                reads.confirmedRounds(from, round);
                reads.serveReady(inSyncSet(), self, log.applied(), out);
            }
            case Compared compared
                    when compared.stream() == stream.streamNumber()
                            && stream.isRunning()
                            && !repair.isCorrupt() -> {
                stream.recordResponse(now);
                outvoted |= comparisons.responses(from, compared, followers.all(), out);
            }
            default -> {} // late, duplicate, or from another stream
        }
    }

    /** A member reports on a stream only after it has dropped the lease of any earlier stream. */
    private boolean releaseLease(MemberImage from, ReplicationMessage message, Effects out) {
        return switch (message) {
            case LeaseReturned(_, long stream) -> leases.release(from, stream, out);
            case Report report -> leases.release(from, report.stream() - 1, out);
            case Corrupt(_, long stream) -> leases.release(from, stream - 1, out);
            default -> false;
        };
    }

    /** Returns whether a new lease could outlast the member's removal, and so delay writes. */
    private boolean mayLeaveSoon(FollowerProgress stream, long now) {
        return InSyncSet.Change.remove(stream.member()).equals(inSyncSet().proposed())
                || isStalled(stream, now + ReadLease.HONORED_FOR.toNanos());
    }

    /**
     * Handles a refused connection. The member's process is probably down, so the primary does not
     * wait for the replication timeout. It still honors the member's lease, because a firewall can
     * also refuse connections.
     */
    void onConnectionRefused(MemberImage member, long now, Effects out) {
        FollowerProgress stream = followers.streamOf(member);
        if (stream == null) return;
        stream.refused(now);
        if (member.equals(repair.memberAhead())) return;
        if (stream.durable().equals(log.last())) return;
        if (inSyncTracker.contains(member)) inSyncTracker.proposeRemove(member, now, out);
    }

    /**
     * Handles the current state of the group, returned by a proposal or a metadata read. The group
     * is in this primary's epoch.
     */
    void onGroupRead(ShardGroupImage group, long now, Effects out) {
        if (!inSyncTracker.onGroupRead(group)) return;
        followers.updateMembers(group, now, out);
        leases.onGroupChanged(group, out);
        // Must run first, so that nothing is committed without the member that is ahead.
        repair.maybeYield(now, out);
        reads.serveReady(inSyncSet(), self, log.applied(), out);
        maybeAdvanceCommit(out);
        maybeExpandInSyncSet(now, out);
    }

    /**
     * Handles a view of this epoch, which carries the group version and the current minimum of
     * in-sync members. A lower minimum may let pending writes commit.
     */
    void onView(long version, int minActiveMembers, Effects out) {
        inSyncTracker.onViewVersion(version);
        if (inSyncTracker.updateMinimum(minActiveMembers)) maybeAdvanceCommit(out);
    }

    /**
     * Returns whether no timeout can expire before the given time, provided that the whole log is
     * applied. Checksum comparisons can wait for a heartbeat.
     */
    boolean isIdleUntil(long nanos) {
        return !handingOver
                && reads.isEmpty()
                && inSyncTracker.isIdle()
                && followers.isIdleUntil(nanos, log.last());
    }

    /** Returns whether heartbeats are currently sent at the idle interval. */
    boolean usesIdleInterval(long now) {
        return offersIdleInterval(now) && followers.allAcceptIdleInterval(now);
    }

    private boolean offersIdleInterval(long now) {
        return now - appendedAtNanos >= settings.idleDelay().toNanos()
                && committed.equals(log.last())
                && isIdleUntil(now);
    }

    void tick(long now, Effects out) {
        if (handingOver && now - handOverUntil >= 0) handingOver = false;
        writes.expire(now, out);
        reads.expire(now, out);
        Duration interval = usesIdleInterval(now) ? settings.idleHeartbeat() : settings.heartbeat();
        boolean heartbeatDue = now - AlignedTime.next(heartbeatAtNanos, interval) >= 0;
        if (heartbeatDue) heartbeatAtNanos = now;
        followers.tick(
                heartbeatDue,
                offersIdleInterval(now),
                committed,
                log.first(),
                log.last(),
                now,
                out);
        if (joining.tick(committed, now)) maybeAdvanceCommit(out);
        if (leases.expire(now, out)) maybeAdvanceCommit(out);
        maybeAppendChecksum(now, out);
        reads.retryConfirmations(heartbeatDue, followers.all(), inSyncSet(), self, out);
        inSyncTracker.tick(findLaggingMember(now), now, out);
        maybeExpandInSyncSet(now, out);
    }

    /** Stops acting as the primary. The next primary may or may not commit the pending entries. */
    void stepDown(String reason, Effects out) {
        writes.abandonAll(reason, out);
        reads.rejectAll(reason, out);
        followers.stop(out);
    }

    private Lsn append(@Nullable RequestKey id, long now) {
        for (FollowerProgress stream : followers.all()) {
            // The progress timeout starts now for each member that had the whole log.
            if (stream.durable().equals(log.last())) stream.expectProgress(now);
        }
        appendedAtNanos = now;
        Lsn entry = log.last().next();
        log.append(fence.epoch(), entry, id);
        return entry;
    }

    /**
     * Appends a checksum entry when one is due, and repeats unanswered comparison requests. The
     * entry is replicated like any other, but no client waits for it.
     */
    private void maybeAppendChecksum(long now, Effects out) {
        if (repair.isCorrupt()) return;
        comparisons.tick(followers.all(), now, out);
        if (!comparisons.isDue(committed, log.last(), followers.all(), now)
                || writeRejection(now) != null) {
            return;
        }
        Lsn entry = append(null, now);
        comparisons.appended(entry, now);
        out.add(new Effect.AppendChecksum(entry, fence.epoch()));
        out.add(new Effect.Fsync(entry));
    }

    private @Nullable LynseError writeRejection(long now) {
        if (handingOver || repair.memberAhead() != null) {
            return new LynseError.NotPrimary(
                    fence.group(), "the primary is handing over to another member");
        }
        if (!inSyncTracker.meetsMinimum()) {
            return new LynseError.Unavailable(
                    "shard group "
                            + fence.group()
                            + " has "
                            + inSyncSet().members().size()
                            + " active members, min_active_members is "
                            + inSyncTracker.minActiveMembers(),
                    RETRY_AFTER,
                    ReasonCode.TOO_FEW_IN_SYNC_MEMBERS);
        }
        MemberImage unavailable = inSyncTracker.canShrink() ? null : findUnavailableMember(now);
        if (unavailable != null) {
            return new LynseError.Unavailable(
                    "shard group "
                            + fence.group()
                            + " is waiting for "
                            + unavailable
                            + " and cannot continue without it: min_active_members is "
                            + inSyncTracker.minActiveMembers(),
                    RETRY_AFTER,
                    ReasonCode.TOO_FEW_IN_SYNC_MEMBERS);
        }
        if (log.last().value() - committed.value() >= settings.pendingWritesMax()) {
            return new LynseError.Overloaded(
                    "too many writes are waiting for the replicas of shard group " + fence.group(),
                    RETRY_AFTER);
        }
        return null;
    }

    private void onAck(FollowerProgress stream, Ack ack, long now, Effects out) {
        boolean firstAck = !stream.isRunning();
        // A delayed Ack for data that is being replaced.
        if (firstAck && stream.phase() == FollowerProgress.Phase.FETCHING_CHECKPOINT) return;
        stream.markRunning();
        if (ack.idle()) {
            stream.beginIdle(now + settings.idleGraceNanos());
        } else {
            stream.endIdle(now);
        }
        boolean advanced = stream.onAck(ack.durable(), ack.next(), ack.frames(), now);
        if (firstAck) {
            followers.ship(stream, stream.keep().next(), now, out);
            leases.announceTo(stream, out);
        }
        if (advanced) maybeAdvanceCommit(out);
        maybeExpandInSyncSet(now, out);
    }

    /** Commits and applies the entries that the in-sync set and all lease holders have on disk. */
    private void maybeAdvanceCommit(Effects out) {
        Lsn commitLsn = followers.minDurable(inSyncSet().members(), log.durable());
        // Entries of this epoch are not committed below the minimum of in-sync members. The
        // inherited log is exempt, because reads wait for it.
        if (!inSyncTracker.meetsMinimum()) commitLsn = EpochHistory.min(commitLsn, inherited);
        commitLsn = leases.limitCommit(joining.limitCommit(commitLsn));
        if (commitLsn.compareTo(committed) <= 0) return;
        assert commitLsn.compareTo(log.durable()) <= 0 : "committing before the local fsync";
        assert log.history().lastEpoch().compareTo(fence.epoch()) <= 0
                : "committing entries of a later primary";
        committed = commitLsn;
        inSyncTracker.updateFloorLsn(committed);
        if (log.submitUpTo(committed)) out.add(new Effect.Apply(committed));
        followers.announceCommit(committed, out);
    }

    /**
     * Adds a replica to the in-sync set once it has every committed entry and the inherited log
     * (rule 3). The check, the addition and the proposal happen in one step.
     */
    private void maybeExpandInSyncSet(long now, Effects out) {
        if (!synchronous || inSyncSet().proposed() != null || repair.memberAhead() != null) return;
        Lsn caughtUpLsn = EpochHistory.max(committed, inherited);
        for (FollowerProgress stream : followers.all()) {
            if (!stream.isRunning() || inSyncSet().contains(stream.member())) continue;
            // In an idle group, an unreachable replica lacks no entries, but adding it would delay
            // the next read or write.
            if (stream.isRefused()
                    || isStalled(stream, now)
                    || now - stream.streamActiveAtNanos()
                            >= settings.replicationTimeout().toNanos()) {
                continue;
            }
            if (stream.durable().compareTo(caughtUpLsn) < 0) {
                joining.maybeWaitFor(stream, now);
                continue;
            }
            joining.onJoined(stream);
            stream.expectProgress(now);
            inSyncTracker.proposeAdd(stream.member(), now, out);
            // One change at a time, because each proposal needs the version that the previous one
            // produces.
            return;
        }
    }

    /**
     * Returns an in-sync member to remove, or null. Such a member has timed out on an entry or a
     * read confirmation, or has stopped responding.
     */
    private @Nullable MemberImage findLaggingMember(long now) {
        if (!synchronous) return null;
        for (MemberImage member : inSyncSet().members()) {
            FollowerProgress stream = followers.streamOf(member);
            if (stream == null || member.equals(repair.memberAhead())) continue;
            if (isStalled(stream, now)
                    || reads.hasWaitedFor(member, readConfirmationTimeout(), now)) {
                return member;
            }
            // A dead replica left in the in-sync set would keep a restarted primary waiting for it
            // as a witness.
            if (stream.silenceNanos(now)
                    >= IDLE_TIMEOUTS * settings.replicationTimeout().toNanos()) {
                return member;
            }
        }
        return null;
    }

    /**
     * Returns an in-sync member that would block a new write, or null. Such a member is lagging, or
     * became unreachable while the group was idle.
     */
    private @Nullable MemberImage findUnavailableMember(long now) {
        for (MemberImage member : inSyncSet().members()) {
            FollowerProgress stream = followers.streamOf(member);
            if (stream == null) continue;
            if (stream.isRefused()
                    || !stream.isRunning()
                            && now - stream.lastProgressAtNanos()
                                    >= settings.replicationTimeout().toNanos()) {
                return member;
            }
        }
        return findLaggingMember(now);
    }

    /**
     * Returns the timeout for read confirmations. It is capped at the default replication timeout,
     * because reads have short deadlines.
     */
    private Duration readConfirmationTimeout() {
        Duration defaultTimeout = ReplicationSettings.DEFAULT.replicationTimeout();
        return settings.replicationTimeout().compareTo(defaultTimeout) < 0
                ? settings.replicationTimeout()
                : defaultTimeout;
    }

    /**
     * Returns whether the member lacks entries and has made no progress within the replication
     * timeout.
     */
    private boolean isStalled(FollowerProgress stream, long now) {
        return !stream.durable().equals(log.last())
                && now - stream.lastProgressAtNanos() >= settings.replicationTimeout().toNanos();
    }
}
