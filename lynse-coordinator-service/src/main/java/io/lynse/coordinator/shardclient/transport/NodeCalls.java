package io.lynse.coordinator.shardclient.transport;

import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.ShardGrpc;

import java.nio.ByteBuffer;
import java.util.function.Function;

/** Runs calls on one node, and translates their failures to {@link LynseException}. */
public final class NodeCalls {

    private final NodeAddress address;
    private final NodeTransports transports;

    public NodeCalls(NodeAddress address, NodeTransports transports) {
        this.address = address;
        this.transports = transports;
    }

    /** Sends a request in chunks, and collects the chunks of the response in {@code memory}. */
    public static ByteBuffer exchange(
            BlockingClientCall<Chunk, Chunk> call, BulkMessage request, RequestMemory memory)
            throws StatusException, InterruptedException {
        ChunkedUpload.send(request, call, chunk -> Chunk.newBuilder().setData(chunk).build());
        return ChunkedDownload.readAll(call, memory);
    }

    public ShardGrpc.ShardBlockingV2Stub stub(Deadline deadline) {
        return transports.stub(transports.current(), deadline);
    }

    public interface Call<T> {
        T get() throws StatusException, InterruptedException, InvalidProtocolBufferException;
    }

    public <T> T call(CallErrors.Kind kind, Call<T> call) {
        try {
            return call.get();
        } catch (StatusException | StatusRuntimeException failed) {
            throw CallErrors.of(address, kind, failed);
        } catch (InvalidProtocolBufferException malformed) {
            throw malformedResponse(malformed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.OutcomeUnknown("this coordinator is stopping"), interrupted);
        }
    }

    /**
     * Decodes part of a response. Decoding is a pure function, so any failure means that the node
     * sent malformed data.
     */
    public <M, T> T decode(M message, Function<M, T> decoder) {
        try {
            return decoder.apply(message);
        } catch (RuntimeException malformed) {
            throw malformedResponse(malformed);
        }
    }

    private LynseException malformedResponse(Exception malformed) {
        return new LynseException(
                new LynseError.Internal(address + " sent a malformed response"), malformed);
    }
}
