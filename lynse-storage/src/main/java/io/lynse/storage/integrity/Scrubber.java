package io.lynse.storage.integrity;

import io.lynse.storage.dataset.ScrubPace;
import io.lynse.storage.resource.RateLimit;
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
 * Rereads all data of one store periodically, to detect silent disk corruption before a query does. Passes run on the
 * process's scrub thread, within its rate limit. The dataset makes a corrupt collection unavailable.
 */
public final class Scrubber implements ScrubPace, AutoCloseable {

    private static final long PASS_LEAST_NANOS = Duration.ofSeconds(10).toNanos(); // between the starts of consecutive passes

    private static final long GOOD_LEAST_NANOS = Duration.ofMinutes(1).toNanos();

    private final Predicate<ScrubPace> pass;
    private final TaskGroup tasks;
    private final RateLimit rate;
    private final boolean continuous;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ending = lock.newCondition();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong passes = new AtomicLong();
    private final List<CompletableFuture<Void>> asked = new ArrayList<>();
    private boolean hurry; // a pass was requested after the current one began
    private long goodUntil = System.nanoTime();
    private boolean stopped;
    private boolean scrubbing;
    private boolean scrubbedBefore;
    private long latestTicket; // identifies the pass that was scheduled last

    /** @param pass reads all data once at the given pace, and returns whether it is intact */
    public Scrubber(Predicate<ScrubPace> pass, StorageResources resources) {
        this.pass = pass;
        tasks = resources.newScrubTasks();
        rate = resources.scrubRate();
        continuous = resources.scrubsContinuously();
    }

    public void start() {
        lock.lock();
        try {
            if (continuous) schedulePass(0);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Requests a pass. The future completes when a pass that starts after this call finds no corruption.
     *
     * <p>Requests repeat: members whose checksums differ request a pass at every checksum entry, and each must have verified its data. A pass can take hours, and longer on one member than on another. A requested pass therefore stays valid for twice its duration.
     */
    public CompletableFuture<Void> readAgain() {
        lock.lock();
        try {
            if (System.nanoTime() - goodUntil < 0) return CompletableFuture.completedFuture(null);
            var sound = new CompletableFuture<Void>();
            asked.add(sound);
            if (!hurry && !scrubbing) schedulePass(0);
            hurry = true;
            return sound;
        } finally {
            lock.unlock();
        }
    }

    public Scrubbed scrubbed() {
        return new Scrubbed(bytes.get(), passes.get());
    }

    /** Replaces the pass that is scheduled, if any. The caller holds the lock. */
    private void schedulePass(long delayNanos) {
        long ticket = ++latestTicket;
        tasks.schedule(() -> runPass(ticket), Duration.ofNanos(delayNanos));
    }

    private void runPass(long ticket) {
        if (!beginPass(ticket)) return;
        long begun = System.nanoTime();
        try {
            List<CompletableFuture<Void>> answers = questions();
            if (pass.test(this) && !answers.isEmpty()) answer(answers, begun);
        } finally {
            endPass(begun);
        }
    }

    private boolean beginPass(long ticket) {
        lock.lock();
        try {
            if (stopped || ticket != latestTicket) return false;
            if (scrubbedBefore) passes.incrementAndGet();
            scrubbedBefore = true;
            scrubbing = true;
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void endPass(long begun) {
        lock.lock();
        try {
            scrubbing = false;
            if (hurry) schedulePass(0);
            else if (continuous || !asked.isEmpty()) schedulePass(begun + PASS_LEAST_NANOS - System.nanoTime());
        } finally {
            lock.unlock();
        }
    }

    private List<CompletableFuture<Void>> questions() {
        lock.lock();
        try {
            hurry = false;
            return List.copyOf(asked);
        } finally {
            lock.unlock();
        }
    }

    private void answer(List<CompletableFuture<Void>> answers, long begun) {
        lock.lock();
        try {
            if (stopped) return;
            long now = System.nanoTime();
            goodUntil = now + Math.max(GOOD_LEAST_NANOS, 2 * (now - begun));
            asked.removeAll(answers);
        } finally {
            lock.unlock();
        }
        answers.forEach(sound -> sound.complete(null));
    }

    @Override
    public boolean take(long count) {
        long waitNanos = rate.take(count).toNanos();
        boolean goesOn = sleepUntil(System.nanoTime() + waitNanos);
        if (goesOn) bytes.addAndGet(count);
        return goesOn;
    }

    /**
     * Sleeps until the given time. Shutdown does not use an interrupt, which would close the file that is being opened.
     *
     * @return false if the scrubber is stopping
     */
    private boolean sleepUntil(long nanos) {
        lock.lock();
        try {
            for (long left = nanos - System.nanoTime(); !stopped && left > 0; left = nanos - System.nanoTime()) {
                boolean unused = ending.await(left, TimeUnit.NANOSECONDS);
            }
            return !stopped;
        } catch (InterruptedException stray) {
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Stops the scrub thread and waits for it. Must be called before the collections are closed. */
    @Override
    public void close() {
        lock.lock();
        try {
            stopped = true;
            ending.signalAll();
        } finally {
            lock.unlock();
        }
        tasks.closeAndWait();
    }
}
