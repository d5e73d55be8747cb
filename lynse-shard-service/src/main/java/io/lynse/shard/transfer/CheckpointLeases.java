package io.lynse.shard.transfer;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.NodeId;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.task.PeriodicTask;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The checkpoint leases that this node holds for other members, one per receiver. A receiver that
 * asks again gets its existing lease, so that it can resume. A lease that is unused for too long
 * expires. This class is thread-safe.
 */
public final class CheckpointLeases implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CheckpointLeases.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(10);
    private static final int EXPIRY_CHECKS_PER_TIMEOUT = 8;

    private final Function<NodeId, CheckpointLease> createCheckpoint;
    private final CatchUpSettings settings;
    private final LongSupplier clock;
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();
    // One checkpoint is created at a time.
    private final ReentrantLock creationLock = new ReentrantLock();
    private final PeriodicTask expiry;

    /** A checkpoint that is leased to one receiver. */
    public static final class Lease {
        private final String id = UUID.randomUUID().toString();
        private final NodeId receiver;
        private final CheckpointLease checkpoint;
        private volatile long usedAtNanos;

        private Lease(NodeId receiver, CheckpointLease checkpoint) {
            this.receiver = receiver;
            this.checkpoint = checkpoint;
        }

        public String id() {
            return id;
        }

        public CheckpointLease checkpoint() {
            return checkpoint;
        }
    }

    /**
     * Creates the registry and starts its expiry thread.
     *
     * @param createCheckpoint creates a checkpoint for a receiver, see {@link
     *     io.lynse.storage.LocalReplica#leaseCheckpoint}
     * @param clock a monotonic clock
     */
    public CheckpointLeases(
            Function<NodeId, CheckpointLease> createCheckpoint,
            CatchUpSettings settings,
            LongSupplier clock) {
        this.createCheckpoint = createCheckpoint;
        this.settings = settings;
        this.clock = clock;
        expiry =
                new PeriodicTask(
                        "snapshot-lease-expiry",
                        settings.leaseTimeout().dividedBy(EXPIRY_CHECKS_PER_TIMEOUT),
                        this::expireLeases);
        expiry.start();
    }

    /**
     * Returns the receiver's lease. If the receiver has no valid lease or requests a new one, this
     * method blocks while it creates a checkpoint.
     *
     * @throws LynseException Overloaded if there are too many leases; otherwise as {@link
     *     io.lynse.storage.LocalReplica#leaseCheckpoint}
     */
    public Lease acquire(NodeId receiver, boolean forceNew) {
        creationLock.lock();
        try {
            if (expiry.isClosed()) {
                throw new LynseException(
                        new LynseError.Unavailable("the node is stopping", RETRY_AFTER));
            }
            for (Lease each : leases.values()) {
                if (!each.receiver.equals(receiver)) continue;
                if (!forceNew && !each.checkpoint.hasEnded()) return touch(each);
                remove(each);
            }
            if (leases.size() >= settings.receiversMax()) {
                throw new LynseException(
                        new LynseError.Overloaded(
                                "this node is already sending snapshots to "
                                        + leases.size()
                                        + " other nodes",
                                RETRY_AFTER));
            }
            var created = new Lease(receiver, createCheckpoint.apply(receiver));
            leases.put(created.id, touch(created));
            log.atInfo()
                    .addKeyValue("receiver", receiver)
                    .addKeyValue("lsn", created.checkpoint.lsn())
                    .addKeyValue("bytes", created.checkpoint.manifest().bytes())
                    .log("snapshot lease granted");
            return created;
        } finally {
            creationLock.unlock();
        }
    }

    /**
     * Returns a lease and renews it.
     *
     * @throws LynseException NotFound if the lease does not exist or has expired
     */
    public Lease renew(String id) {
        Lease found = leases.get(id);
        if (found == null) throw new LynseException(new LynseError.NotFound("checkpoint", id));
        return touch(found);
    }

    public void release(String id) {
        Lease found = leases.get(id);
        if (found != null) remove(found);
    }

    /** Returns the number of leases. */
    public int count() {
        return leases.size();
    }

    /** Releases the leases that are revoked or have been unused for too long. */
    void expireLeases() {
        long now = clock.getAsLong();
        for (Lease each : leases.values()) {
            if (each.checkpoint.hasEnded()
                    || now - each.usedAtNanos > settings.leaseTimeout().toNanos()) {
                remove(each);
            }
        }
    }

    private Lease touch(Lease lease) {
        lease.usedAtNanos = clock.getAsLong();
        return lease;
    }

    private void remove(Lease lease) {
        if (leases.remove(lease.id) == null) return;
        lease.checkpoint.close();
        log.atInfo()
                .addKeyValue("receiver", lease.receiver)
                .addKeyValue("lsn", lease.checkpoint.lsn())
                .log("snapshot lease released");
    }

    /** Releases all leases and rejects new ones. */
    @Override
    public void close() {
        creationLock.lock();
        try {
            expiry.close();
            leases.values().forEach(this::remove);
        } finally {
            creationLock.unlock();
        }
    }
}
