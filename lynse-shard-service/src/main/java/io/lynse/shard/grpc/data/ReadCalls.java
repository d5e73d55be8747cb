package io.lynse.shard.grpc.data;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;

import io.grpc.stub.StreamObserver;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.transport.ChunkedReply;
import io.lynse.shard.grpc.transport.ChunkedRequest;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Fences;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replication.Event.Consistency;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.Fence;
import io.lynse.wire.v1.ReadFence;

import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs read calls on one member: checks their fence, provides their memory, and streams their
 * chunks.
 */
public final class ReadCalls {

    /**
     * The heap that a parsed request takes per encoded byte: the message and the decoded records.
     */
    private static final long REQUEST_EXPANSION = 8;

    private final MemberDriver member;
    private final Supplier<RequestMemory> memoryFactory;
    private final long requestBytesMax;
    private final Executor executor;

    public ReadCalls(
            MemberDriver member,
            Supplier<RequestMemory> memoryFactory,
            long requestBytesMax,
            Executor executor) {
        this.member = member;
        this.memoryFactory = memoryFactory;
        this.requestBytesMax = requestBytesMax;
        this.executor = executor;
    }

    /**
     * Waits until this member may serve a read of the collection.
     *
     * @throws LynseException if the fence rejects the read, or the id is invalid
     */
    CollectionId readable(ReadFence fence, long collection) {
        return readable(fence, collection, Deadlines.untilCancelled());
    }

    CollectionId readable(ReadFence fence, long collection, Deadline deadline) {
        member.read(Fences.fence(fence), Fences.consistency(fence), deadline);
        return collection(collection);
    }

    public void requireReadable(ReadFence fence) {
        member.read(Fences.fence(fence), Fences.consistency(fence), Deadlines.current());
    }

    public void requireReadable(Fence fence) {
        member.read(Fences.fence(fence), Consistency.DEFAULT, Deadlines.current());
    }

    public static CollectionId collection(long id) {
        return Replies.decode("collection_id", () -> new CollectionId(id));
    }

    /** Charges a request that is large enough for a long filter. A decoded string can double. */
    public static void countRequest(MessageLite request, RequestMemory memory) {
        int bytes = request.getSerializedSize();
        if (bytes > Condition.CHARS_MAX) memory.countHeap((long) Character.BYTES * bytes);
    }

    /** Sends a response that fits into one message. */
    public <R> void respond(
            MessageLite request, StreamObserver<R> reply, Function<RequestMemory, R> handler) {
        Replies.respond(
                Replies.toleratingCancel(reply),
                () -> {
                    try (RequestMemory memory = memoryFactory.get()) {
                        countRequest(request, memory);
                        return handler.apply(memory);
                    }
                });
    }

    /** Sends a response in chunks. Its memory is freed after the last chunk. */
    public void respondInChunks(
            MessageLite request,
            StreamObserver<Chunk> reply,
            Function<RequestMemory, BulkMessage> handler) {
        RequestMemory memory = memoryFactory.get();
        new ChunkedReply(reply)
                .send(
                        executor,
                        memory,
                        () -> {
                            countRequest(request, memory);
                            return handler.apply(memory);
                        });
    }

    /** Receives a request in chunks, and sends the response in chunks. */
    public <Q> StreamObserver<Chunk> exchange(
            StreamObserver<Chunk> reply,
            Parser<Q> parser,
            BiFunction<Q, RequestMemory, BulkMessage> handler) {
        var out = new ChunkedReply(reply);
        return new ChunkedRequest(
                memoryFactory.get(),
                requestBytesMax,
                request ->
                        out.send(
                                executor,
                                request.memory(),
                                () -> {
                                    request.memory()
                                            .countHeap(
                                                    REQUEST_EXPANSION
                                                            * request.bytes().remaining());
                                    return handler.apply(request.parse(parser), request.memory());
                                }),
                out::fail);
    }
}
