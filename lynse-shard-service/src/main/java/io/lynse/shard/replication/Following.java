package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.Compare;
import io.lynse.shard.replication.ReplicationMessage.Frame;
import io.lynse.shard.replication.ReplicationMessage.Gap;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Report;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The replica's end of one replication stream from the primary of the current epoch. The follower acknowledges and applies only entries that are reconciled with that primary and durable on its own disk (rules 7 and 8).
 * <p>Owned by one {@link MemberCore}.
 */
final class Following {

    private enum Phase {
        REPORTED,
        RUNNING,
        /** The local data is corrupt or marked for rebuild. The follower accepts only a snapshot. */
        GONE,
        TAKING_FILES
    }

    private static final long NO_ROUND = 0; // confirms no read, because read rounds start at 1

    private final ReplicationSettings settings;
    private final MemberImage primary;
    private final Fence fence;
    private final long stream;
    private final MemberLog log;
    private final OwnSums sums;
    private final FollowerReads reads;

    private Phase phase = Phase.REPORTED;
    private Lsn announced = Lsn.NONE; // the committed LSN that the primary last announced
    private Lsn inherited = Lsn.NONE; // the end of the primary's log when its epoch began
    private boolean heldBack;
    private int frames; // frames of the next entry that have been received
    private @Nullable Lsn missing; // the entry last requested with a Gap, and the frames of it received by then
    private int missingFrames;
    private long askedAt;
    private boolean refused; // a connection to the primary was refused after its last message
    private @Nullable Compare compared; // the latest comparison request
    private long toldAt; // when the follower last reported that the snapshot transfer is in progress

    /**
     * Responds to a {@link Hello} whose epoch has already been persisted.
     *
     * @param whole whether the local data is intact; if not, the follower reports corruption instead of its log
     */
    Following(ReplicationSettings settings, MemberImage primary, Hello hello, MemberLog log, OwnSums sums, FollowerReads reads, boolean whole, Effects out) {
        this.settings = settings;
        this.primary = primary;
        this.fence = hello.fence();
        this.stream = hello.stream();
        this.log = log;
        this.sums = sums;
        this.reads = reads;
        if (whole) report(out);
        else gone(out);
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
     * Returns whether the primary has accepted this log, and the log holds every entry of earlier epochs. The primary
     * accepts an in-sync member only if it has every entry committed in this epoch.
     */
    boolean hasCaughtUp() {
        return phase == Phase.RUNNING && log.durable().compareTo(inherited) >= 0;
    }

    boolean takesFiles() {
        return phase == Phase.TAKING_FILES;
    }

    Lsn announced() {
        return announced;
    }

    void received(ReplicationMessage message, long now, Effects out) {
        refused = false;
        switch (message) {
            case Accept(_, long number, Lsn keep, Lsn end) when number == stream && phase == Phase.REPORTED -> {
                inherited = end;
                accepted(keep, out);
            }
            case ReplicationMessage.TakeFiles(_, long number) when number == stream && (phase == Phase.REPORTED || phase == Phase.GONE) -> {
                phase = Phase.TAKING_FILES;
                toldAt = now;
                out.add(new Effect.FetchFiles(primary, fence.epoch(), stream));
            }
            case Frame frame when frame.stream() == stream && phase == Phase.RUNNING -> frame(frame, now, out);
            case Commit(_, long number, Lsn committed) when number == stream && phase == Phase.RUNNING -> {
                announce(committed, out);
                acknowledge(out);
            }
            // A transfer can outlast the primary's timeout for an unresponsive member, and a new stream would restart the transfer.
            case Commit(_, long number, _) when number == stream && phase == Phase.TAKING_FILES && now - toldAt >= settings.filesTimeout().toNanos() / 4 -> {
                toldAt = now;
                out.send(primary, new ReplicationMessage.Confirmed(fence, stream, NO_ROUND));
            }
            case ReplicationMessage.MayRead(_, long number, long round, Lsn committed) when number == stream && phase == Phase.RUNNING -> {
                announce(committed, out);
                reads.granted(round, committed, log.applied(), out);
            }
            case Compare compare when compare.stream() == stream && phase == Phase.RUNNING -> {
                compared = compare;
                compare(out);
            }
            case ReplicationMessage.StillPrimary(_, long number, long round) when number == stream ->
                out.send(primary, new ReplicationMessage.Confirmed(fence, stream, round));
            default -> {} // the message belongs to a stream that has ended or has not begun
        }
    }

    /** Repeats the last acknowledgement to an unresponsive primary. If the connection is refused, the primary is known to be down. */
    void knock(Effects out) {
        if (phase == Phase.RUNNING) acknowledge(out);
    }

    void connectionRefused(MemberImage to) {
        refused |= to.equals(primary);
    }

    boolean refused() {
        return refused;
    }

    void forced(Effects out) {
        if (phase != Phase.RUNNING) return;
        apply(out);
        acknowledge(out);
    }

    void applied(Effects out) {
        reads.applied(log.applied(), out);
        if (phase == Phase.RUNNING && heldBack) acknowledge(out);
    }

    /**
     * Installs the fetched snapshot if this stream is still waiting for it, and reports the new log state. Replication resumes from the last LSN that both logs share.
     *
     * @return whether the local data was replaced
     */
    boolean filesFetched(Event.FilesFetched files, Effects out) {
        if (phase != Phase.TAKING_FILES || files.stream() != stream || !files.epoch().equals(fence.epoch())) return false;
        out.add(new Effect.InstallFiles(fence.epoch(), stream));
        log.replacedBy(files.found());
        sums.clear();
        phase = Phase.REPORTED;
        announced = Lsn.NONE;
        frames = 0;
        report(out);
        return true;
    }

    /** Reports to the primary that the local data is corrupt or marked for rebuild, before any other message on this stream. */
    void gone(Effects out) {
        if (phase == Phase.TAKING_FILES) return; // the data is already being replaced
        phase = Phase.GONE;
        out.send(primary, new ReplicationMessage.Damaged(fence, stream));
    }

    /** Returns whether the message was sent on this stream and refers to a checksum of the current local data. */
    boolean concerns(ReplicationMessage.Outvoted outvoted) {
        return outvoted.epoch().equals(fence.epoch()) && outvoted.stream() == stream && phase == Phase.RUNNING && sums.at(outvoted.lsn()) != null;
    }

    /** Responds to the pending comparison if it is for this LSN. Called when the local checksum is computed or verified. */
    void knows(Lsn lsn, Effects out) {
        if (compared != null && compared.lsn().equals(lsn) && phase == Phase.RUNNING) compare(out);
    }

    private void compare(Effects out) {
        Compare theirs = Objects.requireNonNull(compared);
        Lsn lsn = theirs.lsn();
        Checksum own = sums.at(lsn);
        if (own == null) return; // the entry is not applied yet, or its checksum was evicted
        if (!own.equals(theirs.sum()) && !sums.isSound(lsn)) sums.verify(lsn, out);
        out.send(primary, new ReplicationMessage.Compared(fence, stream, lsn, own, sums.isSound(lsn)));
    }

    void askToRead(long round, Effects out) {
        if (phase == Phase.RUNNING) out.send(primary, new ReplicationMessage.AskToRead(fence, stream, round));
    }

    private void report(Effects out) {
        out.send(primary, new Report(fence, stream, log.history(), log.ordered()));
    }

    /** Truncates the log once for this stream (rule 5). The truncation is durable before the first acknowledgement. */
    private void accepted(Lsn keep, Effects out) {
        if (keep.compareTo(log.ordered()) < 0 || keep.compareTo(log.last()) > 0) return; // the Accept does not match the log that was reported
        out.add(new Effect.Truncate(keep.next()));
        log.cutTo(keep);
        frames = 0;
        phase = Phase.RUNNING;
        if (log.durable().compareTo(log.last()) < 0) out.add(new Effect.Force(log.last()));
        acknowledge(out);
    }

    private void frame(Frame frame, long now, Effects out) {
        Lsn next = log.last().next();
        if (frame.lsn().compareTo(next) > 0 || frame.lsn().equals(next) && frame.index() > frames) {
            gap(next, now, out);
            return;
        }
        if (frame.lsn().compareTo(next) < 0 || frame.index() < frames) return; // duplicate
        out.add(new Effect.AppendFrame(frame));
        if (!frame.last()) {
            frames++;
            acknowledge(out); // report progress within the entry
        } else {
            frames = 0;
            log.append(frame.entryEpoch(), frame.lsn(), frame.writeId());
            out.add(new Effect.Force(frame.lsn()));
        }
        announce(frame.committed(), out);
    }

    /** Requests the missing entry, at most once per retry interval. Every frame after the gap would otherwise repeat the request. */
    private void gap(Lsn next, long now, Effects out) {
        if (next.equals(missing) && frames == missingFrames && now - askedAt < settings.retry().toNanos()) return;
        missing = next;
        missingFrames = frames;
        askedAt = now;
        out.send(primary, new Gap(fence, stream, next));
    }

    private void announce(Lsn committed, Effects out) {
        announced = EpochHistory.later(announced, committed);
        apply(out);
    }

    private void apply(Effects out) {
        Lsn may = EpochHistory.earlier(announced, log.durable());
        if (log.order(may)) out.add(new Effect.Apply(may));
    }

    private void acknowledge(Effects out) {
        // A follower that applies slowly also delays its acknowledgements. This limits the backlog that it must apply if it is promoted.
        Lsn most = new Lsn(log.applied().value() + settings.applyLagMax());
        heldBack = announced.compareTo(most) > 0 && log.durable().compareTo(most) > 0;
        out.send(primary, new Ack(fence, stream, heldBack ? most : log.durable(), log.last().next(), frames));
    }
}
