package io.lynse.coordinator.write;

import io.lynse.model.row.Ids;

/**
 * The integer ids of one collection that this coordinator may assign. Ids come from blocks that the
 * cluster metadata allocates permanently. The first block has exactly the requested size, and later
 * blocks double up to a limit. A small collection therefore has no gaps in its ids, and a bulk load
 * needs few proposals. If the response to an allocation is lost, that block is skipped.
 *
 * <p>This is a pure state machine with no I/O, threads or clock. Not thread-safe.
 */
public final class IdBlock {

    /** The result of a request for ids. */
    public sealed interface Next {
        record Taken(Ids.Range ids) implements Next {}

        /**
         * The caller must find the lowest id above all stored rows of the collection and pass it to
         * {@link #setFirstFreeId}.
         */
        record NeedsFirstFreeId() implements Next {}

        /**
         * The caller must allocate {@code count} ids, none below {@code atLeast}, in the metadata,
         * and call {@link #onAllocated} on success.
         */
        record NeedsAllocation(long count, long atLeast) implements Next {}
    }

    private static final long BLOCK_SIZE_MAX = 8192;

    private long next;
    private long end;
    private long lastBlockSize;
    private long atLeast = -1;

    /**
     * Takes {@code count} consecutive ids (at least 1), or returns what the caller must do first.
     */
    public Next take(int count) {
        if (atLeast < 0) return new Next.NeedsFirstFreeId();
        long missing = count - (end - next);
        if (missing > 0) {
            return new Next.NeedsAllocation(
                    Math.max(missing, Math.min(2 * lastBlockSize, BLOCK_SIZE_MAX)), atLeast);
        }
        var taken = new Ids.Range(next, count);
        next += count;
        return new Next.Taken(taken);
    }

    public void setFirstFreeId(long lowestFree) {
        atLeast = lowestFree;
    }

    public void onAllocated(long first, long count) {
        // Another coordinator allocated in between, so skip the rest of the old block.
        if (first != end) next = first;
        end = first + count;
        lastBlockSize = count;
    }
}
