package io.lynse.coordinator.shardclient.data;

import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.coordinator.shardclient.transport.ChunkedDownload;
import io.lynse.coordinator.shardclient.transport.NodeCalls;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.copy.KeyContents;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.ExportKeysReply;
import io.lynse.wire.v1.ExportKeysRequest;
import io.lynse.wire.v1.GenerationRequest;
import io.lynse.wire.v1.ListKeyHashesRequest;
import io.lynse.wire.v1.ReadAccessReply;
import io.lynse.wire.v1.ReadChangedKeysRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Reads one generation of a collection from a primary for a resharding. Every read is a strong one.
 * The member must support {@link io.lynse.model.version.FormatLevel#RESHARDING}. Calls block and
 * fail like those of {@code ShardClient}.
 */
public final class GenerationClient {
    private final NodeCalls calls;
    private final GenerationRequest generation;
    private final Deadline deadline;

    public GenerationClient(NodeCalls calls, GroupFence fence, CollectionId id, Deadline deadline) {
        this.calls = calls;
        this.generation =
                GenerationRequest.newBuilder()
                        .setFence(fence.toStrongRead().toMessage())
                        .setCollectionId(id.value())
                        .build();
        this.deadline = deadline;
    }

    /** Returns {@link CollectionAccess#MISSING} if the member lacks the generation. */
    public CollectionAccess readAccess() {
        ReadAccessReply reply =
                calls.call(CallErrors.Kind.READ, () -> calls.stub(deadline).readAccess(generation));
        return reply.hasAccess()
                ? calls.decode(reply.getAccess(), ReshardWire::access)
                : CollectionAccess.MISSING;
    }

    public ChangedKeys readChanges(ChangeCursor cursor) {
        var request =
                ReadChangedKeysRequest.newBuilder()
                        .setGeneration(generation)
                        .setCursor(ReshardWire.message(cursor))
                        .build();
        return calls.decode(
                calls.call(
                        CallErrors.Kind.READ, () -> calls.stub(deadline).readChangedKeys(request)),
                ReshardWire::changes);
    }

    public KeyHashes listHashes(KeyKind kind, @Nullable RowId after, int limit) {
        var request =
                ListKeyHashesRequest.newBuilder()
                        .setGeneration(generation)
                        .setBlobs(kind == KeyKind.BLOBS)
                        .setLimit(limit);
        if (after != null) request.setAfter(Wire.id(after));
        return calls.decode(
                calls.call(
                        CallErrors.Kind.READ,
                        () -> calls.stub(deadline).listKeyHashes(request.build())),
                ReshardWire::hashes);
    }

    /**
     * Returns the state of at least one of the first keys.
     *
     * @param keys not empty, and small enough for one message
     * @param memory holds the result
     */
    public KeyContents export(KeyKind kind, List<RowId> keys, RequestMemory memory) {
        var request =
                ExportKeysRequest.newBuilder()
                        .setGeneration(generation)
                        .setBlobs(kind == KeyKind.BLOBS)
                        .setKeys(Wire.ids(Ids.of(keys)))
                        .build();
        return calls.call(
                CallErrors.Kind.READ,
                () -> {
                    BulkMessage.Split reply =
                            BulkMessage.split(
                                    ChunkedDownload.readAll(
                                            calls.stub(deadline).exportKeys(request), memory),
                                    ExportKeysReply.CONTENTS_FIELD_NUMBER);
                    return calls.decode(
                            ExportKeysReply.parseFrom(reply.head()),
                            head -> ReshardWire.contents(head, reply.parts().getFirst(), keys));
                });
    }

    public ContentChecksum readChecksum() {
        return ReshardWire.checksum(
                calls.call(
                        CallErrors.Kind.READ,
                        () -> calls.stub(deadline).readContentChecksum(generation)));
    }
}
