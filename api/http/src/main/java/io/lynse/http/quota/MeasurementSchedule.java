package io.lynse.http.quota;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Runs one measurement at a time, and only when a write asks for it. All keys share the
 * measurements, so their cost does not grow with the number of keys. Thread-safe.
 */
final class MeasurementSchedule {
    /** From this age, a write starts a measurement in the background. */
    private static final Duration REFRESH_AGE = Duration.ofSeconds(5);

    /** From this age, a write waits for the measurement. */
    private static final Duration AGE_MAX = Duration.ofSeconds(30);

    private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    private static final int PAUSE_FACTOR = 4;
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    /**
     * A finished measurement.
     *
     * @param pauseEndNanos the earliest start of the next one
     */
    record Run(long startNanos, long pauseEndNanos, boolean isComplete) {}

    private final BooleanSupplier measure;
    private final LongSupplier nanos;
    private volatile @Nullable Run last;

    @GuardedBy("this")
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    /**
     * Creates the schedule.
     *
     * @param measure returns whether the measurement was complete
     */
    MeasurementSchedule(BooleanSupplier measure, LongSupplier nanos) {
        this.measure = measure;
        this.nanos = nanos;
    }

    @Nullable Run last() {
        return last;
    }

    Duration ageOf(Run run) {
        return Duration.ofNanos(nanos.getAsLong() - run.startNanos);
    }

    /** Keeps the measurement recent. Blocks only after a time without writes. */
    void beforeWrite() {
        Run run = last;
        if (run == null || ageOf(run).compareTo(AGE_MAX) >= 0) {
            await(start(), Deadline.after(WAIT_MAX));
        } else if (ageOf(run).compareTo(REFRESH_AGE) >= 0) {
            CompletableFuture<Void> _ = start();
        }
    }

    /** Returns whether a measurement could start without a pause. */
    boolean isDue() {
        Run run = last;
        return run == null || nanos.getAsLong() - run.pauseEndNanos >= 0;
    }

    /** Waits a limited time for a measurement that begins after this call. */
    void awaitNext() {
        long now = nanos.getAsLong();
        Deadline wait = Deadline.after(WAIT_MAX);
        while (await(start(), wait)) {
            if (last instanceof Run run && run.startNanos - now >= 0) return;
        }
    }

    private synchronized CompletableFuture<Void> start() {
        if (running.isDone())
            running =
                    CompletableFuture.runAsync(
                            this::run, Thread.ofVirtual().name("lynse-storage-quotas")::start);
        return running;
    }

    private void run() {
        if (last instanceof Run previous)
            LockSupport.parkNanos(previous.pauseEndNanos - nanos.getAsLong());
        long start = nanos.getAsLong();
        boolean isComplete = measure.getAsBoolean();
        long end = nanos.getAsLong();
        long pause =
                Math.clamp(
                        PAUSE_FACTOR * (end - start), PAUSE_MIN.toNanos(), REFRESH_AGE.toNanos());
        last = new Run(start, end + pause, isComplete);
    }

    /** Returns false if the measurement has not ended in time. */
    private static boolean await(Future<Void> measurement, Deadline wait) {
        try {
            measurement.get(wait.remainingNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException slow) {
            return false;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException bug) {
            throw new IllegalStateException("cannot measure the stored data", bug);
        }
    }
}
