package io.lynse.storage.apply;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Lsn;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dedup.Remembered;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.DurabilityListener;
import io.lynse.storage.log.LogFailedException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single thread that applies entries in LSN order as soon as they are committed (see {@link Commitment}). Entries submitted on this node are applied from their decoded form. All others, such as replicated entries and those from before a restart, are read from the log.
 *
 * <p>After a disk failure or an unexpected error in an entry, no further entries are applied. Pending writes fail with an unknown outcome, and reads continue.
 */
public final class ApplyThread implements DurabilityListener {

    /** Notified of every applied entry, on the apply thread. */
    public interface Listener {
        void applied(Operation entry, long payloadBytes);
    }

    private static final Logger log = LoggerFactory.getLogger(ApplyThread.class);

    private static final Lsn UNBOUNDED = new Lsn(Long.MAX_VALUE);

    private final Applier applier;
    private final LoggedEntries logged;
    private final Listener listener;
    private final SubmittedEntries submitted;
    private final Commitment commitment;
    private volatile AppliedListener told = (_, _, _) -> {};
    private final Thread thread = Thread.ofPlatform().name("lynse-apply").unstarted(this::run);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private Lsn admitted = UNBOUNDED; // Later entries must wait until the append in progress is registered.
    private boolean stopping;
    private volatile @Nullable String failure;

    public ApplyThread(Applier applier, LoggedEntries logged, Listener listener, QueueBudget budget, Commitment commitment) {
        this.applier = applier;
        this.logged = logged;
        this.listener = listener;
        submitted = new SubmittedEntries(budget);
        this.commitment = commitment;
    }

    public void start() {
        thread.start();
    }

    /** Sets the listener that is notified of every entry applied from now on. */
    void tell(AppliedListener member) {
        told = member;
    }

    /** Returns the reason why applying has stopped, or null if it has not. */
    public @Nullable String failure() {
        return failure;
    }

    /** Returns the locally submitted entry with this id that is appended but not yet applied, or null if there is none. */
    @Nullable Submitted inFlight(WriteId id) {
        return submitted.inFlight(id);
    }

    /** Announces that an entry is about to be appended after {@code last}. The caller must then call {@link #add} or {@link #notAppended}. Until then, nothing after {@code last} is applied, because the entry could become durable before its waiter is registered here. */
    void appendingBehind(Lsn last) {
        lock.lock();
        try {
            admitted = last;
        } finally {
            lock.unlock();
        }
    }

    /** Cancels the announced append. */
    void notAppended() {
        change(() -> admitted = UNBOUNDED);
    }

    /** Registers the entry that was just appended. */
    void add(Submitted entry) {
        lock.lock();
        try {
            admitted = UNBOUNDED;
            work.signal();
            if (failure == null) {
                submitted.add(entry);
                return;
            }
        } finally {
            lock.unlock();
        }
        submitted.failed(entry, unknown(String.valueOf(failure), null));
    }

    /** Changes the commit state under the lock and wakes the apply thread. */
    void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            work.signal();
        } finally {
            lock.unlock();
        }
    }

    CommitRule rule() {
        return look(commitment::rule);
    }

    /** Reads state under this object's lock. */
    <T> T look(Supplier<T> at) {
        lock.lock();
        try {
            return at.get();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void durable(Lsn upTo) {
        change(() -> commitment.durable(upTo));
    }

    @Override
    public void failed(LogFailedException cause) {
        fail(cause);
    }

    /** Handles the truncation of the uncommitted entries from {@code lsn} on. */
    void truncated(Lsn lsn) {
        List<Submitted> gone;
        lock.lock();
        try {
            gone = submitted.takeFrom(lsn);
            commitment.truncated(lsn);
        } finally {
            lock.unlock();
        }
        for (Submitted entry : gone) submitted.failed(entry, unknown("the entry was truncated and replaced by entries from another primary", null));
    }

    /** Runs a task on the apply thread between two entries, and waits for it. */
    public void between(Runnable task) {
        var done = new CompletableFuture<@Nullable Void>();
        change(() -> {
            if (stopping) throw new LynseException(new LynseError.Unavailable("the node is stopping", Pipeline.RETRY_AFTER));
            tasks.add(() -> {
                try {
                    task.run();
                    done.complete(null);
                } catch (Throwable failed) {
                    done.completeExceptionally(failed);
                }
            });
        });
        done.join();
    }

    /**
     * Applies the committed entries and stops the thread. Uncommitted writes fail with an unknown outcome.
     *
     * @param last the LSN up to which all entries will become durable
     */
    void stop(Lsn last) {
        change(() -> {
            stopping = true;
            commitment.stopAt(last);
        });
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        fail(new IllegalStateException("the node stopped before the entry was committed"), false);
        logged.close();
    }

    private void run() {
        while (true) {
            Runnable task;
            Lsn upTo;
            lock.lock();
            try {
                while (tasks.isEmpty() && !mayApply() && !mayStop()) work.awaitUninterruptibly();
                task = tasks.poll();
                upTo = mayApplyUpTo();
                if (task == null && !mayApply()) return;
            } finally {
                lock.unlock();
            }
            if (task != null) task.run();
            else applyUpTo(upTo);
        }
    }

    private boolean mayApply() {
        return failure == null && mayApplyUpTo().compareTo(applier.appliedLsn()) > 0;
    }

    private Lsn mayApplyUpTo() {
        return Collections.min(List.of(commitment.committed(), admitted));
    }

    private boolean mayStop() {
        return stopping && (failure != null || commitment.isComplete());
    }

    private void applyUpTo(Lsn committed) {
        try {
            commitment.persist(committed);
        } catch (IOException refused) {
            fail(refused);
        }
        while (failure == null && applier.appliedLsn().compareTo(committed) < 0) {
            Lsn next = applier.appliedLsn().next();
            Submitted known = look(() -> submitted.take(next));
            try {
                if (known != null) apply(known);
                else apply(next);
            } catch (Throwable failed) { // Catch everything, because skipping an entry would leave a gap in the state.
                String reason = fail(failed);
                if (known != null) submitted.failed(known, unknown(reason, failed));
            }
        }
    }

    private void apply(Submitted entry) {
        logged.close(); // A primary reads only its checksum entries from the log, and an open reader would keep a trimmed file's disk space allocated.
        try {
            Applied applied = applier.apply(entry.lsn(), entry.decoded());
            listener.applied(entry.decoded().entry(), entry.bytes());
            submitted.applied(entry, applied);
            told.applied(entry.lsn(), entry.decoded().writeId(), !Remembered.cameTooEarly(applied.result()));
        } catch (CollectionUnavailableException unavailable) {
            // The entry is in the log and is applied when the collection is reopened.
            submitted.failed(entry, unknown(String.valueOf(unavailable.getMessage()), unavailable));
            told.applied(entry.lsn(), entry.decoded().writeId(), true);
        }
    }

    private void apply(Lsn lsn) {
        try (LoggedEntries.Read read = logged.at(lsn)) {
            boolean remembered = true;
            try {
                remembered = !Remembered.cameTooEarly(applier.apply(lsn, read.decoded()).result());
            } catch (CollectionUnavailableException unavailable) {
                // The collection has logged the failure, and the entry stays in the log.
            }
            listener.applied(read.decoded().entry(), read.payloadBytes());
            told.applied(lsn, read.decoded().writeId(), remembered);
        }
    }

    private String fail(Throwable cause) {
        return fail(cause, true);
    }

    private String fail(Throwable cause, boolean news) {
        String reason;
        List<Submitted> waiting;
        lock.lock();
        try {
            String known = failure;
            reason = known != null
                    ? known
                    : "this node has stopped accepting writes: " + cause.getMessage() + "; fix the cause and restart the node";
            failure = reason;
            if (known != null) news = false;
            waiting = submitted.takeFrom(Lsn.NONE);
            work.signal();
        } finally {
            lock.unlock();
        }
        if (news) log.atError().setCause(cause).log("stopped applying writes after a fatal error");
        for (Submitted entry : waiting) submitted.failed(entry, unknown(reason, cause));
        return reason;
    }

    private static LynseException unknown(String reason, @Nullable Throwable cause) {
        var error = new LynseError.OutcomeUnknown(reason);
        return cause == null ? new LynseException(error) : new LynseException(error, cause);
    }
}
