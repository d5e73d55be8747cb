package io.lynse.storage.apply;

import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dedup.CachedResult;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.DurabilityListener;
import io.lynse.storage.log.LogFailedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The single thread that applies entries in LSN order as soon as they are committed (see {@link
 * CommitTracker}). Entries submitted on this node are applied from their decoded form. All others,
 * such as replicated entries and those from before a restart, are read from the log.
 *
 * <p>After a disk failure or an unexpected error in an entry, no further entries are applied.
 * Pending writes fail with an unknown outcome, and reads continue.
 */
public final class ApplyThread implements DurabilityListener {

    /** Notified of every applied entry, on the apply thread. */
    public interface Listener {
        void applied(Operation entry, long payloadBytes, long applyNanos);
    }

    private static final Logger log = LoggerFactory.getLogger(ApplyThread.class);

    private static final Lsn UNBOUNDED = new Lsn(Long.MAX_VALUE);

    private final Applier applier;
    private final EntryReader entryReader;
    private final Listener listener;
    private final SubmittedEntries submitted;
    private final CommitTracker commitTracker;
    private volatile AppliedListener appliedListener = (_, _, _) -> {};
    private final Thread thread = Thread.ofPlatform().name("lynse-apply").unstarted(this::run);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    // Later entries must wait until the append in progress is registered.
    private Lsn applyLimit = UNBOUNDED;
    private boolean stopping;
    private volatile @Nullable String failure;

    public ApplyThread(
            Applier applier,
            EntryReader entryReader,
            Listener listener,
            QueueBudget budget,
            CommitTracker commitTracker) {
        this.applier = applier;
        this.entryReader = entryReader;
        this.listener = listener;
        submitted = new SubmittedEntries(budget);
        this.commitTracker = commitTracker;
    }

    public void start() {
        thread.start();
    }

    /** Sets the listener that is notified of every entry applied from now on. */
    void setAppliedListener(AppliedListener newListener) {
        appliedListener = newListener;
    }

    /** Returns the reason why applying has stopped, or null if it has not. */
    public @Nullable String failure() {
        return failure;
    }

    /**
     * Returns the locally submitted entry with this id that is appended but not yet applied, or
     * null if there is none.
     */
    @Nullable SubmittedEntry inFlight(WriteId id) {
        return submitted.inFlight(id);
    }

    /**
     * Announces that an entry is about to be appended after {@code last}. The caller must then call
     * {@link #add} or {@link #cancelAppend}. Until then, nothing after {@code last} is applied,
     * because the entry could become durable before its waiter is registered here.
     */
    void beforeAppend(Lsn last) {
        lock.lock();
        try {
            applyLimit = last;
        } finally {
            lock.unlock();
        }
    }

    /** Cancels the announced append. */
    void cancelAppend() {
        updateAndSignal(() -> applyLimit = UNBOUNDED);
    }

    /** Registers the entry that was just appended. */
    void add(SubmittedEntry entry) {
        lock.lock();
        try {
            applyLimit = UNBOUNDED;
            if (hasWork()) work.signal();
            if (failure == null) {
                submitted.add(entry);
                return;
            }
        } finally {
            lock.unlock();
        }
        submitted.fail(entry, outcomeUnknown(String.valueOf(failure), null));
    }

    /** Changes the commit state under the lock and wakes the apply thread. */
    void updateAndSignal(Runnable change) {
        lock.lock();
        try {
            change.run();
            if (hasWork()) work.signal();
        } finally {
            lock.unlock();
        }
    }

    CommitRule rule() {
        return readUnderLock(commitTracker::rule);
    }

    /** Reads state under this object's lock. */
    <T> T readUnderLock(Supplier<T> supplier) {
        lock.lock();
        try {
            return supplier.get();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void durable(Lsn upTo) {
        updateAndSignal(() -> commitTracker.durable(upTo));
    }

    @Override
    public void failed(LogFailedException cause) {
        fail(cause);
    }

    /** Handles the truncation of the uncommitted entries from {@code lsn} on. */
    void truncated(Lsn lsn) {
        List<SubmittedEntry> removed;
        lock.lock();
        try {
            removed = submitted.takeFrom(lsn);
            commitTracker.onTruncate(lsn);
        } finally {
            lock.unlock();
        }
        for (SubmittedEntry entry : removed) {
            submitted.fail(
                    entry,
                    outcomeUnknown(
                            "the entry was truncated and replaced by entries from another primary",
                            null));
        }
    }

    /** Runs a task on the apply thread between two entries, and waits for it. */
    public void runBetweenEntries(Runnable task) {
        var done = new CompletableFuture<@Nullable Void>();
        updateAndSignal(() -> {
            if (stopping) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                "the node is stopping", WritePipeline.RETRY_AFTER));
            }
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
     * Applies the committed entries and stops the thread. Uncommitted writes fail with an unknown
     * outcome.
     *
     * @param last the LSN up to which all entries will become durable
     */
    void stop(Lsn last) {
        updateAndSignal(() -> {
            stopping = true;
            commitTracker.stopAt(last);
        });
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        fail(new IllegalStateException("the node stopped before the entry was committed"), false);
        entryReader.close();
    }

    private void run() {
        while (true) {
            Runnable task;
            Lsn upTo;
            lock.lock();
            try {
                while (!hasWork()) work.awaitUninterruptibly();
                task = tasks.poll();
                upTo = mayApplyUpTo();
                if (task == null && !mayApply()) return;
            } finally {
                lock.unlock();
            }
            if (task != null) {
                task.run();
            } else {
                applyUpTo(upTo);
            }
        }
    }

    private boolean hasWork() {
        return !tasks.isEmpty() || mayApply() || mayStop();
    }

    private boolean mayApply() {
        return failure == null && mayApplyUpTo().compareTo(applier.appliedLsn()) > 0;
    }

    private Lsn mayApplyUpTo() {
        return Collections.min(List.of(commitTracker.committed(), applyLimit));
    }

    private boolean mayStop() {
        return stopping && (failure != null || commitTracker.isComplete());
    }

    private void applyUpTo(Lsn committed) {
        try {
            commitTracker.persist(committed);
        } catch (IOException persistFailure) {
            fail(persistFailure);
        }
        while (failure == null && applier.appliedLsn().compareTo(committed) < 0) {
            Lsn next = applier.appliedLsn().next();
            SubmittedEntry pending = readUnderLock(() -> submitted.take(next));
            try {
                if (pending != null) {
                    apply(pending);
                } else {
                    apply(next);
                }
            } catch (Throwable failed) {
                // Catch everything, because skipping an entry would leave a gap in the state.
                String reason = fail(failed);
                if (pending != null) submitted.fail(pending, outcomeUnknown(reason, failed));
            }
            // A checkpoint must not wait for a backlog, whose collections cannot close without one.
            if (!readUnderLock(tasks::isEmpty)) return;
        }
    }

    private void apply(SubmittedEntry entry) {
        // A primary reads only its checksum entries from the log, and an open reader would keep a
        // trimmed file's disk space allocated.
        entryReader.close();
        try {
            long startNanos = System.nanoTime();
            ApplyResult applied = applier.apply(entry.lsn(), entry.decoded());
            listener.applied(
                    entry.decoded().entry(), entry.bytes(), System.nanoTime() - startNanos);
            // The protocol is notified before the writer. Otherwise it could attach the retry of
            // a rejected write to this entry, instead of appending it again.
            appliedListener.applied(
                    entry.lsn(), entry.decoded().writeId(), CachedResult.isFinal(applied.result()));
            submitted.complete(entry, applied);
        } catch (CollectionUnavailableException unavailable) {
            // The entry is in the log and is applied when the collection is reopened.
            submitted.fail(
                    entry, outcomeUnknown(String.valueOf(unavailable.getMessage()), unavailable));
            appliedListener.applied(entry.lsn(), entry.decoded().writeId(), true);
        }
    }

    private void apply(Lsn lsn) {
        try (EntryReader.LoadedEntry read = entryReader.read(lsn)) {
            long startNanos = System.nanoTime();
            boolean resultCached = true;
            try {
                resultCached = CachedResult.isFinal(applier.apply(lsn, read.decoded()).result());
            } catch (CollectionUnavailableException unavailable) {
                // The collection has logged the failure, and the entry stays in the log.
            }
            listener.applied(
                    read.decoded().entry(), read.payloadBytes(), System.nanoTime() - startNanos);
            appliedListener.applied(lsn, read.decoded().writeId(), resultCached);
        }
    }

    private String fail(Throwable cause) {
        return fail(cause, true);
    }

    private String fail(Throwable cause, boolean logFailure) {
        String reason;
        List<SubmittedEntry> waiting;
        lock.lock();
        try {
            String earlierFailure = failure;
            reason =
                    earlierFailure != null
                            ? earlierFailure
                            : "this node has stopped accepting writes: "
                                    + IoErrors.describe(cause)
                                    + "; fix the cause and restart the node";
            failure = reason;
            if (earlierFailure != null) logFailure = false;
            waiting = submitted.takeFrom(Lsn.NONE);
            work.signal();
        } finally {
            lock.unlock();
        }
        if (logFailure) {
            log.atError().setCause(cause).log("stopped applying writes after a fatal error");
        }
        for (SubmittedEntry entry : waiting) submitted.fail(entry, outcomeUnknown(reason, cause));
        return reason;
    }

    private static LynseException outcomeUnknown(String reason, @Nullable Throwable cause) {
        var error = new LynseError.OutcomeUnknown(reason);
        return cause == null ? new LynseException(error) : new LynseException(error, cause);
    }
}
