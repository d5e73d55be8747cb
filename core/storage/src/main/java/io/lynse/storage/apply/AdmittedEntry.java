package io.lynse.storage.apply;

import io.lynse.storage.entry.ParsedEntry;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An entry with reserved capacity in the apply queue. The reservation lasts until the entry is
 * applied, or until it is closed without being appended.
 */
public final class AdmittedEntry implements AutoCloseable {

    private final ParsedEntry entry;
    private final long bytes;
    private final QueueBudget budget;
    private final AtomicBoolean transferred = new AtomicBoolean();

    AdmittedEntry(ParsedEntry entry, long bytes, QueueBudget budget) {
        this.entry = entry;
        this.bytes = bytes;
        this.budget = budget;
    }

    public ParsedEntry entry() {
        return entry;
    }

    /** Returns the number of reserved bytes. */
    long bytes() {
        return bytes;
    }

    /** Records that the entry was appended. The apply thread then releases the reservation. */
    void markAppended() {
        transferred.set(true);
    }

    /** Releases the reservation unless the entry was appended. Idempotent. */
    @Override
    public void close() {
        if (transferred.compareAndSet(false, true)) budget.release(bytes);
    }
}
