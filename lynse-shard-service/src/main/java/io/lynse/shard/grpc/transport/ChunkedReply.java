package io.lynse.shard.grpc.transport;

import com.google.protobuf.ByteString;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.lynse.memory.RequestMemory;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.ChunkStream;
import io.lynse.wire.v1.Chunk;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Sends a response that may exceed one message in chunks of at most 1 MiB, {@linkplain
 * FlowControlledReply with flow control}.
 */
public final class ChunkedReply {

    private static final int CHUNK_BYTES_MAX = 1 << 20;

    private final FlowControlledReply<Chunk> call;
    private final int chunkBytesMax;

    /** Must be called before the service method returns. */
    public ChunkedReply(StreamObserver<Chunk> reply) {
        this(reply, CHUNK_BYTES_MAX);
    }

    public ChunkedReply(StreamObserver<Chunk> reply, int chunkBytesMax) {
        this.call = new FlowControlledReply<>(reply);
        this.chunkBytesMax = chunkBytesMax;
    }

    /**
     * Builds the response and sends it. If building it fails, the call ends with that error.
     *
     * @param memory holds the response, and is closed after sending
     */
    public void send(Executor executor, RequestMemory memory, Supplier<BulkMessage> response) {
        executor.execute(
                Context.current()
                        .wrap(() -> {
                            try (memory) {
                                BulkMessage message = response.get();
                                message.writeTo(
                                        new ChunkStream(message.size(), chunkBytesMax, this::emit));
                                call.complete();
                            } catch (IOException disconnected) {
                                // The caller disconnected or its deadline passed, so there
                                // is no one to notify.
                            } catch (RuntimeException failure) {
                                call.fail(failure);
                            } catch (Error fatal) { // for example out of direct memory;
                                // otherwise the caller would wait
                                // until its deadline
                                call.fail(
                                        new IllegalStateException(
                                                "failed to build the response", fatal));
                                throw fatal;
                            }
                        }));
    }

    public void fail(RuntimeException failure) {
        call.fail(failure);
    }

    private void emit(ByteString chunk) throws IOException {
        call.send(Chunk.newBuilder().setData(chunk).build());
    }
}
