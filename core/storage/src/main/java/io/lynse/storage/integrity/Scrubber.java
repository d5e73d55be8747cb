package io.lynse.storage.integrity;

import io.lynse.storage.dataset.ScrubRateLimiter;
import io.lynse.storage.resource.RateLimiter;
import io.lynse.storage.resource.StorageResources;
import io.lynse.storage.resource.TaskGroup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * Rereads all data of one store after its start and then periodically, to detect silent disk
 * corruption before a query does. Passes run on the process's scrub thread, within its rate limit.
 * The dataset makes a corrupt collection unavailable.
 */
public final class Scrubber implements ScrubRateLimiter, AutoCloseable {

    private static final Duration REQUEST_RETRY = Duration.ofSeconds(10);
    private static final Duration FAILURE_RETRY = Duration.ofHours(1);
    private static final long VALIDITY_MIN_NANOS = Duration.ofMinutes(1).toNanos();

    private final Predicate<ScrubRateLimiter> pass;
    private final TaskGroup tasks;
    private final RateLimiter rate;
    private final boolean periodic;
    private final Duration interval;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition wakeUp = lock.newCondition();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong passes = new AtomicLong();
    private final List<CompletableFuture<Void>> pendingRequests = new ArrayList<>();
    private boolean passRequested; // a pass was requested after the current one began
    private long validUntilNanos = System.nanoTime();
    private boolean stopped;
    private boolean scrubbing;
    private long latestTicket; // identifies the pass that was scheduled last

    /**
     * @param pass reads all data once through the given rate limiter, and returns whether it is
     *     intact
     */
    public Scrubber(Predicate<ScrubRateLimiter> pass, StorageResources resources) {
        this.pass = pass;
        tasks = resources.newScrubTasks();
        rate = resources.scrubRate();
        periodic = resources.scrubsPeriodically();
        interval = resources.scrubInterval();
    }

    public void start() {
        lock.lock();
        try {
            if (periodic) schedulePass(Duration.ZERO);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Requests a pass. The future completes when a pass that starts after this call finds no
     * corruption.
     *
     * <p>Requests repeat: members whose checksums differ request a pass at every checksum entry,
     * and each must have verified its data. A pass can take hours, and longer on one member than on
     * another. A requested pass therefore stays valid for twice its duration.
     */
    public CompletableFuture<Void> requestPass() {
        lock.lock();
        try {
            if (System.nanoTime() - validUntilNanos < 0) {
                return CompletableFuture.completedFuture(null);
            }
            var request = new CompletableFuture<Void>();
            pendingRequests.add(request);
            if (!passRequested && !scrubbing) schedulePass(Duration.ZERO);
            passRequested = true;
            return request;
        } finally {
            lock.unlock();
        }
    }

    public ScrubStats stats() {
        return new ScrubStats(bytes.get(), passes.get());
    }

    /** Replaces the pass that is scheduled, if any. The caller holds the lock. */
    private void schedulePass(Duration delay) {
        long ticket = ++latestTicket;
        tasks.cancelPending();
        tasks.schedule(() -> runPass(ticket), delay);
    }

    private void runPass(long ticket) {
        if (!beginPass(ticket)) return;
        long startNanos = System.nanoTime();
        boolean intact = false;
        try {
            List<CompletableFuture<Void>> requests = currentRequests();
            intact = pass.test(this);
            passes.incrementAndGet();
            if (intact && !requests.isEmpty()) completeRequests(requests, startNanos);
        } finally {
            endPass(startNanos, intact);
        }
    }

    private boolean beginPass(long ticket) {
        lock.lock();
        try {
            if (stopped || ticket != latestTicket) return false;
            scrubbing = true;
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void endPass(long startNanos, boolean intact) {
        lock.lock();
        try {
            scrubbing = false;
            if (passRequested) {
                schedulePass(Duration.ZERO);
            } else if (periodic || !pendingRequests.isEmpty()) {
                Duration next = nextInterval(interval, intact, !pendingRequests.isEmpty());
                schedulePass(next.minusNanos(System.nanoTime() - startNanos));
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns the time between the starts of the last pass and the next one. */
    static Duration nextInterval(Duration configured, boolean intact, boolean requested) {
        if (intact) return configured;
        Duration retry = requested ? REQUEST_RETRY : FAILURE_RETRY;
        return retry.compareTo(configured) < 0 ? retry : configured;
    }

    private List<CompletableFuture<Void>> currentRequests() {
        lock.lock();
        try {
            passRequested = false;
            return List.copyOf(pendingRequests);
        } finally {
            lock.unlock();
        }
    }

    private void completeRequests(List<CompletableFuture<Void>> requests, long startNanos) {
        lock.lock();
        try {
            if (stopped) return;
            long now = System.nanoTime();
            validUntilNanos = now + Math.max(VALIDITY_MIN_NANOS, 2 * (now - startNanos));
            pendingRequests.removeAll(requests);
        } finally {
            lock.unlock();
        }
        requests.forEach(request -> request.complete(null));
    }

    @Override
    public boolean acquire(long count) {
        long waitNanos = rate.reserve(count).toNanos();
        boolean running = sleepUntil(System.nanoTime() + waitNanos);
        if (running) bytes.addAndGet(count);
        return running;
    }

    /**
     * Sleeps until the given time. Shutdown does not use an interrupt, which would close the file
     * that is being opened.
     *
     * @return false if the scrubber is stopping
     */
    private boolean sleepUntil(long nanos) {
        lock.lock();
        try {
            for (long left = nanos - System.nanoTime();
                    !stopped && left > 0;
                    left = nanos - System.nanoTime()) {
                boolean unused = wakeUp.await(left, TimeUnit.NANOSECONDS);
            }
            return !stopped;
        } catch (InterruptedException interrupted) {
            return false;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Stops the running pass and waits for it. Must be called before the collections are closed.
     */
    @Override
    public void close() {
        lock.lock();
        try {
            stopped = true;
            wakeUp.signalAll();
        } finally {
            lock.unlock();
        }
        tasks.closeAndWait();
    }
}
