package io.lynse.shard.snapshot;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.NodeId;
import io.lynse.storage.snapshot.GivenCheckpoint;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshot leases that this node holds for other members, one per receiver. A receiver that asks again gets its existing lease, so that it can resume. A lease that is unused for too long expires. This class is thread-safe. */
public final class GivenFiles implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(GivenFiles.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(10);
    private static final int LOOKS_PER_PATIENCE = 8;

    private final Function<NodeId, GivenCheckpoint> give;
    private final CatchUpSettings settings;
    private final LongSupplier nanos;
    private final Map<String, Held> held = new ConcurrentHashMap<>();
    private final ReentrantLock taking = new ReentrantLock(); // one snapshot is created at a time
    private volatile boolean closed;

    /** A snapshot that is leased to one receiver. */
    public static final class Held {
        private final String id = UUID.randomUUID().toString();
        private final NodeId taker;
        private final GivenCheckpoint checkpoint;
        private volatile long usedAt;

        private Held(NodeId taker, GivenCheckpoint checkpoint) {
            this.taker = taker;
            this.checkpoint = checkpoint;
        }

        public String id() {
            return id;
        }

        public GivenCheckpoint checkpoint() {
            return checkpoint;
        }
    }

    /**
     * @param give  takes a checkpoint for a node, see {@link io.lynse.storage.NodeCopy#give}
     * @param nanos a monotonic clock
     */
    public GivenFiles(Function<NodeId, GivenCheckpoint> give, CatchUpSettings settings, LongSupplier nanos) {
        this.give = give;
        this.settings = settings;
        this.nanos = nanos;
        Thread.ofVirtual().name("given-files").start(this::lapseFromTimeToTime);
    }

    /**
     * What is held for a taker; if there is nothing, or it wants another, a checkpoint is taken. Waits.
     * @throws LynseException Overloaded: too many are held for others; as {@link io.lynse.storage.NodeCopy#give}
     */
    public Held hold(NodeId taker, boolean anew) {
        taking.lock();
        try {
            if (closed) throw new LynseException(new LynseError.Unavailable("the node is stopping", RETRY_AFTER));
            for (Held each : held.values()) {
                if (!each.taker.equals(taker)) continue;
                if (!anew && !each.checkpoint.isLost()) return used(each);
                drop(each);
            }
            if (held.size() >= settings.takersMax()) {
                throw new LynseException(new LynseError.Overloaded("this node is already sending snapshots to " + held.size() + " other nodes", RETRY_AFTER));
            }
            var made = new Held(taker, give.apply(taker));
            held.put(made.id, used(made));
            log.atInfo().addKeyValue("taker", taker).addKeyValue("lsn", made.checkpoint.lsn()).addKeyValue("bytes", made.checkpoint.list().bytes())
                    .log("snapshot lease granted");
            return made;
        } finally {
            taking.unlock();
        }
    }

    /**
     * Returns a lease and renews it.
     *
     * @throws LynseException NotFound if the lease does not exist or has expired
     */
    public Held find(String id) {
        Held found = held.get(id);
        if (found == null) throw new LynseException(new LynseError.NotFound("checkpoint", id));
        return used(found);
    }

    public void release(String id) {
        Held found = held.get(id);
        if (found != null) drop(found);
    }

    /** Returns the number of leases. */
    public int count() {
        return held.size();
    }

    /** Releases the leases that are revoked or have been unused for too long. */
    void lapse() {
        long now = nanos.getAsLong();
        for (Held each : held.values()) {
            if (each.checkpoint.isLost() || now - each.usedAt > settings.patience().toNanos()) drop(each);
        }
    }

    private Held used(Held one) {
        one.usedAt = nanos.getAsLong();
        return one;
    }

    private void drop(Held one) {
        if (held.remove(one.id) == null) return;
        one.checkpoint.close();
        log.atInfo().addKeyValue("taker", one.taker).addKeyValue("lsn", one.checkpoint.lsn()).log("snapshot lease released");
    }

    private void lapseFromTimeToTime() {
        try {
            while (!closed) {
                Thread.sleep(settings.patience().dividedBy(LOOKS_PER_PATIENCE));
                lapse();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Releases all leases and rejects new ones. */
    @Override
    public void close() {
        taking.lock();
        try {
            closed = true;
            held.values().forEach(this::drop);
        } finally {
            taking.unlock();
        }
    }
}
