package io.lynse.shard.membership;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Epoch;
import io.lynse.model.NodeId;
import io.lynse.model.Reading;
import io.lynse.shard.membership.MembershipPolicy.Report;
import io.lynse.shard.membership.Standing.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds this node's role and epochs, and persists them in the membership file. The replication protocol decides the state of a group member. A standalone node appends under an epoch that it claims itself.
 *
 * <p>A standalone append holds the shared side of a lock, and joining a cluster takes the exclusive side. No standalone append can therefore run while the node adopts its first view. This class is thread-safe.
 */
public final class NodeMembership {

    private static final Logger log = LoggerFactory.getLogger(NodeMembership.class);

    private final ReentrantLock changes = new ReentrantLock();
    private final ReentrantReadWriteLock appends = new ReentrantReadWriteLock();
    private final StandingFile file;
    private volatile Situation now;
    private volatile boolean joining;

    private NodeMembership(StandingFile file, Situation started) {
        this.file = file;
        this.now = started;
    }

    /**
     * Loads the membership of a data directory.
     *
     * @param directory the data directory, which the caller has locked
     * @param logHasEntries whether anything was ever written here, in which case the file must exist
     * @throws IOException if the file is missing or corrupt; the message names the file
     */
    public static NodeMembership open(Path directory, NodeId self, boolean logHasEntries) throws IOException {
        var file = new StandingFile(directory);
        Optional<Standing> stored = file.read();
        if (stored.isEmpty() && logHasEntries) {
            throw new IOException(directory.resolve("membership") + " is missing although the log has entries: restore the file,"
                    + " or move the data directory away and let the node be rebuilt");
        }
        return new NodeMembership(file, Situation.started(self, stored.orElse(Standing.NEW)));
    }

    public NodeId self() {
        return now.self();
    }

    /** Returns the current state. */
    public Situation situation() {
        return now;
    }

    public Report report() {
        return MembershipPolicy.report(now);
    }

    /**
     * Runs an append as a standalone node. {@code append} must not wait for the entry's result.
     *
     * @throws LynseException Conflict if this node is a cluster member, whose writes must go through a coordinator
     */
    public <T> T alone(Function<Epoch, T> append) {
        if (now.leading().equals(Epoch.NONE)) claim();
        Lock shared = appends.readLock();
        shared.lock();
        try {
            requireAlone();
            return append.apply(now.leading());
        } finally {
            shared.unlock();
        }
    }

    /** Stops standalone appends so that the node can adopt its first view. When this method returns, no such append is running, and none starts until joining is aborted or the node restarts. */
    public void beginJoining() {
        Lock exclusive = appends.writeLock();
        exclusive.lock();
        joining = true;
        exclusive.unlock();
    }

    /** Resumes standalone operation because the node cannot join in its current state. */
    public void giveUpJoining() {
        joining = false;
    }

    /**
     * Applies a state that the replication protocol decided. The state is on disk when this method returns.
     *
     * @throws LynseException Internal if the state cannot be persisted
     */
    public void become(Situation next) {
        changes.lock();
        try {
            adopt(next);
        } finally {
            changes.unlock();
        }
    }

    private void claim() {
        changes.lock();
        try {
            requireAlone();
            if (now.leading().equals(Epoch.NONE)) adopt(MembershipPolicy.claim(now));
        } finally {
            changes.unlock();
        }
    }

    /**
     * Verifies that the node is standalone. This is the first check of every direct write.
     *
     * @throws LynseException Conflict that names a coordinator if this node is a cluster member, or Unavailable while it is joining
     */
    public void requireAlone() {
        Place place = now.standing().place();
        if (place == null && joining) throw new LynseException(new LynseError.Unavailable("this node is joining a cluster", Duration.ofSeconds(1)));
        if (place != null) throw toCoordinator("write", place);
    }

    /**
     * Checks a read that a client sends directly to this node. On a cluster member the read is marked as unconfirmed.
     *
     * @throws LynseException Conflict if the read requires strong consistency and this node is a cluster member
     */
    public void tellWhatIsRead(Reading reading) {
        Place place = now.standing().place();
        if (place == null) return;
        if (reading.consistency() == Reading.Consistency.STRONG) throw toCoordinator("read", place);
        reading.unconfirmed("this node serves only its local data of shard group " + place.view().group() + ", which may be stale");
    }

    private static LynseException toCoordinator(String what, Place place) {
        String door = place.view().coordinatorUri();
        return new LynseException(new LynseError.Conflict("this node is a member of shard group " + place.view().group()
                + " of a cluster: " + what + " through its coordinator" + (door.isEmpty() ? "" : " at " + door)));
    }

    private void adopt(Situation next) {
        if (now.leading().equals(next.leading())) {
            keep(next);
            return;
        }
        Lock exclusive = appends.writeLock();
        exclusive.lock();
        try {
            keep(next);
        } finally {
            exclusive.unlock();
        }
    }

    private void keep(Situation next) {
        try {
            file.write(next.standing());
        } catch (UncheckedIOException failed) {
            // The disk may now hold the new state while memory holds the old one. That is safe, because the old state promises less.
            throw new LynseException(new LynseError.Internal(String.valueOf(failed.getMessage())), failed);
        }
        Situation before = now;
        now = next;
        if (before.leading().equals(next.leading()) && MembershipPolicy.role(before) == MembershipPolicy.role(next)) return;
        log.atInfo()
                .addKeyValue("role", MembershipPolicy.role(next).text())
                .addKeyValue("role_before", MembershipPolicy.role(before).text())
                .addKeyValue("epoch_seen", next.standing().seen())
                .addKeyValue("epoch_leading", next.leading())
                .log("membership changed");
    }
}
