package io.lynse.engine.vector.kernels;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Distributes a range in chunks to the threads of one scan, so that a slow core does not delay the
 * others. The thread that creates the cursor must take chunks until none is left. Other threads get
 * no further chunk when other work is waiting for them. Thread-safe.
 */
public final class RangeCursor {

    private static final int CHUNKS_PER_WORKER = 16;

    private final Thread owner = Thread.currentThread();
    private final AtomicLong next = new AtomicLong();
    private final BooleanSupplier contended;
    private final int size;
    private final int chunk;

    /**
     * @param contended returns whether other work is waiting for a thread
     */
    public RangeCursor(int size, int workers, BooleanSupplier contended) {
        this.size = size;
        this.contended = contended;
        chunk = Math.max(1, workers == 1 ? size : size / (workers * CHUNKS_PER_WORKER));
    }

    /** Returns the start of the next chunk, or -1 if the calling thread should stop. */
    public int claim() {
        if (!Thread.currentThread().equals(owner) && contended.getAsBoolean()) return -1;
        long from = next.getAndAdd(chunk);
        return from < size ? (int) from : -1;
    }

    /** Returns the exclusive end of the chunk that starts at {@code from}. */
    public int end(int from) {
        return (int) Math.min(size, (long) from + chunk);
    }
}
