package io.lynse.storage.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.storage.log.RetainedRange.Hold;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tracks the claims on the log and trims it according to {@link RetentionPolicy}. This state is not
 * persistent. Followers are registered again at startup, before the first checkpoint trims the log.
 * Thread-safe.
 */
public final class Retention {

    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    @GuardedBy("lock")
    private final LogState state;

    private final LogThread thread;
    private final LogTruncator truncator;
    private final ReentrantLock lock;
    // The last entry that each follower has acknowledged.
    private final Map<NodeId, Lsn> followers = new HashMap<>();
    private final Set<NodeId> laggingFollowers = new HashSet<>();
    private final Set<LogPin> pins = new HashSet<>();
    private Lsn needed = Lsn.NONE.next(); // The first entry that recovery needs.
    private Lsn usable = Lsn.NONE.next(); // Earlier entries are unreadable.
    private RetentionLimits limits = RetentionLimits.DEFAULT;
    private volatile boolean laggingMember;

    Retention(LogState state, LogThread thread, LogTruncator truncator, ReentrantLock lock) {
        this.state = state;
        this.thread = thread;
        this.truncator = truncator;
        this.lock = lock;
    }

    /**
     * Starts retaining the log for a follower. Until its first acknowledgement, the whole current
     * log is retained. Does nothing if the follower is already registered.
     */
    public void register(NodeId member) {
        lock.lock();
        try {
            followers.putIfAbsent(member, new Lsn(Math.max(state.firstLsn(), usable.value()) - 1));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Records that the follower has durably stored this log's entries up to the given LSN.
     *
     * @param upTo the acknowledged LSN. It can decrease if the follower truncated its log.
     */
    public void acknowledge(NodeId member, Lsn upTo) {
        lock.lock();
        try {
            // A late acknowledgement must not re-register a removed follower.
            followers.computeIfPresent(member, (same, before) -> upTo);
        } finally {
            lock.unlock();
        }
    }

    /** Records whether any member of the shard group is outside the in-sync set. */
    public void setLaggingMember(boolean lagging) {
        laggingMember = lagging;
    }

    public boolean hasLaggingMember() {
        return laggingMember;
    }

    /** Stops retaining the log for a follower. */
    public void unregister(NodeId member) {
        lock.lock();
        try {
            followers.remove(member);
            laggingFollowers.remove(member);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Retains the entries from {@code from} on until the pin is closed or expires.
     *
     * @param owner a human-readable name of the pin's holder
     * @param reason a human-readable purpose
     * @param onExpiry releases whatever depends on the pin and closes it. The trimming thread runs
     *     it before deleting any entry.
     * @throws LogTrimmedException if the entry has already been trimmed
     */
    public LogPin pin(Lsn from, String owner, String reason, Runnable onExpiry) {
        lock.lock();
        try {
            if (from.value() < state.firstLsn()) {
                throw new LogTrimmedException(from, new Lsn(state.firstLsn()));
            }
            var pin = new LogPin(this, from, owner, reason, onExpiry, System.nanoTime());
            pins.add(pin);
            return pin;
        } finally {
            lock.unlock();
        }
    }

    /** Sets the first entry that recovery needs, without trimming the log. */
    public void setRequiredFrom(Lsn checkpoint) {
        lock.lock();
        try {
            needed = checkpoint;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Handles a corrupt entry. If recovery needs none of the segments that contain it, only
     * followers could use it, and they can be rebuilt from a checkpoint. The usable log then starts
     * after those segments, and the next trim deletes them.
     *
     * @return false if recovery needs the entry or another one in the same segments
     */
    public boolean skipCorruptEntry(Lsn corruptLsn) {
        lock.lock();
        try {
            Lsn nextIntact = state.firstLsnInLaterSegment(corruptLsn.value());
            if (nextIntact == null || nextIntact.compareTo(needed) > 0) return false;
            if (nextIntact.compareTo(usable) > 0) usable = nextIntact;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the first entry that can be sent to a follower, or the next LSN if there is none. */
    public Lsn firstUsable() {
        lock.lock();
        try {
            return new Lsn(Math.max(state.firstLsn(), usable.value()));
        } finally {
            lock.unlock();
        }
    }

    void unpin(LogPin pin) {
        lock.lock();
        try {
            pins.remove(pin);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Deletes the segments that no claim needs. Only whole segments are deleted, so some unneeded
     * entries may remain. Blocks on disk I/O, but works on a full disk.
     *
     * @param checkpoint the first entry that the last checkpoint does not cover
     * @throws RuntimeException if an expired pin cannot be released. Nothing is deleted in that
     *     case.
     */
    public void trimTo(Lsn checkpoint, RetentionLimits newLimits) {
        RetainedRange retained;
        List<LogPin> expired;
        lock.lock();
        try {
            thread.checkRunning();
            needed = checkpoint;
            limits = newLimits;
            long now = System.nanoTime();
            retained = decide(now);
            assert retained.from().compareTo(checkpoint) <= 0 : "recovery needs LSN " + checkpoint;
            expired =
                    pins.stream()
                            .filter(pin ->
                                    retained.expired().stream()
                                            .anyMatch(hold -> hold.claim().equals(pin.claim(now))))
                            .toList();
            logLaggingFollowers(retained);
        } finally {
            lock.unlock();
        }
        for (LogPin pin : expired) expire(pin);
        lock.lock();
        try {
            thread.trim(() -> truncator.trim(() -> firstRetained(retained)));
        } finally {
            lock.unlock();
        }
    }

    /** Deletes the preallocated file of a log that receives no entries. */
    public void releaseSpare() {
        lock.lock();
        try {
            thread.trim(truncator::releaseSpare);
        } finally {
            lock.unlock();
        }
    }

    /** Expires all pins to free disk space. The next trim deletes their entries. */
    public void expirePins() {
        List<LogPin> all;
        lock.lock();
        try {
            all = List.copyOf(pins);
        } finally {
            lock.unlock();
        }
        all.forEach(this::expire);
    }

    /**
     * Returns the retained range and its claims, based on the checkpoint and limits of the last
     * trim.
     */
    public RetainedRange retained() {
        lock.lock();
        try {
            return decide(System.nanoTime());
        } finally {
            lock.unlock();
        }
    }

    @GuardedBy("lock")
    private RetainedRange decide(long now) {
        var claims = new ArrayList<RetentionClaim>();
        followers.forEach((member, acknowledged) -> {
            if (acknowledged.next().compareTo(usable) >= 0) {
                claims.add(new RetentionClaim.Follower(member, acknowledged.next()));
            }
        });
        for (LogPin pin : pins) claims.add(pin.claim(now));
        return RetentionPolicy.decide(
                new RetentionClaim.Checkpoint(needed), claims, state.segmentBytes(), limits);
    }

    /**
     * Returns the first entry to retain. Pins that were added after the decision, or could not be
     * released, still apply. Requires the lock.
     *
     * <p>A pin also retains the entry before it. Its first entry may start a segment that a running
     * copy of the directory has not listed, and that copy would otherwise get no log at all.
     */
    private long firstRetained(RetainedRange retained) {
        return pins.stream()
                .mapToLong(pin -> pin.from().value() - 1)
                .reduce(retained.from().value(), Math::min);
    }

    private void expire(LogPin pin) {
        LOG.atWarn()
                .addKeyValue("owner", pin.owner())
                .addKeyValue("reason", pin.reason())
                .addKeyValue("from", pin.from())
                .log("log retention pin expired");
        pin.expire();
    }

    private void logLaggingFollowers(RetainedRange retained) {
        var lagging = new HashSet<NodeId>();
        for (Hold hold : retained.expired()) {
            if (!(hold.claim() instanceof RetentionClaim.Follower(NodeId member, Lsn from))) {
                continue;
            }
            lagging.add(member);
            if (laggingFollowers.add(member)) {
                LOG.atWarn()
                        .addKeyValue("member", member)
                        .addKeyValue("from", from)
                        .addKeyValue("bytes", hold.bytes())
                        .log("follower is too far behind; no longer retaining the log for it");
            }
        }
        laggingFollowers.retainAll(lagging);
    }
}
