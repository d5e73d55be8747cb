package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads the chunks of a request in parallel. The request's own query thread always reads. Helper
 * threads join it while cores are free, or while it waits for a download. Thread-safe.
 */
final class ScanThreads implements AutoCloseable {
    private final int helpersMax;
    private volatile boolean closed;

    /**
     * @param threadsMax how many threads may read for one request
     */
    ScanThreads(int threadsMax) {
        helpersMax = threadsMax - 1;
    }

    /**
     * Processes the items in parallel, and starts them in list order. Returns or throws only when
     * no thread works on an item any more, so the caller can then close what the items refer to.
     *
     * @param newWorker is called on the calling thread, once for each parallel task
     */
    <T> void forEach(List<T> items, QueryBudget budget, Supplier<Consumer<T>> newWorker) {
        if (!items.isEmpty()) forEach(items, budget, newWorker, () -> true);
    }

    /** Also computes a result from the processed items. */
    <T, R> R forEach(
            List<T> items,
            QueryBudget budget,
            Supplier<Consumer<T>> newWorker,
            Supplier<R> finish) {
        new Job<>(items, newWorker).run();
        return call(budget, finish);
    }

    /** Runs one computation on the calling query thread, unless the request has ended. */
    <R> R call(QueryBudget budget, Supplier<R> computation) {
        requireOpen();
        budget.checkDeadline();
        return computation.get();
    }

    /** Makes the running jobs fail at their next checkpoint. */
    @Override
    public void close() {
        closed = true;
    }

    private void requireOpen() {
        if (closed) throw unavailable("the node is shutting down");
    }

    private static LynseException unavailable(String reason) {
        return new LynseException(new LynseError.Unavailable(reason, Duration.ofSeconds(1)));
    }

    private final class Job<T> implements QueryWork.Scan {
        private final Thread owner = Thread.currentThread();
        private final List<T> items;
        private final Supplier<Consumer<T>> newWorker;
        private final Queue<Consumer<T>> idleWorkers = new ConcurrentLinkedQueue<>();
        private final AtomicInteger helpers = new AtomicInteger();

        /** A helper holds a permit while it reads. The job ends by taking all permits. */
        private final Semaphore reading = new Semaphore(helpersMax);

        private final AtomicInteger next = new AtomicInteger();
        private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

        Job(List<T> items, Supplier<Consumer<T>> newWorker) {
            this.items = items;
            this.newWorker = newWorker;
        }

        void run() {
            try {
                Consumer<T> worker = newWorker.get();
                do {
                    startHelpers(false);
                } while (processNext(worker));
            } catch (RuntimeException | Error thrown) {
                failure.compareAndSet(null, thrown);
            }
            if (!reading.tryAcquire(helpersMax)) {
                QueryWork.releaseCore();
                reading.acquireUninterruptibly(helpersMax);
            }
            Throwable thrown = failure.get();
            if (thrown instanceof Error error) throw error;
            if (thrown != null) throw (RuntimeException) thrown;
        }

        @Override
        public void onBlocked() {
            if (owner.equals(Thread.currentThread())) startHelpers(true);
        }

        private void startHelpers(boolean isBlocked) {
            // Unless it is blocked, the owner takes the next item itself.
            int ownItems = isBlocked ? 0 : 1;
            while (helpers.get() < Math.min(helpersMax, items.size() - next.get() - ownItems)
                    && (isBlocked || !QueryThreads.isContended())) {
                Consumer<T> idle = idleWorkers.poll();
                Consumer<T> worker = idle == null ? newWorker.get() : idle;
                helpers.incrementAndGet();
                if (QueryThreads.tryFork(isBlocked, () -> help(worker))) continue;
                idleWorkers.add(worker);
                helpers.decrementAndGet();
                return;
            }
        }

        private void help(Consumer<T> worker) {
            // If the job has already ended, it did not wait for this thread to start.
            if (!reading.tryAcquire()) return;
            try {
                boolean continues = processNext(worker);
                while (continues) continues = !QueryThreads.isContended() && processNext(worker);
            } catch (RuntimeException | Error thrown) {
                failure.compareAndSet(null, thrown);
            } finally {
                idleWorkers.add(worker);
                reading.release();
                helpers.decrementAndGet();
            }
        }

        /** Returns false if no item is left. */
        private boolean processNext(Consumer<T> worker) {
            int index = next.getAndIncrement();
            if (index >= items.size()) return false;
            QueryWork.readChunk(this, () -> worker.accept(items.get(index)));
            return true;
        }

        @Override
        public void checkRunning() {
            requireOpen();
            // The job keeps its first failure, so this one is never reported.
            if (failure.get() != null) throw unavailable("another thread of the request failed");
        }
    }
}
