package io.lynse.coordinator.shardclient.data;

import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.coordinator.shardclient.transport.ChunkedDownload;
import io.lynse.coordinator.shardclient.transport.NodeCalls;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.ListBlobKeysReply;
import io.lynse.wire.v1.ListBlobKeysRequest;
import io.lynse.wire.v1.ReadBlobReply;
import io.lynse.wire.v1.ReadBlobRequest;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Reads blobs and their keys from one member. The member must support {@link
 * io.lynse.model.version.FormatLevel#ATTACHMENTS}. Calls block and fail like those of {@code
 * ShardClient}, and charge their response to the given memory.
 */
public final class BlobClient {

    private final NodeCalls calls;

    public BlobClient(NodeCalls calls) {
        this.calls = calls;
    }

    /**
     * Returns a part of a blob, or empty if the key has no blob. The result is a view of a block in
     * {@code memory}.
     */
    public Optional<ByteBuffer> readBlob(
            ReadFence fence,
            CollectionId collection,
            String key,
            BlobRange range,
            RequestMemory memory,
            Deadline deadline) {
        var request =
                ReadBlobRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setCollectionId(collection.value())
                        .setKey(key)
                        .setOffset(range.offset())
                        .setLength(range.length())
                        .build();
        return calls.call(
                CallErrors.Kind.READ,
                () -> {
                    BulkMessage.Split reply =
                            BulkMessage.split(
                                    ChunkedDownload.readAll(
                                            calls.stub(deadline).readBlob(request), memory),
                                    ReadBlobReply.CONTENT_FIELD_NUMBER);
                    return ReadBlobReply.parseFrom(reply.head()).getFound()
                            ? Optional.of(reply.parts().getFirst())
                            : Optional.empty();
                });
    }

    /**
     * Returns keys in the order of their UTF-8 bytes. The limit bounds the size of the response.
     *
     * @param after the last key of the previous call, or null to start at the first key
     */
    public List<String> listBlobKeys(
            ReadFence fence,
            CollectionId collection,
            @Nullable String after,
            int limit,
            Deadline deadline) {
        var request =
                ListBlobKeysRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setCollectionId(collection.value())
                        .setLimit(limit);
        if (after != null) request.setAfter(after);
        ListBlobKeysReply reply =
                calls.call(
                        CallErrors.Kind.READ,
                        () ->
                                ListBlobKeysReply.parseFrom(
                                        ChunkedDownload.readAll(
                                                calls.stub(deadline).listBlobKeys(request.build()),
                                                RequestMemory.unbounded())));
        return List.copyOf(reply.getKeysList());
    }
}
