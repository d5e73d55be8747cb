package io.lynse.coordinator.shardclient;

import com.google.protobuf.ByteString;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.ChunkStream;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends a message in chunks. Each chunk is created when the transport is ready for it, so only one chunk of a large off-heap message is on the heap at a time. The message is not modified and can be sent again. */
final class Upload {

    /** Less than half a G1 region at a 512 MB heap. Larger arrays would be humongous allocations that take whole regions. */
    private static final int CHUNK_BYTES = 256 << 10;

    private Upload() {}

    /**
     * Returns when the whole message is sent or the call is closed. The caller reads from the call to get the outcome.
     *
     * @param request wraps a chunk in the call's request message
     */
    static <Q> void send(BulkMessage message, BlockingClientCall<Q, ?> call, Function<ByteString, Q> request)
            throws StatusException, InterruptedException {
        try {
            message.writeTo(new ChunkStream(message.size(), CHUNK_BYTES, chunk -> offer(call, request.apply(chunk))));
        } catch (Ended ended) {
            ended.rethrow();
            return;
        } catch (IOException | RuntimeException broken) {
            call.cancel("failed to send the complete message", broken);
            throw broken instanceof RuntimeException bug ? bug : new IllegalStateException(broken);
        }
        call.halfClose();
    }

    private static <Q> void offer(BlockingClientCall<Q, ?> call, Q request) throws Ended {
        try {
            if (!call.write(request)) throw new Ended(null);
        } catch (StatusException | InterruptedException why) {
            throw new Ended(why);
        }
    }

    /** Propagates the end of a call through the output stream that is being written. */
    private static final class Ended extends IOException {

        Ended(@Nullable Exception why) {
            super(why);
        }

        void rethrow() throws StatusException, InterruptedException {
            switch (getCause()) {
                case StatusException status -> throw status;
                case InterruptedException stopped -> throw stopped;
                case null, default -> {} // The call is closed. The next read returns its status.
            }
        }
    }
}
