package io.lynse.coordinator.shardclient;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.lynse.memory.RequestMemory;
import io.lynse.wire.v1.Chunk;
import java.nio.ByteBuffer;

/** Collects a chunked response into the memory of the waiting request. */
final class Download {

    private Download() {}

    /**
     * Reads all chunks into one buffer. On failure, cancels the call and frees the buffer.
     *
     * @throws io.lynse.error.LynseException PayloadTooLarge or Overloaded if the response does not fit in memory
     */
    static ByteBuffer all(BlockingClientCall<?, Chunk> call, RequestMemory memory) throws InterruptedException, StatusException {
        ByteBuffer all = memory.allocate(0);
        try {
            while (call.hasNext()) {
                ByteString data = call.read().getData();
                if (data.size() > all.remaining()) {
                    long needed = all.position() + (long) data.size();
                    all = memory.grown(all, Math.max(needed, Math.min(2L * all.capacity(), RequestMemory.BLOCK_BYTES_MAX)));
                }
                data.copyTo(all);
            }
        } catch (StatusException | InterruptedException | RuntimeException broken) {
            call.cancel("failed to receive the response", broken);
            memory.free(all); // the next attempt needs the memory
            throw broken;
        }
        return all.flip();
    }
}
