package io.lynse.engine.collection;

import io.lynse.storage.dataset.ScrubRateLimiter;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Lets a verification work a fifth of the time while the read load is high, and otherwise at full
 * speed. A share of the time suits any disk, which a rate in bytes would not. Not thread-safe.
 */
final class VerificationPacer implements ScrubRateLimiter {

    static final int PAUSE_FACTOR = 4;

    /** A stalled disk or a garbage collection must not cause a long pause. */
    static final Duration PAUSE_MAX = Duration.ofMillis(200);

    private final BooleanSupplier isReadLoadHigh;
    private final LongSupplier nanoClock;
    private final LongConsumer sleep;
    private long resumedNanos;

    VerificationPacer(BooleanSupplier isReadLoadHigh) {
        this(isReadLoadHigh, System::nanoTime, LockSupport::parkNanos);
    }

    VerificationPacer(BooleanSupplier isReadLoadHigh, LongSupplier nanoClock, LongConsumer sleep) {
        this.isReadLoadHigh = isReadLoadHigh;
        this.nanoClock = nanoClock;
        this.sleep = sleep;
        resumedNanos = nanoClock.getAsLong();
    }

    @Override
    public boolean acquire(long bytes) {
        long workedNanos = nanoClock.getAsLong() - resumedNanos;
        if (isReadLoadHigh.getAsBoolean())
            sleep.accept(Math.min(PAUSE_FACTOR * workedNanos, PAUSE_MAX.toNanos()));
        resumedNanos = nanoClock.getAsLong();
        return true;
    }
}
