package io.lynse.coordinator.shardclient.transport;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.BlockingClientCall;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.ChunkStream;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.function.Function;

/**
 * Sends a message in chunks. Each chunk is created when the transport is ready for it, so only one
 * chunk of a large off-heap message is on the heap at a time. The message is not modified and can
 * be sent again.
 */
public final class ChunkedUpload {

    /**
     * Less than half a G1 region at a 512 MB heap. Larger arrays would be humongous allocations
     * that take whole regions.
     */
    private static final int CHUNK_BYTES = 256 << 10;

    private static final ClientInterceptor ALWAYS_READY =
            new ClientInterceptor() {
                @Override
                public <Q, R> ClientCall<Q, R> interceptCall(
                        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                        @Override
                        public boolean isReady() {
                            return true;
                        }
                    };
                }
            };

    private ChunkedUpload() {}

    /**
     * Returns the stub for the upload of a message. A single chunk needs no flow control, so it
     * leaves together with the call's headers instead of waiting for the transport's thread.
     */
    public static <S extends AbstractStub<S>> S stubFor(long messageBytes, S stub) {
        return messageBytes <= CHUNK_BYTES ? stub.withInterceptors(ALWAYS_READY) : stub;
    }

    /**
     * Returns when the whole message is sent or the call is closed. The caller reads from the call
     * to get the outcome.
     *
     * @param request wraps a chunk in the call's request message
     */
    public static <Q> void send(
            BulkMessage message, BlockingClientCall<Q, ?> call, Function<ByteString, Q> request)
            throws StatusException, InterruptedException {
        try {
            message.writeTo(
                    new ChunkStream(
                            message.size(),
                            CHUNK_BYTES,
                            chunk -> offer(call, request.apply(chunk))));
        } catch (CallEndedException ended) {
            ended.rethrow();
            return;
        } catch (IOException | RuntimeException failure) {
            call.cancel("failed to send the complete message", failure);
            throw failure instanceof RuntimeException bug
                    ? bug
                    : new IllegalStateException(failure);
        }
        call.halfClose();
    }

    private static <Q> void offer(BlockingClientCall<Q, ?> call, Q request)
            throws CallEndedException {
        try {
            if (!call.write(request)) throw new CallEndedException(null);
        } catch (StatusException | InterruptedException cause) {
            throw new CallEndedException(cause);
        }
    }

    /** Propagates the end of a call through the output stream that is being written. */
    private static final class CallEndedException extends IOException {

        CallEndedException(@Nullable Exception cause) {
            super(cause);
        }

        void rethrow() throws StatusException, InterruptedException {
            switch (getCause()) {
                case StatusException status -> throw status;
                case InterruptedException interrupted -> throw interrupted;
                case null, default -> {} // The call is closed. The next read returns its status.
            }
        }
    }
}
