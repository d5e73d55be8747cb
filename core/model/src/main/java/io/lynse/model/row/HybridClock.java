package io.lynse.model.row;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A hybrid logical clock, with wall-clock milliseconds in the upper 48 bits and a counter in the
 * lower 16. Timestamps strictly increase, even if the wall clock goes back, and exceed every
 * observed timestamp.
 *
 * <p>This class is thread-safe. See Kulkarni et al., "Logical Physical Clocks", 2014.
 */
public final class HybridClock {

    private final LongSupplier wallMillis;
    private final AtomicLong last = new AtomicLong();

    public HybridClock(LongSupplier wallMillis) {
        this.wallMillis = wallMillis;
    }

    /** Returns a timestamp that is greater than all those returned or observed before. */
    public long next() {
        long now = wallMillis.getAsLong() << 16;
        return last.updateAndGet(previous -> Math.max(previous + 1, now));
    }

    /** Ensures that all later timestamps are greater than the given one from another node. */
    public void observe(long stamp) {
        last.accumulateAndGet(stamp, Math::max);
    }
}
