package io.lynse.shard.replication;

import io.lynse.metadata.MemberImage;
import io.lynse.model.Lsn;
import org.jspecify.annotations.Nullable;

/** The primary's record of one follower's stream and progress in the current epoch. Owned by {@link Primary}. */
final class OutStream {

    enum Phase {
        /** The primary has sent Hello and waits for the member's report. */
        GREETED,
        /** The logs are reconciled, so the member's durable LSN counts towards commits (rule 7). */
        RUNNING,
        /** The member is fetching a snapshot. It reports again after installing it. */
        TAKING_FILES,
        /** The member's data is corrupt. Its messages on this stream are ignored, and a new stream will start. */
        GONE
    }

    private final MemberImage member;
    private long number;
    private Phase phase = Phase.GREETED;
    private boolean accepted; // the Accept with this stream's only truncation was sent
    private Lsn keep = Lsn.NONE;
    private Lsn durable = Lsn.NONE;
    private Lsn next = Lsn.NONE;
    private int frames;
    private long heardAt; // the last response on this stream, or the start of the stream
    private long answeredAt; // the last message from the member, on any stream
    private boolean refused; // a connection was refused after the member's last message
    private long movedAt; // the last progress, or the time from which progress was expected
    private @Nullable Lsn shippedFrom; // the LSN from which the log was last sent on this stream
    private long shippedAt;

    OutStream(MemberImage member, long number, long now) {
        this.member = member;
        greet(number, now);
        movedAt = now;
        answeredAt = now;
    }

    /** Starts a new stream, which invalidates the previous one. Earlier acknowledgements stay valid, because those entries are reconciled and on the member's disk. */
    void greet(long number, long now) {
        this.number = number;
        phase = Phase.GREETED;
        accepted = false;
        frames = 0;
        next = Lsn.NONE;
        shippedFrom = null;
        heardAt = now;
    }

    MemberImage member() {
        return member;
    }

    long number() {
        return number;
    }

    Phase phase() {
        return phase;
    }

    boolean running() {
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

    long heardAt() {
        return heardAt;
    }

    long answeredAt() {
        return answeredAt;
    }

    long movedAt() {
        return movedAt;
    }

    /** Accepts the member's report, also after a snapshot. Later acknowledgements refer to the reported log. */
    void accept(Lsn keep, long now) {
        phase = Phase.GREETED;
        accepted = true;
        this.keep = keep;
        // The durable LSN never exceeds what the member has reported.
        durable = EpochHistory.earlier(durable, keep);
        heard(now);
    }

    void takesFiles(long now) {
        phase = Phase.TAKING_FILES;
        durable = Lsn.NONE;
        heard(now);
    }

    /** Records a refused connection. A snapshot transfer cannot still be running, so the stream is restarted like an unresponsive one. */
    void refused(long now) {
        refused = true;
        if (phase != Phase.TAKING_FILES) return;
        phase = Phase.GREETED;
        heardAt = now;
    }

    void gone(long now) {
        phase = Phase.GONE;
        durable = Lsn.NONE;
        heard(now);
    }

    void runs() {
        phase = Phase.RUNNING;
    }

    /** Starts the progress timeout for a member that had no outstanding entries until now. */
    void due(long now) {
        movedAt = now;
    }

    /**
     * Records an attempt to send the log from the given LSN.
     *
     * @return false if the log was already sent from that LSN within {@code retryNanos}, and should not be sent again
     */
    boolean ships(Lsn from, long now, long retryNanos) {
        if (from.equals(shippedFrom) && now - shippedAt < retryNanos) return false;
        shippedFrom = from;
        shippedAt = now;
        return true;
    }

    void heard(long now) {
        heardAt = now;
        answeredAt = now;
        refused = false;
    }

    boolean isRefused() {
        return refused;
    }

    /** Records an acknowledgement, and returns whether the member's durable LSN advanced. */
    boolean acknowledged(Lsn upTo, Lsn following, int received, long now) {
        heard(now);
        boolean more = upTo.compareTo(durable) > 0;
        if (more || following.compareTo(next) > 0 || following.equals(next) && received > frames) movedAt = now;
        if (more) durable = upTo;
        if (following.compareTo(next) >= 0) {
            frames = following.equals(next) ? Math.max(frames, received) : received;
            next = following;
        }
        return more;
    }
}
