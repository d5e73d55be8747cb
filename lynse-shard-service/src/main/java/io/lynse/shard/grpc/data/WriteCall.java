package io.lynse.shard.grpc.data;

import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.entry.ReplicatedWriter.Conditions;
import io.lynse.shard.grpc.transport.Fences;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.membership.Fence;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteHeader;
import io.lynse.wire.v1.WriteReply;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Receives one write: a header with the size, followed by the bytes of one log entry. The entry is
 * received in full before it is appended, so a slow caller delays no other write. Its memory is
 * reserved up front from the node's budgets. An instance serves one call, and gRPC invokes it from
 * one thread at a time.
 */
public final class WriteCall implements StreamObserver<WriteChunk> {

    /** Processes a completely received entry. */
    public interface Appender {
        /**
         * Appends the entry and returns when it is applied.
         *
         * @param memory holds the entry; it must be retained if the entry is needed after this
         *     method returns
         * @throws LynseException the error to return to the caller
         */
        WriteReply append(Conditions conditions, EncodedEntry entry, RequestMemory memory);

        /**
         * Verifies that an append with this fence would be accepted now.
         *
         * @throws LynseException if it would be rejected
         */
        void requirePrimary(Fence fence);
    }

    private final StreamObserver<WriteReply> reply;
    private final Appender appender;
    private final long entryBytesMax;
    private final RequestMemory memory;
    private @Nullable Incoming incoming;
    private boolean finished;

    /** An accepted header and the part of the entry received so far. */
    private record Incoming(Conditions conditions, int type, int version, ByteBuffer payload) {}

    public WriteCall(
            StreamObserver<WriteReply> reply,
            Appender appender,
            RequestMemory memory,
            long entryBytesMax) {
        this.reply = reply;
        this.appender = appender;
        this.entryBytesMax = entryBytesMax;
        this.memory = memory;
    }

    @Override
    public void onNext(WriteChunk chunk) {
        if (finished) return;
        try {
            switch (chunk.getPartCase()) {
                case HEADER -> onHeader(chunk.getHeader());
                case DATA -> onData(chunk.getData());
                case PART_NOT_SET -> throw invalid("part", "a chunk must contain a header or data");
            }
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    @Override
    public void onError(Throwable cancelled) {
        end();
    }

    @Override
    public void onCompleted() {
        if (finished) return;
        Incoming received = incoming;
        if (received == null) {
            fail(invalid("header", "a write must begin with a header"));
            return;
        }
        if (received.payload().hasRemaining()) {
            fail(
                    invalid(
                            "data",
                            "the entry ends " + received.payload().remaining() + " bytes early"));
            return;
        }
        WriteReply response;
        try {
            response =
                    appender.append(
                            received.conditions(),
                            new EncodedEntry(
                                    received.type(), received.version(), received.payload().flip()),
                            memory);
        } catch (RuntimeException failure) {
            fail(failure);
            return;
        }
        end();
        reply.onNext(response);
        reply.onCompleted();
    }

    private void onHeader(WriteHeader header) {
        if (incoming != null) throw invalid("header", "a write must have only one header");
        Fence fence = Fences.fence(header.getFence());
        // Check before the data arrives too, so that a caller that reached the wrong node need not
        // send it.
        appender.requirePrimary(fence);
        long bytes = header.getEntryBytes();
        if (bytes < 0 || bytes > entryBytesMax) {
            throw new LynseException(new LynseError.PayloadTooLarge(bytes, entryBytesMax));
        }
        var conditions =
                new Conditions(
                        fence,
                        Fences.lease(header.getFence()),
                        Fences.retrySince(header.getFence()));
        incoming =
                new Incoming(
                        conditions,
                        header.getEntryType(),
                        header.getEntryVersion(),
                        memory.allocate(bytes));
    }

    private void onData(ByteString data) {
        Incoming current = incoming;
        if (current == null) throw invalid("header", "a write must begin with a header");
        if (data.size() > current.payload().remaining()) {
            throw invalid("data", "the entry is longer than its header declares");
        }
        data.copyTo(current.payload());
    }

    private void fail(RuntimeException failure) {
        end();
        reply.onError(Replies.status(failure));
    }

    private void end() {
        if (finished) return;
        finished = true;
        incoming = null;
        memory.close();
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
    }
}
