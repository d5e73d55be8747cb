package io.lynse.engine;

import static org.awaitility.Awaitility.await;

import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushPhase;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Pauses a background flush between two phases while a test inspects the collection. The gate opens
 * automatically when anything waits for the flush: an entry that needs memtable capacity, a
 * checkpoint, or shutdown.
 */
public final class FlushGate implements FlushObserver {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final int POLLS_PER_CHANGE = 1_000;

    private @Nullable FlushPhase closedAt;
    private boolean held;

    public synchronized void open() {
        closedAt = null;
        notifyAll();
    }

    /** Returns whether a flush is paused at this gate. */
    public synchronized boolean isHolding() {
        return held;
    }

    /**
     * Triggers a flush and returns when it is paused at the given phase.
     *
     * @param change writes a row to the memtable, so that there is something to flush
     * @param requestFlush requests a flush
     */
    public void hold(FlushPhase phase, Runnable change, Runnable requestFlush) {
        var polls = new AtomicInteger();
        await().atMost(TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    if (isOpen()) {
                        closeAt(phase);
                        change.run();
                    } else if (polls.incrementAndGet() % POLLS_PER_CHANGE == 0 && !isHolding()) {
                        // A checkpoint flushes without this gate, and may have taken the
                        // row.
                        change.run();
                    }
                    // Request again, in case an earlier flush has just ended.
                    requestFlush.run();
                    return isHolding();
                });
    }

    @Override
    public synchronized void onPhase(FlushPhase phase) {
        held = phase == closedAt;
        while (phase == closedAt) {
            try {
                wait();
            } catch (InterruptedException interrupted) {
                closedAt = null;
            }
        }
        held = false;
    }

    @Override
    public void onWait() {
        open();
    }

    private synchronized void closeAt(FlushPhase phase) {
        closedAt = phase;
    }

    private synchronized boolean isOpen() {
        return closedAt == null;
    }
}
