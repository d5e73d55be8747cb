package io.lynse.coordinator.shardclient.data;

import io.lynse.memory.RequestMemory;
import io.lynse.model.filter.Condition;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.Scorer;
import io.lynse.model.score.VectorScorer;

import org.jspecify.annotations.Nullable;

/**
 * Charges the large parts of outgoing messages before they are encoded. Close it after the call.
 */
public final class MessageMemory implements AutoCloseable {
    /** A part exists in the message and in its encoded form, or in the buffer of the transport. */
    private static final long COPIES = 2;

    private final RequestMemory memory;
    private long chargedBytes;

    private MessageMemory(RequestMemory memory, long messageBytes) {
        this.memory = memory;
        growTo(messageBytes);
    }

    /** Charges a filter for one message, if the filter is long. */
    public static MessageMemory ofFilter(@Nullable Condition where, RequestMemory memory) {
        return ofFilter(where, 1, memory);
    }

    /** Charges a filter for several messages, if the filter is long. */
    public static MessageMemory ofFilter(
            @Nullable Condition where, int messages, RequestMemory memory) {
        long bytes = where != null && where.isLong() ? where.utf8Bytes() : 0;
        return new MessageMemory(memory, messages * bytes);
    }

    /** Charges a scorer's vectors. A message has a copy for each repetition of an example. */
    static MessageMemory ofVectors(Scorer scorer, RequestMemory memory) {
        long bytes =
                scorer instanceof VectorScorer vectors
                        ? vectors.vectors().stream().mapToLong(QueryVector::bytes).sum()
                        : 0;
        return new MessageMemory(memory, bytes);
    }

    /** Raises the charge to that of a message of this size. */
    void growTo(long messageBytes) {
        long more = COPIES * messageBytes - chargedBytes;
        if (more <= 0) return;
        memory.countHeap(more);
        chargedBytes += more;
    }

    @Override
    public void close() {
        memory.uncountHeap(chargedBytes);
    }
}
