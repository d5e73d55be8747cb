package io.lynse.memory;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.jspecify.annotations.Nullable;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The memory that one request holds within the node's budgets: its body, the decoded data, and its
 * response. Small blocks are on the heap. Large blocks are off-heap, where they neither count
 * against the JVM's direct memory limit nor depend on garbage collection.
 *
 * <p>The memory is reference counted. It is freed once its creator has called {@link #close} and
 * everything that {@linkplain #retain retained} it has released it. For example, an entry may still
 * wait to be applied after its request has timed out. Freed blocks must not be accessed.
 *
 * <p>This class is thread-safe, but a growing block must be used by only one thread.
 */
public final class RequestMemory implements AutoCloseable {

    /** Blocks up to this size are always on the heap. */
    public static final int HEAP_BLOCK_BYTES_MAX = 1 << 20;

    /**
     * Blocks up to this size, such as a typical batch of rows, are on the heap while its budget is
     * mostly free. Freeing an off-heap block waits for a handshake with every thread of the JVM.
     */
    private static final int MEDIUM_BLOCK_BYTES_MAX = 4 << 20;

    /** Medium blocks leave three quarters of the heap budget to data that must be on the heap. */
    private static final int MEDIUM_BUDGET_DIVISOR = 4;

    /** A block must fit into one buffer. */
    public static final long BLOCK_BYTES_MAX = Integer.MAX_VALUE - 64L;

    private final MemoryBudget.@Nullable Share heap;
    private final MemoryBudget.@Nullable Share offHeap;
    private final List<Block> blocks = new ArrayList<>(0);
    private int references = 1;
    private volatile @Nullable Function<MemoryBudget.Share, Runnable> tracker;
    private volatile List<Runnable> untrack = List.of();

    private record Block(ByteBuffer bytes, Arena arena) {}

    public RequestMemory(MemoryBudget heap, MemoryBudget offHeap) {
        this.heap = heap.share();
        this.offHeap = offHeap.share();
    }

    private RequestMemory() {
        heap = null;
        offHeap = null;
    }

    /**
     * Returns memory without a budget, for small responses, tests and tools. It is entirely on the
     * heap and need not be freed.
     */
    public static RequestMemory unbounded() {
        return new RequestMemory();
    }

    /**
     * Returns empty memory with the same budgets, for one step of a long request. The caller must
     * close it.
     */
    public RequestMemory sibling() {
        if (heap == null || offHeap == null) return unbounded();
        var sibling = new RequestMemory(heap.budget(), offHeap.budget());
        Function<MemoryBudget.Share, Runnable> inherited = tracker;
        if (inherited != null) sibling.trackWith(inherited);
        return sibling;
    }

    /**
     * Counts this memory and its later siblings toward a query. Call it at most once.
     *
     * @param tracker registers a share, and returns the action that removes it
     */
    public void trackWith(Function<MemoryBudget.Share, Runnable> tracker) {
        if (heap == null || offHeap == null) return;
        this.tracker = tracker;
        untrack = List.of(tracker.apply(heap), tracker.apply(offHeap));
    }

    /**
     * Allocates a zeroed, little-endian block with position 0.
     *
     * @throws LynseException PayloadTooLarge if the block can never fit the budget; Overloaded if
     *     it does not fit now
     * @throws IllegalStateException if this memory is already freed, because the block would leak
     */
    public ByteBuffer allocate(long bytes) {
        if (bytes > BLOCK_BYTES_MAX) {
            throw new LynseException(new LynseError.PayloadTooLarge(bytes, BLOCK_BYTES_MAX));
        }
        MemoryBudget.Share share = offHeap;
        if (share == null || bytes <= HEAP_BLOCK_BYTES_MAX) {
            countHeap(bytes);
        } else if (!tryCountMediumBlock(bytes, share.budget())) {
            return whileRetained(() -> allocateOffHeap(bytes, share));
        }
        return ByteBuffer.allocate((int) bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private synchronized boolean tryCountMediumBlock(long bytes, MemoryBudget offHeapBudget) {
        if (heap == null) return true;
        requireNotFreed();
        MemoryBudget budget = heap.budget();
        // A small off-heap budget must still limit the blocks that would otherwise count against
        // it.
        long smallerBudget = Math.min(budget.bytesMax(), offHeapBudget.bytesMax());
        return bytes <= MEDIUM_BLOCK_BYTES_MAX
                && budget.usedBytes() + bytes <= smallerBudget / MEDIUM_BUDGET_DIVISOR
                && heap.tryGrow(bytes);
    }

    private ByteBuffer allocateOffHeap(long bytes, MemoryBudget.Share share) {
        share.grow(bytes);
        // The arena is shared because log and engine threads read the block. It is closed
        // explicitly, because off-heap memory does not trigger garbage collection.
        @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
        Arena arena = Arena.ofShared();
        try {
            ByteBuffer block =
                    arena.allocate(bytes, Long.BYTES).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
            synchronized (this) {
                blocks.add(new Block(block, arena));
            }
            return block;
        } catch (OutOfMemoryError outOfMemory) {
            // The system has less memory than the budget allows.
            arena.close();
            share.shrink(bytes);
            throw new LynseException(
                    new LynseError.Overloaded(
                            "cannot allocate " + bytes + " bytes: the system is out of memory",
                            Duration.ofSeconds(1)),
                    outOfMemory);
        }
    }

    /**
     * Allocates a larger block, copies the bytes before the old block's position, and frees the old
     * block. The new block's position is after the copied bytes.
     */
    public ByteBuffer grow(ByteBuffer old, long bytes) {
        ByteBuffer larger = allocate(bytes).put(old.flip());
        free(old);
        return larger;
    }

    /**
     * Charges heap memory that was allocated for the request to the budget.
     *
     * @throws LynseException as {@link #allocate}
     * @throws IllegalStateException if this memory is already freed
     */
    public void countHeap(long bytes) {
        if (heap == null || bytes <= 0) return;
        synchronized (this) {
            requireNotFreed();
            heap.grow(bytes);
        }
    }

    /** Returns previously charged heap memory to the budget. */
    public void uncountHeap(long bytes) {
        if (heap != null && bytes > 0) heap.shrink(bytes);
    }

    /** Adds a reference. The caller must {@link #release} it later. */
    public synchronized void retain() {
        requireNotFreed();
        references++;
    }

    private void requireNotFreed() {
        if (references == 0) {
            throw new IllegalStateException("The request's memory has already been freed");
        }
    }

    /**
     * Runs a task and keeps the blocks alive until it returns, even if the request ends in the
     * meantime.
     */
    public <T> T whileRetained(Supplier<T> work) {
        retain();
        try {
            return work.get();
        } finally {
            release();
        }
    }

    public void release() {
        List<Block> free;
        synchronized (this) {
            if (references == 0) {
                throw new IllegalStateException(
                        "The request's memory was released more often than it was retained");
            }
            if (--references > 0) return;
            free = List.copyOf(blocks);
            blocks.clear();
        }
        free.forEach(block -> block.arena.close());
        if (heap != null) heap.close();
        if (offHeap != null) offHeap.close();
        untrack.forEach(Runnable::run);
    }

    /** Releases the request's own reference. */
    @Override
    public void close() {
        release();
    }

    /**
     * Frees one block before the request ends.
     *
     * @throws IllegalArgumentException if the block is off-heap and does not belong to this memory
     */
    public void free(ByteBuffer old) {
        if (!old.isDirect() || offHeap == null) {
            uncountHeap(old.capacity());
            return;
        }
        Block block;
        synchronized (this) {
            block =
                    blocks.stream()
                            .filter(known -> known.bytes == old)
                            .findFirst()
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "The block does not belong to this request"));
            blocks.remove(block);
        }
        block.arena.close();
        offHeap.shrink(old.capacity());
    }
}
