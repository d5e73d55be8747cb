package io.lynse.shard.replica;

import io.lynse.model.Deadline;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The end of a node's work, as coordinators see it: they are told by their probes, and while they still come, another member may be made
 * the primary. Safe for use by several threads.
 */
final class Leaving {

    private static final Duration LOOK = Duration.ofMillis(5);

    /** Without a probe for that long, or for twice the last time between two, nobody is there who could have another member lead. */
    private static final long UNHEARD_NANOS_MIN = Duration.ofSeconds(2).toNanos();

    /** Without a probe for that long the cluster is stopped as a whole, or it was given up: a coordinator that restarts is back by then. */
    private static final long ABANDONED_NANOS = Duration.ofSeconds(30).toNanos();

    private final LongSupplier nanos;
    private volatile boolean begun;
    private volatile long probedAt;
    private volatile long between;

    Leaving(LongSupplier nanos) {
        this.nanos = nanos;
        probedAt = nanos.getAsLong();
    }

    /** A coordinator looked at this node. */
    void probed() {
        long now = nanos.getAsLong();
        between = now - probedAt;
        probedAt = now;
    }

    /** Whether no coordinator looks at this node any more, so that nothing it waits for will come. */
    boolean isAbandoned() {
        return unheardFor(patience(ABANDONED_NANOS));
    }

    private long patience(long least) {
        return Math.max(least, 2 * between);
    }

    private boolean unheardFor(long time) {
        return nanos.getAsLong() - probedAt >= time;
    }

    boolean begun() {
        return begun;
    }

    /** Begins, and waits as long as {@code leads} and a coordinator is there, at most {@code longest}. */
    void begin(BooleanSupplier leads, Duration longest) {
        probedAt = nanos.getAsLong(); // the next probe is the first that tells
        long patience = patience(UNHEARD_NANOS_MIN); // by the pace until now: the first probe from here on comes sooner than the next
        begun = true;
        until(() -> !leads.getAsBoolean() || unheardFor(patience), Deadline.after(longest));
    }

    /** @return whether it was so before the deadline, and before the thread was interrupted */
    static boolean until(BooleanSupplier done, Deadline deadline) {
        while (!done.getAsBoolean()) {
            if (deadline.passed()) return false;
            try {
                Thread.sleep(LOOK);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }
}
