package io.lynse.ingest;

import io.lynse.memory.RequestMemory;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Allocates the parts of one request. A large request takes its parts from a few large blocks,
 * because freeing an off-heap block holds the carrier for a handshake with every thread of the JVM.
 * Not thread-safe.
 */
final class PartMemory {
    private static final int BLOCK_BYTES_MAX = 8 << 20;

    /** A request below this size has one block for each part, and these are mostly on the heap. */
    private static final int SHARING_BYTES_MIN = 8 << 20;

    private final RequestMemory memory;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long allocatedBytes;

    PartMemory(RequestMemory memory) {
        this.memory = memory;
    }

    /**
     * Returns a little-endian buffer of exactly this size.
     *
     * @param blockBytesMin the least size of a new block, whose rest serves later parts
     */
    ByteBuffer allocate(int bytes, int blockBytesMin) {
        if (bytes > block.remaining()) {
            long shared =
                    allocatedBytes < SHARING_BYTES_MIN
                            ? 0
                            : Math.min(allocatedBytes / 2, BLOCK_BYTES_MAX);
            block = memory.allocate(Math.max(Math.max(bytes, blockBytesMin), shared));
            allocatedBytes += block.capacity();
        }
        ByteBuffer part = block.slice(block.position(), bytes).order(ByteOrder.LITTLE_ENDIAN);
        block.position(block.position() + bytes);
        return part;
    }
}
