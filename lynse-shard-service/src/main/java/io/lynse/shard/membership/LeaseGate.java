package io.lynse.shard.membership;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.Deadline;
import io.lynse.model.Lsn;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Fences coordinators by lease. Only the coordinator with the latest lease known to this node may reconcile the group with the metadata. Requests under an earlier lease are rejected, and its running changes finish before the next leader reads or changes anything. A leader that resumes after a pause therefore cannot recreate what its successor dropped.
 *
 * <p>The lease is not persisted. A restarted primary leads again only after the probe that delivers its promotion, and that probe also carries the lease.
 *
 * <p>A change with an unknown outcome has ended for its caller, but may still be in the log of this node or of the next primary. A read therefore waits until the whole log is applied. A change need not wait, because it follows the earlier one in the log.
 *
 * <p>This class is thread-safe.
 */
public final class LeaseGate {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final Duration PAUSE = Duration.ofMillis(5);

    /** The position of this node's log. */
    public interface Progress {
        /** Returns the LSN of the last appended entry. */
        Lsn last();

        /** Returns the LSN of the last applied entry. */
        Lsn applied();
    }

    private final Progress log;

    // Guarded by this.
    private LeaseEpoch latest = LeaseEpoch.NONE;
    private int open; // running changes under the latest lease
    private int openEarlier;

    public LeaseGate(Progress log) {
        this.log = log;
    }

    /** Records a lease that a request or probe carried. */
    public synchronized void heard(LeaseEpoch lease) {
        if (lease.compareTo(latest) <= 0) return;
        latest = lease;
        openEarlier += open;
        open = 0;
    }

    /**
     * Prepares a read under this lease. Returns when no change of an earlier lease can still take effect.
     *
     * @throws LynseException Conflict if the lease is superseded, or Unavailable if an earlier leader's changes are still pending at the deadline
     */
    public void look(LeaseEpoch lease, Deadline deadline) {
        synchronized (this) {
            enter(lease, deadline);
        }
        awaitApplied(log.last(), deadline);
    }

    private void awaitApplied(Lsn end, Deadline deadline) {
        // A deposed primary may truncate entries that no other member has.
        while (log.applied().compareTo(end) < 0 && log.applied().compareTo(log.last()) < 0) {
            if (deadline.passed()) {
                throw new LynseException(new LynseError.Unavailable(
                        "log entries up to LSN " + end + " are not committed yet, and may come from an earlier coordinator leader", RETRY_AFTER));
            }
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException stopped) {
                throw stopping(stopped);
            }
        }
    }

    /**
     * Runs a change under this lease.
     *
     * @param change starts the change; later leases are blocked until it completes
     * @throws LynseException as {@link #look}, or any error that {@code change} throws
     */
    public <T> CompletableFuture<T> change(LeaseEpoch lease, Deadline deadline, Supplier<CompletableFuture<T>> change) {
        synchronized (this) {
            enter(lease, deadline);
            open++;
        }
        CompletableFuture<T> begun;
        try {
            begun = change.get();
        } catch (RuntimeException | Error refused) {
            leave(lease);
            throw refused;
        }
        return begun.whenComplete((done, failed) -> leave(lease));
    }

    private void enter(LeaseEpoch lease, Deadline deadline) {
        heard(lease);
        refuseEarlier(lease);
        while (openEarlier > 0) {
            if (deadline.passed()) throw new LynseException(new LynseError.Unavailable("a change from an earlier coordinator leader is still in progress", RETRY_AFTER));
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
            } catch (InterruptedException stopped) {
                throw stopping(stopped);
            }
            refuseEarlier(lease);
        }
    }

    private static LynseException stopping(InterruptedException stopped) {
        Thread.currentThread().interrupt();
        return new LynseException(new LynseError.Unavailable("this node is stopping", RETRY_AFTER), stopped);
    }

    private void refuseEarlier(LeaseEpoch lease) {
        if (lease.equals(latest)) return;
        throw new LynseException(new LynseError.Conflict("lease " + lease + " was superseded by lease " + latest + ": another coordinator is the leader"));
    }

    private synchronized void leave(LeaseEpoch lease) {
        if (lease.equals(latest)) open--;
        else openEarlier--;
        notifyAll();
    }
}
