package io.lynse.coordinator.routing;

import java.util.concurrent.atomic.LongAdder;

/** Counts shard group reads since startup. Thread-safe. */
public final class ReadCounts {

    private final LongAdder byPrimary = new LongAdder();
    private final LongAdder byReplica = new LongAdder();
    private final LongAdder unconfirmed = new LongAdder();
    private final LongAdder retried = new LongAdder();
    private final LongAdder hedged = new LongAdder();

    void recordServed(boolean isPrimary) {
        (isPrimary ? byPrimary : byReplica).increment();
    }

    void unconfirmed() {
        unconfirmed.increment();
    }

    void retried() {
        retried.increment();
    }

    void hedged() {
        hedged.increment();
    }

    public long byPrimary() {
        return byPrimary.sum();
    }

    public long byReplica() {
        return byReplica.sum();
    }

    /** Returns the number of reads that were marked as unconfirmed. */
    public long unconfirmedReads() {
        return unconfirmed.sum();
    }

    /** Returns the number of attempts after the first, over all reads. */
    public long retries() {
        return retried.sum();
    }

    /** Returns the number of late reads that were also sent to a second member. */
    public long hedges() {
        return hedged.sum();
    }
}
