package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Lsn;

import org.jspecify.annotations.Nullable;

/**
 * The primary's record of one follower's stream and progress in the current epoch. Owned by {@link
 * Primary}.
 */
final class FollowerProgress {

    enum Phase {
        /** The primary has sent Hello and waits for the member's report. */
        AWAITING_REPORT,
        /** The logs are reconciled, so the member's durable LSN counts towards commits (rule 7). */
        RUNNING,
        /** The member is fetching a checkpoint. It reports again after installing it. */
        FETCHING_CHECKPOINT,
        /**
         * The member's data is corrupt. Its messages on this stream are ignored, and a new stream
         * will start.
         */
        CORRUPT
    }

    private final MemberImage member;
    private long streamNumber;
    private Phase phase = Phase.AWAITING_REPORT;
    private boolean accepted; // the Accept with this stream's only truncation was sent
    private Lsn keep = Lsn.NONE;
    private Lsn durable = Lsn.NONE;
    private Lsn next = Lsn.NONE;
    private int frames;
    // The last response on this stream, or the start of the stream.
    private long streamActiveAtNanos;
    private long lastResponseAtNanos; // the last message from the member, on any stream
    private boolean refused; // a connection was refused after the member's last message
    // The last progress, or the time from which progress was expected.
    private long lastProgressAtNanos;
    private @Nullable Lsn shippedFrom; // the LSN from which the log was last sent on this stream
    private long shippedAtNanos;
    private boolean idle; // the member's last acknowledgement accepted the idle interval
    private long graceEndNanos; // the member's silence before this time was expected

    FollowerProgress(MemberImage member, long streamNumber, long now) {
        this.member = member;
        restart(streamNumber, now);
        lastProgressAtNanos = now;
        lastResponseAtNanos = now;
        graceEndNanos = now;
    }

    /**
     * Starts a new stream, which invalidates the previous one. Earlier acknowledgements stay valid,
     * because those entries are reconciled and on the member's disk.
     */
    void restart(long streamNumber, long now) {
        this.streamNumber = streamNumber;
        phase = Phase.AWAITING_REPORT;
        accepted = false;
        frames = 0;
        next = Lsn.NONE;
        shippedFrom = null;
        endIdle(now);
        streamActiveAtNanos = now;
    }

    MemberImage member() {
        return member;
    }

    long streamNumber() {
        return streamNumber;
    }

    Phase phase() {
        return phase;
    }

    boolean isRunning() {
        return phase == Phase.RUNNING;
    }

    Lsn durable() {
        return durable;
    }

    Lsn keep() {
        return keep;
    }

    /** Returns the LSN that the member expects next. */
    Lsn next() {
        return next;
    }

    boolean accepted() {
        return accepted;
    }

    long streamActiveAtNanos() {
        return streamActiveAtNanos;
    }

    /** Returns the time since the member's last message, without the idle grace period. */
    long silenceNanos(long now) {
        return Math.min(now - lastResponseAtNanos, now - graceEndNanos);
    }

    boolean isIdle() {
        return idle;
    }

    void beginIdle(long graceEndNanos) {
        idle = true;
        this.graceEndNanos = graceEndNanos;
    }

    void endIdle(long now) {
        idle = false;
        if (graceEndNanos - now > 0) graceEndNanos = now;
    }

    long lastProgressAtNanos() {
        return lastProgressAtNanos;
    }

    /**
     * Accepts the member's report, also after a checkpoint. Later acknowledgements refer to the
     * reported log.
     */
    void accept(Lsn keep, long now) {
        phase = Phase.AWAITING_REPORT;
        accepted = true;
        this.keep = keep;
        // The durable LSN never exceeds what the member has reported.
        durable = EpochHistory.min(durable, keep);
        recordResponse(now);
    }

    void startCheckpoint(long now) {
        phase = Phase.FETCHING_CHECKPOINT;
        durable = Lsn.NONE;
        recordResponse(now);
    }

    /**
     * Records a refused connection. A checkpoint transfer cannot still be running, so the stream is
     * restarted like an unresponsive one.
     */
    void refused(long now) {
        refused = true;
        endIdle(now);
        if (phase != Phase.FETCHING_CHECKPOINT) return;
        phase = Phase.AWAITING_REPORT;
        streamActiveAtNanos = now;
    }

    void markCorrupt(long now) {
        phase = Phase.CORRUPT;
        durable = Lsn.NONE;
        recordResponse(now);
    }

    void markRunning() {
        phase = Phase.RUNNING;
    }

    /** Starts the progress timeout for a member that had no outstanding entries until now. */
    void expectProgress(long now) {
        lastProgressAtNanos = now;
    }

    /**
     * Records an attempt to send the log from the given LSN.
     *
     * @return false if the log was already sent from that LSN within {@code retryNanos}, and should
     *     not be sent again
     */
    boolean tryShip(Lsn from, long now, long retryNanos) {
        if (from.equals(shippedFrom) && now - shippedAtNanos < retryNanos) return false;
        shippedFrom = from;
        shippedAtNanos = now;
        return true;
    }

    void recordResponse(long now) {
        streamActiveAtNanos = now;
        lastResponseAtNanos = now;
        refused = false;
    }

    boolean isRefused() {
        return refused;
    }

    /** Records an acknowledgement, and returns whether the member's durable LSN advanced. */
    boolean onAck(Lsn upTo, Lsn expectedNext, int received, long now) {
        recordResponse(now);
        boolean advanced = upTo.compareTo(durable) > 0;
        if (advanced
                || expectedNext.compareTo(next) > 0
                || expectedNext.equals(next) && received > frames) {
            lastProgressAtNanos = now;
        }
        if (advanced) durable = upTo;
        if (expectedNext.compareTo(next) >= 0) {
            frames = expectedNext.equals(next) ? Math.max(frames, received) : received;
            next = expectedNext;
        }
        return advanced;
    }
}
