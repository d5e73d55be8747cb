package io.lynse.shard.membership;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Fences coordinators by lease. Only the coordinator with the latest lease known to this node may
 * reconcile the group with the metadata. Requests under an earlier lease are rejected, and its
 * running changes finish before the next leader reads or changes anything. A leader that resumes
 * after a pause therefore cannot recreate what its successor dropped.
 *
 * <p>The lease is not persisted. A restarted primary leads again only after the probe that delivers
 * its promotion, and that probe also carries the lease.
 *
 * <p>A change with an unknown outcome has ended for its caller, but may still be in the log of this
 * node or of the next primary. A read therefore waits until the whole log is applied. A change need
 * not wait, because it follows the earlier one in the log.
 *
 * <p>This class is thread-safe.
 */
public final class LeaseGate {

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /** The position of this node's log. */
    public interface Progress {
        /** Returns the LSN of the last appended entry. */
        Lsn last();

        /** Returns the LSN of the last applied entry. */
        Lsn applied();
    }

    private final Progress log;

    @GuardedBy("this")
    private LeaseEpoch latest = LeaseEpoch.NONE;

    @GuardedBy("this")
    private int runningChanges; // running changes under the latest lease

    @GuardedBy("this")
    private int runningEarlierChanges;

    public LeaseGate(Progress log) {
        this.log = log;
    }

    /** Records a lease that a request or probe carried. */
    public synchronized void observe(LeaseEpoch lease) {
        if (lease.compareTo(latest) <= 0) return;
        latest = lease;
        runningEarlierChanges += runningChanges;
        runningChanges = 0;
    }

    /**
     * Prepares a read under this lease. Returns when no change of an earlier lease can still take
     * effect.
     *
     * @throws LynseException Conflict if the lease is superseded, or Unavailable if an earlier
     *     leader's changes are still pending at the deadline
     */
    public void awaitReadable(LeaseEpoch lease, Deadline deadline) {
        synchronized (this) {
            enter(lease, deadline);
        }
        awaitApplied(log.last(), deadline);
    }

    private void awaitApplied(Lsn end, Deadline deadline) {
        // A deposed primary may truncate entries that no other member has.
        while (log.applied().compareTo(end) < 0 && log.applied().compareTo(log.last()) < 0) {
            if (deadline.passed()) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                "log entries up to LSN "
                                        + end
                                        + " are not committed yet, and may come from an earlier"
                                        + " coordinator leader",
                                RETRY_AFTER));
            }
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException interrupted) {
                throw stopping(interrupted);
            }
        }
    }

    /**
     * Runs a change under this lease.
     *
     * @param change starts the change; later leases are blocked until it completes
     * @throws LynseException as {@link #awaitReadable}, or any error that {@code change} throws
     */
    public <T> CompletableFuture<T> runChange(
            LeaseEpoch lease, Deadline deadline, Supplier<CompletableFuture<T>> change) {
        synchronized (this) {
            enter(lease, deadline);
            runningChanges++;
        }
        CompletableFuture<T> started;
        try {
            started = change.get();
        } catch (RuntimeException | Error failure) {
            leave(lease);
            throw failure;
        }
        return started.whenComplete((done, failed) -> leave(lease));
    }

    @GuardedBy("this")
    private void enter(LeaseEpoch lease, Deadline deadline) {
        observe(lease);
        rejectIfSuperseded(lease);
        while (runningEarlierChanges > 0) {
            if (deadline.passed()) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                "a change from an earlier coordinator leader is still in progress",
                                RETRY_AFTER));
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
            } catch (InterruptedException interrupted) {
                throw stopping(interrupted);
            }
            rejectIfSuperseded(lease);
        }
    }

    private static LynseException stopping(InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        return new LynseException(
                new LynseError.Unavailable("this node is stopping", RETRY_AFTER), interrupted);
    }

    @GuardedBy("this")
    private void rejectIfSuperseded(LeaseEpoch lease) {
        if (lease.equals(latest)) return;
        throw new LynseException(
                new LynseError.Conflict(
                        "lease "
                                + lease
                                + " was superseded by lease "
                                + latest
                                + ": another coordinator is the leader"));
    }

    private synchronized void leave(LeaseEpoch lease) {
        if (lease.equals(latest)) {
            runningChanges--;
        } else {
            runningEarlierChanges--;
        }
        notifyAll();
    }
}
