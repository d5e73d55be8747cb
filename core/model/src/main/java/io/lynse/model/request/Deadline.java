package io.lynse.model.request;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The point on this process's monotonic clock by which a request must complete.
 *
 * @param control expires the deadline early if it cancels the request
 */
public record Deadline(long atNanos, LongSupplier clock, QueryControl control) {

    /** Creates a deadline that cannot be cancelled. */
    public Deadline(long atNanos, LongSupplier clock) {
        this(atNanos, clock, QueryControl.NONE);
    }

    public static Deadline after(Duration time) {
        return after(time, System::nanoTime);
    }

    public static Deadline after(Duration time, LongSupplier clock) {
        return new Deadline(clock.getAsLong() + time.toNanos(), clock);
    }

    /** Returns this deadline, which also expires when the control cancels the request. */
    public Deadline controlledBy(QueryControl control) {
        return new Deadline(atNanos, clock, control);
    }

    public long remainingNanos() {
        return control.isCancelled() ? 0 : Math.max(0, atNanos - clock.getAsLong());
    }

    public long remainingMillis() {
        return TimeUnit.NANOSECONDS.toMillis(remainingNanos());
    }

    public boolean passed() {
        return remainingNanos() == 0;
    }

    /** Returns the earlier of this deadline and the given duration from now. */
    public Deadline atMost(Duration time) {
        if (time.toNanos() >= remainingNanos()) return this;
        return new Deadline(clock.getAsLong() + time.toNanos(), clock, control);
    }
}
