package io.lynse.shard.grpc.data;

import io.lynse.engine.Engine;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.collection.CollectionId;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.ListBlobKeysReply;
import io.lynse.wire.v1.ListBlobKeysRequest;
import io.lynse.wire.v1.ReadBlobReply;
import io.lynse.wire.v1.ReadBlobRequest;

import java.util.List;

/** Builds the responses to reads of blobs and their keys. */
public record BlobHandlers(Engine engine, ReadCalls calls) {

    public BulkMessage readBlob(ReadBlobRequest request, RequestMemory memory) {
        CollectionId collection = calls.readable(request.getFence(), request.getCollectionId());
        BlobRange range =
                Replies.decode(
                        "offset", () -> new BlobRange(request.getOffset(), request.getLength()));
        return engine.readBlob(collection, request.getKey(), range, memory)
                .map(content ->
                        new BulkMessage(
                                ReadBlobReply.newBuilder().setFound(true).build(),
                                List.of(
                                        new BulkMessage.Part(
                                                ReadBlobReply.CONTENT_FIELD_NUMBER, content))))
                .orElseGet(() -> new BulkMessage(ReadBlobReply.getDefaultInstance()));
    }

    public BulkMessage listBlobKeys(ListBlobKeysRequest request, RequestMemory memory) {
        CollectionId collection = calls.readable(request.getFence(), request.getCollectionId());
        if (request.getLimit() < 1) {
            throw new LynseException(
                    LynseError.invalid("limit", "limit must be at least 1: " + request.getLimit()));
        }
        var reply =
                ListBlobKeysReply.newBuilder()
                        .addAllKeys(
                                engine.listBlobKeys(
                                        collection,
                                        request.hasAfter() ? request.getAfter() : null,
                                        request.getLimit()))
                        .build();
        memory.countHeap(reply.getSerializedSize());
        return new BulkMessage(reply);
    }
}
