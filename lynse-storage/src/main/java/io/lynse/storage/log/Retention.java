package io.lynse.storage.log;

import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.storage.log.Kept.Hold;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the claims on the log and trims it according to {@link RetentionPolicy}. This state is not persistent. Followers are registered again at startup, before the first checkpoint trims the log. Thread-safe. */
public final class Retention {

    private static final Logger LOG = LoggerFactory.getLogger(Retention.class);

    private final LogImage image;
    private final LogThread thread;
    private final LogEnds ends;
    private final ReentrantLock lock;
    private final Map<NodeId, Lsn> followers = new HashMap<>(); // The last entry that each follower has acknowledged.
    private final Set<NodeId> leftBehind = new HashSet<>();
    private final Set<LogPin> pins = new HashSet<>();
    private Lsn needed = Lsn.NONE.next(); // The first entry that recovery needs.
    private Lsn usable = Lsn.NONE.next(); // Earlier entries are unreadable.
    private RetentionLimits limits = RetentionLimits.DEFAULT;

    Retention(LogImage image, LogThread thread, LogEnds ends, ReentrantLock lock) {
        this.image = image;
        this.thread = thread;
        this.ends = ends;
        this.lock = lock;
    }

    /** Starts retaining the log for a follower. Until its first acknowledgement, the whole current log is retained. Does nothing if the follower is already registered. */
    public void register(NodeId member) {
        lock.lock();
        try {
            followers.putIfAbsent(member, new Lsn(Math.max(image.firstLsn(), usable.value()) - 1));
        } finally {
            lock.unlock();
        }
    }

    /**
     * Records that the follower has durably stored this log's entries up to the given LSN.
     *
     * @param upTo the acknowledged LSN. It can decrease if the follower truncated its log.
     */
    public void confirmed(NodeId member, Lsn upTo) {
        lock.lock();
        try {
            followers.computeIfPresent(member, (same, before) -> upTo); // A late acknowledgement must not re-register a removed follower.
        } finally {
            lock.unlock();
        }
    }

    /** Stops retaining the log for a follower. */
    public void forget(NodeId member) {
        lock.lock();
        try {
            followers.remove(member);
            leftBehind.remove(member);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Retains the entries from {@code from} on until the pin is closed or expires.
     *
     * @param owner a human-readable name of the pin's holder
     * @param reason a human-readable purpose
     * @param lapse releases whatever depends on the pin and closes it. The trimming thread runs it before deleting any entry.
     * @throws LogTrimmedException if the entry has already been trimmed
     */
    public LogPin pin(Lsn from, String owner, String reason, Runnable lapse) {
        lock.lock();
        try {
            if (from.value() < image.firstLsn()) throw new LogTrimmedException(from, new Lsn(image.firstLsn()));
            var pin = new LogPin(this, from, owner, reason, lapse, System.nanoTime());
            pins.add(pin);
            return pin;
        } finally {
            lock.unlock();
        }
    }

    /** Sets the first entry that recovery needs, without trimming the log. */
    public void needs(Lsn checkpoint) {
        lock.lock();
        try {
            needed = checkpoint;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Handles a corrupt entry. If recovery needs none of the segments that contain it, only followers could use it, and they can be rebuilt from a snapshot. The usable log then starts after those segments, and the next trim deletes them.
     *
     * @return false if recovery needs the entry or another one in the same segments
     */
    public boolean passOver(Lsn damaged) {
        lock.lock();
        try {
            Lsn behind = image.firstBehind(damaged.value());
            if (behind == null || behind.compareTo(needed) > 0) return false;
            if (behind.compareTo(usable) > 0) usable = behind;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the first entry that can be sent to a follower, or the next LSN if there is none. */
    public Lsn firstUsable() {
        lock.lock();
        try {
            return new Lsn(Math.max(image.firstLsn(), usable.value()));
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
     * Deletes the segments that no claim needs. Only whole segments are deleted, so some unneeded entries may remain. Blocks on disk I/O, but works on a full disk.
     *
     * @param checkpoint the first entry that the last checkpoint does not cover
     * @throws RuntimeException if an expired pin cannot be released. Nothing is deleted in that case.
     */
    public void trimTo(Lsn checkpoint, RetentionLimits within) {
        Kept kept;
        List<LogPin> expired;
        lock.lock();
        try {
            thread.checkRunning();
            needed = checkpoint;
            limits = within;
            long now = System.nanoTime();
            kept = decide(now);
            expired = pins.stream().filter(pin -> kept.lapsed().stream().anyMatch(hold -> hold.claim().equals(pin.claim(now)))).toList();
            tellLeftBehind(kept);
        } finally {
            lock.unlock();
        }
        for (LogPin pin : expired) lapse(pin);
        lock.lock();
        try {
            thread.trim(() -> ends.trim(() -> firstKept(kept)));
        } finally {
            lock.unlock();
        }
    }

    /** Expires all pins to free disk space. The next trim deletes their entries. */
    public void lapsePins() {
        List<LogPin> all;
        lock.lock();
        try {
            all = List.copyOf(pins);
        } finally {
            lock.unlock();
        }
        all.forEach(this::lapse);
    }

    /** Returns the retained range and its claims, based on the checkpoint and limits of the last trim. */
    public Kept kept() {
        lock.lock();
        try {
            return decide(System.nanoTime());
        } finally {
            lock.unlock();
        }
    }

    private Kept decide(long now) {
        var claims = new ArrayList<Claim>();
        followers.forEach((member, confirmed) -> {
            if (confirmed.next().compareTo(usable) >= 0) claims.add(new Claim.Follower(member, confirmed.next()));
        });
        for (LogPin pin : pins) claims.add(pin.claim(now));
        return RetentionPolicy.decide(new Claim.Checkpoint(needed), claims, image.segmentBytes(), limits);
    }

    /** Returns the first entry to retain. Pins that were added after the decision, or could not be released, still apply. Requires the lock. */
    private long firstKept(Kept kept) {
        return pins.stream().mapToLong(pin -> pin.from().value()).reduce(kept.from().value(), Math::min);
    }

    private void lapse(LogPin pin) {
        LOG.atWarn().addKeyValue("owner", pin.owner()).addKeyValue("reason", pin.reason()).addKeyValue("from", pin.from()).log("log retention pin expired");
        pin.lapse();
    }

    private void tellLeftBehind(Kept kept) {
        var behind = new HashSet<NodeId>();
        for (Hold hold : kept.lapsed()) {
            if (!(hold.claim() instanceof Claim.Follower(NodeId member, Lsn from))) continue;
            behind.add(member);
            if (leftBehind.add(member)) {
                LOG.atWarn().addKeyValue("member", member).addKeyValue("from", from).addKeyValue("bytes", hold.bytes()).log("follower is too far behind; no longer retaining the log for it");
            }
        }
        leftBehind.retainAll(behind);
    }
}
