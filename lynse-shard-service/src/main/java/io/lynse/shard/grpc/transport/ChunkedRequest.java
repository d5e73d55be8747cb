package io.lynse.shard.grpc.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;

import io.grpc.stub.StreamObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.Chunk;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Assembles a chunked request in request memory. An instance serves one call, and gRPC invokes it
 * from one thread at a time.
 */
public final class ChunkedRequest implements StreamObserver<Chunk> {

    private static final int INITIAL_CAPACITY = 64 * 1024;

    private final long bytesMax;
    private final Consumer<Assembled> onComplete;
    private final Consumer<RuntimeException> onFailure;
    private final RequestMemory memory;
    private @Nullable ByteBuffer bytes;
    private boolean finished;

    /** The complete request and the memory that holds it. The consumer must close the memory. */
    public record Assembled(ByteBuffer bytes, RequestMemory memory) {

        /**
         * Parses the message without copying its large field.
         *
         * @throws LynseException InvalidArgument if the bytes are not a valid message
         */
        public <M> Parsed<M> parse(Parser<M> parser, int largeField) {
            try {
                BulkMessage.Split split = BulkMessage.split(bytes, largeField);
                return new Parsed<>(parser.parseFrom(split.head()), split.parts().getFirst());
            } catch (InvalidProtocolBufferException malformed) {
                throw invalid(malformed);
            }
        }

        /** Like {@link #parse(Parser, int)}, but copies all fields to the heap. */
        public <M> M parse(Parser<M> parser) {
            try {
                return parser.parseFrom(BulkMessage.split(bytes).head());
            } catch (InvalidProtocolBufferException malformed) {
                throw invalid(malformed);
            }
        }

        private static LynseException invalid(InvalidProtocolBufferException malformed) {
            return new LynseException(
                    LynseError.invalid("data", "malformed request: " + malformed.getMessage()),
                    malformed);
        }
    }

    /**
     * A parsed message and its large field.
     *
     * @param large a view of the field that was excluded from the message
     */
    public record Parsed<M>(M message, ByteBuffer large) {}

    /**
     * Creates an observer for one request.
     *
     * @param onComplete called once when the request is complete
     * @param onFailure called once if the request is rejected
     */
    public ChunkedRequest(
            RequestMemory memory,
            long bytesMax,
            Consumer<Assembled> onComplete,
            Consumer<RuntimeException> onFailure) {
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.onComplete = onComplete;
        this.onFailure = onFailure;
    }

    @Override
    public void onNext(Chunk chunk) {
        if (finished) return;
        ByteBuffer before = bytes;
        long total = (before == null ? 0L : before.position()) + chunk.getData().size();
        try {
            if (total > bytesMax) {
                throw new LynseException(new LynseError.PayloadTooLarge(total, bytesMax));
            }
            ByteBuffer into =
                    before == null ? memory.allocate(Math.max(INITIAL_CAPACITY, total)) : before;
            if (into.capacity() < total) {
                into = memory.grow(into, Math.max(total, Math.min(2L * into.capacity(), bytesMax)));
            }
            chunk.getData().copyTo(into);
            bytes = into;
        } catch (LynseException rejected) {
            abort();
            onFailure.accept(rejected);
        }
    }

    @Override
    public void onError(Throwable cancelled) {
        abort();
    }

    @Override
    public void onCompleted() {
        if (finished) return;
        finished = true;
        ByteBuffer all = bytes;
        onComplete.accept(new Assembled(all == null ? ByteBuffer.allocate(0) : all.flip(), memory));
    }

    private void abort() {
        if (finished) return;
        finished = true;
        bytes = null;
        memory.close();
    }
}
