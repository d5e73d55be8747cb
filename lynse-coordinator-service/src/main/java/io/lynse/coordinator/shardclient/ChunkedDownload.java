package io.lynse.coordinator.shardclient;

import com.google.protobuf.ByteString;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.lynse.memory.RequestMemory;
import io.lynse.wire.v1.Chunk;

import java.nio.ByteBuffer;

/** Collects a chunked response into the memory of the waiting request. */
final class ChunkedDownload {

    private ChunkedDownload() {}

    /**
     * Reads all chunks into one buffer. On failure, cancels the call and frees the buffer.
     *
     * @throws io.lynse.error.LynseException PayloadTooLarge or Overloaded if the response does not
     *     fit in memory
     */
    static ByteBuffer readAll(BlockingClientCall<?, Chunk> call, RequestMemory memory)
            throws InterruptedException, StatusException {
        ByteBuffer buffer = memory.allocate(0);
        try {
            while (call.hasNext()) {
                ByteString data = call.read().getData();
                if (data.size() > buffer.remaining()) {
                    long needed = buffer.position() + (long) data.size();
                    buffer =
                            memory.grow(
                                    buffer,
                                    Math.max(
                                            needed,
                                            Math.min(
                                                    2L * buffer.capacity(),
                                                    RequestMemory.BLOCK_BYTES_MAX)));
                }
                data.copyTo(buffer);
            }
        } catch (StatusException | InterruptedException | RuntimeException failure) {
            call.cancel("failed to receive the response", failure);
            memory.free(buffer); // the next attempt needs the memory
            throw failure;
        }
        return buffer.flip();
    }
}
