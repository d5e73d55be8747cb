package io.lynse.shard.grpc;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * Decides whether a small read of one member may run on its caller's thread, which saves two thread
 * hand-offs. Such a caller cannot leave a hung disk. A read therefore runs inline only if another
 * read has just been fast, and no inline read is overdue. A disk that hangs holds at most one read
 * per slot. Thread-safe.
 */
final class InlineReads {

    static final int NO_SLOT = -1;

    private static final long FAST_NANOS = Duration.ofMillis(10).toNanos();
    private static final long RECENT_NANOS = Duration.ofMillis(20).toNanos();
    private static final long FREE = Long.MIN_VALUE;

    private final LongSupplier nanos;
    private final AtomicLongArray startedAtNanos;
    private volatile long fastEndNanos;

    /**
     * Creates the state of a member that has served no read.
     *
     * @param slots the maximum number of concurrent inline reads
     */
    InlineReads(int slots, LongSupplier nanos) {
        this.nanos = nanos;
        startedAtNanos = new AtomicLongArray(slots);
        for (int slot = 0; slot < slots; slot++) startedAtNanos.set(slot, FREE);
        fastEndNanos = nanos.getAsLong() - RECENT_NANOS;
    }

    long now() {
        return nanos.getAsLong();
    }

    /** Returns the slot of an inline read, or {@link #NO_SLOT} if the read needs its own thread. */
    int tryBegin(long now) {
        if (now - fastEndNanos >= RECENT_NANOS) return NO_SLOT;
        int free = NO_SLOT;
        for (int slot = 0; slot < startedAtNanos.length(); slot++) {
            long started = startedAtNanos.get(slot);
            if (started == FREE) {
                free = slot;
            } else if (now - started >= FAST_NANOS) {
                return NO_SLOT;
            }
        }
        return free != NO_SLOT && startedAtNanos.compareAndSet(free, FREE, now) ? free : NO_SLOT;
    }

    /** Records the end of any read, with the result of its {@link #tryBegin}. */
    void end(int slot, long startNanos, boolean succeeded) {
        if (slot != NO_SLOT) startedAtNanos.set(slot, FREE);
        long now = now();
        if (succeeded && now - startNanos < FAST_NANOS) fastEndNanos = now;
    }
}
