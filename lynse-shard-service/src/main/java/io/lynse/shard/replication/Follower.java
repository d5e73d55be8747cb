package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.Compare;
import io.lynse.shard.replication.ReplicationMessage.Frame;
import io.lynse.shard.replication.ReplicationMessage.Gap;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Report;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The replica's end of one replication stream from the primary of the current epoch. The follower
 * acknowledges and applies only entries that are reconciled with that primary and durable on its
 * own disk (rules 7 and 8).
 *
 * <p>Owned by one {@link MemberCore}.
 */
final class Follower {

    private enum Phase {
        REPORTED,
        RUNNING,
        /**
         * The local data is corrupt or marked for rebuild. The follower accepts only a checkpoint.
         */
        CORRUPT,
        FETCHING_CHECKPOINT
    }

    private static final long NO_ROUND = 0; // confirms no read, because read rounds start at 1

    private final ReplicationSettings settings;
    private final MemberImage primary;
    private final Fence fence;
    private final long stream;
    private final MemberLog log;
    private final LocalChecksums checksums;
    private final FollowerReads reads;
    private final FollowerLease lease;

    private Phase phase = Phase.REPORTED;
    private Lsn announcedCommit = Lsn.NONE; // the committed LSN that the primary last announced
    private Lsn inherited = Lsn.NONE; // the end of the primary's log when its epoch began
    private boolean ackThrottled;
    private int framesReceived; // frames of the next entry that have been received
    // The entry last requested with a Gap, and the frames of it received by then.
    private @Nullable Lsn missing;
    private int missingFrames;
    private long gapRequestedAtNanos;
    private boolean refused; // a connection to the primary was refused after its last message
    private @Nullable Compare lastCompare; // the latest comparison request
    // When the follower last reported that the checkpoint transfer is in progress.
    private long progressReportedAtNanos;
    private boolean idle; // the follower has accepted the idle interval
    private long graceEndNanos; // while idle, the primary's silence counts from this time

    /**
     * Responds to a {@link Hello} whose epoch has already been persisted.
     *
     * @param intact whether the local data is intact; if not, the follower reports corruption
     *     instead of its log
     */
    Follower(
            ReplicationSettings settings,
            MemberImage primary,
            Hello hello,
            MemberLog log,
            LocalChecksums checksums,
            FollowerReads reads,
            boolean intact,
            Effects out) {
        this.settings = settings;
        this.primary = primary;
        this.fence = hello.fence();
        this.stream = hello.stream();
        this.log = log;
        this.checksums = checksums;
        this.reads = reads;
        this.lease = new FollowerLease(fence);
        if (intact) {
            sendReport(out);
        } else {
            reportCorruption(out);
        }
    }

    MemberImage primary() {
        return primary;
    }

    Epoch epoch() {
        return fence.epoch();
    }

    long stream() {
        return stream;
    }

    boolean isRunning() {
        return phase == Phase.RUNNING;
    }

    /**
     * Returns whether the primary has accepted this log, and the log holds every entry of earlier
     * epochs. The primary accepts an in-sync member only if it has every entry committed in this
     * epoch.
     */
    boolean hasCaughtUp() {
        return phase == Phase.RUNNING && log.durable().compareTo(inherited) >= 0;
    }

    boolean isFetchingCheckpoint() {
        return phase == Phase.FETCHING_CHECKPOINT;
    }

    boolean isIdle() {
        return idle;
    }

    /** Returns the time since the last contact, without the grace period of an idle heartbeat. */
    long silenceNanos(long contactAtNanos, long now) {
        long elapsed = now - contactAtNanos;
        return idle ? Math.max(0, Math.min(elapsed, now - graceEndNanos)) : elapsed;
    }

    void onMessage(ReplicationMessage message, long now, Effects out) {
        boolean wasRefused = refused;
        refused = false;
        switch (message) {
            case Accept(_, long number, Lsn keep, Lsn end)
                    when number == stream && phase == Phase.REPORTED -> {
                inherited = end;
                onAccept(keep, out);
            }
            case ReplicationMessage.CheckpointRequired(_, long number)
                    when number == stream
                            && (phase == Phase.REPORTED || phase == Phase.CORRUPT) -> {
                phase = Phase.FETCHING_CHECKPOINT;
                progressReportedAtNanos = now;
                out.add(new Effect.FetchCheckpoint(primary, fence.epoch(), stream));
            }
            case Frame frame when frame.stream() == stream && phase == Phase.RUNNING ->
                    frame(frame, now, out);
            case Commit(_, long number, Lsn committed, boolean idleOffered)
                    when number == stream && phase == Phase.RUNNING -> {
                // The commit of entries that were just acknowledged needs no response. A heartbeat
                // repeats the committed LSN, so it still recovers a lost acknowledgement.
                boolean acknowledged =
                        committed.compareTo(announcedCommit) > 0
                                && committed.compareTo(log.durable()) <= 0;
                updateCommit(committed, out);
                // A heartbeat after a refused connection may be the last one of a dead primary.
                idle = idleOffered && !wasRefused;
                graceEndNanos = now + settings.idleGraceNanos();
                if (!acknowledged) acknowledge(idle, out);
            }
            // A transfer can outlast the primary's timeout for an unresponsive member, and a new
            // stream would restart the transfer.
            case Commit(_, long number, _, _)
                    when number == stream
                            && phase == Phase.FETCHING_CHECKPOINT
                            && now - progressReportedAtNanos
                                    >= settings.transferTimeout().toNanos() / 4 -> {
                progressReportedAtNanos = now;
                out.send(primary, new ReplicationMessage.Confirmed(fence, stream, NO_ROUND));
            }
            case ReplicationMessage.ReadGrant(
                            _,
                            long number,
                            long round,
                            Lsn committed,
                            boolean leased)
                    when number == stream && phase == Phase.RUNNING -> {
                updateCommit(committed, out);
                if (leased) lease.onGranted(round);
                reads.onConfirmed(round, committed, log.applied(), out);
            }
            case Compare compare when compare.stream() == stream && phase == Phase.RUNNING -> {
                lastCompare = compare;
                compare(out);
            }
            case ReplicationMessage.ConfirmEpoch(_, long number, long round)
                    when number == stream ->
                    out.send(primary, new ReplicationMessage.Confirmed(fence, stream, round));
            default -> {} // the message belongs to a stream that has ended or has not begun
        }
    }

    /**
     * Repeats the last acknowledgement to an unresponsive primary. If the connection is refused,
     * the primary is known to be down.
     */
    void probePrimary(Effects out) {
        if (phase == Phase.RUNNING) acknowledge(out);
    }

    void onConnectionRefused(MemberImage to) {
        refused |= to.equals(primary);
        if (refused) idle = false;
    }

    boolean refused() {
        return refused;
    }

    void onFsynced(Effects out) {
        if (phase != Phase.RUNNING) return;
        apply(out);
        acknowledge(out);
    }

    void onApplied(Effects out) {
        reads.applied(log.applied(), out);
        if (phase == Phase.RUNNING && ackThrottled) acknowledge(out);
    }

    /**
     * Installs the fetched checkpoint if this stream is still waiting for it, and reports the new
     * log state. Replication resumes from the last LSN that both logs share.
     *
     * @return whether the local data was replaced
     */
    boolean onCheckpointFetched(Event.CheckpointFetched checkpoint, Effects out) {
        if (phase != Phase.FETCHING_CHECKPOINT
                || checkpoint.stream() != stream
                || !checkpoint.epoch().equals(fence.epoch())) {
            return false;
        }
        out.add(new Effect.InstallCheckpoint(fence.epoch(), stream));
        log.reset(checkpoint.found());
        checksums.clear();
        phase = Phase.REPORTED;
        announcedCommit = Lsn.NONE;
        framesReceived = 0;
        sendReport(out);
        return true;
    }

    /**
     * Reports to the primary that the local data is corrupt or marked for rebuild, before any other
     * message on this stream.
     */
    void reportCorruption(Effects out) {
        if (phase == Phase.FETCHING_CHECKPOINT) return; // the data is already being replaced
        phase = Phase.CORRUPT;
        lease.drop(); // a rebuild discards entries that this follower has acknowledged
        out.send(primary, new ReplicationMessage.Corrupt(fence, stream));
    }

    /**
     * Returns whether the message was sent on this stream and refers to a checksum of the current
     * local data.
     */
    boolean appliesToCurrentData(ReplicationMessage.Outvoted outvoted) {
        return outvoted.epoch().equals(fence.epoch())
                && outvoted.stream() == stream
                && phase == Phase.RUNNING
                && checksums.at(outvoted.lsn()) != null;
    }

    /**
     * Responds to the pending comparison if it is for this LSN. Called when the local checksum is
     * computed or verified.
     */
    void onChecksumUpdated(Lsn lsn, Effects out) {
        if (lastCompare != null && lastCompare.lsn().equals(lsn) && phase == Phase.RUNNING) {
            compare(out);
        }
    }

    private void compare(Effects out) {
        Compare request = Objects.requireNonNull(lastCompare);
        Lsn lsn = request.lsn();
        Checksum localChecksum = checksums.at(lsn);
        // The entry is not applied yet, or its checksum was evicted.
        if (localChecksum == null) return;
        if (!localChecksum.equals(request.checksum()) && !checksums.isVerified(lsn)) {
            checksums.requestVerification(lsn, out);
        }
        out.send(
                primary,
                new ReplicationMessage.Compared(
                        fence, stream, lsn, localChecksum, checksums.isVerified(lsn)));
    }

    void requestReadConfirmation(long round, Effects out) {
        if (phase == Phase.RUNNING) {
            out.send(primary, new ReplicationMessage.ReadRequest(fence, stream, round));
        }
    }

    /** Requests a confirmation and a lease, with a round that has not been requested before. */
    void requestLease(long round, long now, long wallMillis, Effects out) {
        lease.onRequest(round, now, wallMillis);
        out.send(primary, new ReplicationMessage.ReadRequest(fence, stream, round, true));
    }

    /** Accepts a read if the lease is valid, and returns whether it is. Renews an old lease. */
    boolean tryLeasedRead(Event.Read read, long now, Effects out) {
        if (!lease.isValid(now, read.wallMillis())) return false;
        Lsn upTo = mayBeCommitted();
        if (log.applied().compareTo(upTo) >= 0) {
            out.reply(read.request(), new RequestResult.Readable(log.applied()));
        } else {
            reads.addLeased(read, upTo, upTo.equals(announcedCommit));
        }
        if (lease.isRenewalDue(now)) requestLease(reads.nextRound(), now, read.wallMillis(), out);
        return true;
    }

    /** Returns the last lease if a read under it would not have to wait, and null otherwise. */
    @Nullable ReadLease readyLease() {
        return log.applied().compareTo(mayBeCommitted()) >= 0 ? lease.granted() : null;
    }

    /** During a lease, the primary commits only entries that this follower has on disk. */
    private Lsn mayBeCommitted() {
        return EpochHistory.max(log.durable(), announcedCommit);
    }

    void returnLease(Effects out) {
        lease.drop();
        out.send(primary, new ReplicationMessage.LeaseReturned(fence, stream));
    }

    private void sendReport(Effects out) {
        out.send(primary, new Report(fence, stream, log.history(), log.submitted()));
    }

    /**
     * Truncates the log once for this stream (rule 5). The truncation is durable before the first
     * acknowledgement.
     */
    private void onAccept(Lsn keep, Effects out) {
        // The Accept does not match the log that was reported.
        if (keep.compareTo(log.submitted()) < 0 || keep.compareTo(log.last()) > 0) return;
        out.add(new Effect.Truncate(keep.next()));
        log.truncateTo(keep);
        framesReceived = 0;
        phase = Phase.RUNNING;
        if (log.durable().compareTo(log.last()) < 0) out.add(new Effect.Fsync(log.last()));
        acknowledge(out);
    }

    private void frame(Frame frame, long now, Effects out) {
        idle = false;
        Lsn next = log.last().next();
        if (frame.lsn().compareTo(next) > 0
                || frame.lsn().equals(next) && frame.index() > framesReceived) {
            requestMissingEntry(next, now, out);
            return;
        }
        if (frame.lsn().compareTo(next) < 0 || frame.index() < framesReceived) return; // duplicate
        out.add(new Effect.AppendFrame(frame));
        if (!frame.last()) {
            framesReceived++;
            acknowledge(out); // report progress within the entry
        } else {
            framesReceived = 0;
            log.append(frame.entryEpoch(), frame.lsn(), frame.writeId());
            out.add(new Effect.Fsync(frame.lsn()));
        }
        updateCommit(frame.committed(), out);
    }

    /**
     * Requests the missing entry, at most once per retry interval. Every frame after the gap would
     * otherwise repeat the request.
     */
    private void requestMissingEntry(Lsn next, long now, Effects out) {
        if (next.equals(missing)
                && framesReceived == missingFrames
                && now - gapRequestedAtNanos < settings.retry().toNanos()) {
            return;
        }
        missing = next;
        missingFrames = framesReceived;
        gapRequestedAtNanos = now;
        out.send(primary, new Gap(fence, stream, next));
    }

    private void updateCommit(Lsn committed, Effects out) {
        announcedCommit = EpochHistory.max(announcedCommit, committed);
        apply(out);
    }

    private void apply(Effects out) {
        Lsn applicable = EpochHistory.min(announcedCommit, log.durable());
        if (log.submitUpTo(applicable)) out.add(new Effect.Apply(applicable));
    }

    private void acknowledge(Effects out) {
        acknowledge(false, out);
    }

    private void acknowledge(boolean acceptsIdle, Effects out) {
        // A follower that applies slowly also delays its acknowledgements. This limits the backlog
        // that it must apply if it is promoted.
        Lsn ackLimit = new Lsn(log.applied().value() + settings.applyLagMax());
        ackThrottled =
                announcedCommit.compareTo(ackLimit) > 0 && log.durable().compareTo(ackLimit) > 0;
        out.send(
                primary,
                new Ack(
                        fence,
                        stream,
                        ackThrottled ? ackLimit : log.durable(),
                        log.last().next(),
                        framesReceived,
                        acceptsIdle));
    }
}
