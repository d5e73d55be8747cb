package io.lynse.shard.grpc.data;

import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.ExportKeysRequest;
import io.lynse.wire.v1.GenerationRequest;
import io.lynse.wire.v1.ListKeyHashesReply;
import io.lynse.wire.v1.ListKeyHashesRequest;
import io.lynse.wire.v1.ReadAccessReply;
import io.lynse.wire.v1.ReadChangedKeysReply;
import io.lynse.wire.v1.ReadChangedKeysRequest;
import io.lynse.wire.v1.ReadContentChecksumReply;

/**
 * Builds the responses to the reads of a resharding.
 *
 * @param entryBytesMax the size limit of a log entry, which an export becomes on another node
 */
public record GenerationHandlers(Engine engine, ReadCalls calls, long entryBytesMax) {
    private static final long EXPORT_BYTES_MAX = 2 << 20;

    /** The heap of a decoded key and of its location. */
    private static final long KEY_HEAP_BYTES = 64;

    public ReadAccessReply readAccess(GenerationRequest request) {
        CollectionId id = readable(request);
        CollectionAccess access = engine.catalog().access(id);
        return access.equals(CollectionAccess.MISSING)
                ? ReadAccessReply.getDefaultInstance()
                : ReadAccessReply.newBuilder().setAccess(ReshardWire.message(access)).build();
    }

    public ReadChangedKeysReply readChangedKeys(ReadChangedKeysRequest request) {
        CollectionId id = readable(request.getGeneration());
        return ReshardWire.reply(
                engine.generations()
                        .changes(
                                id,
                                ReshardWire.cursor(request.getCursor()),
                                Deadlines.untilCancelled()));
    }

    public ListKeyHashesReply listKeyHashes(ListKeyHashesRequest request, RequestMemory memory) {
        CollectionId id = readable(request.getGeneration());
        RowId after =
                request.hasAfter()
                        ? Replies.decode("after", () -> Wire.id(request.getAfter()))
                        : null;
        return ReshardWire.reply(
                engine.generations()
                        .hashes(
                                id,
                                kind(request.getBlobs()),
                                after,
                                request.getLimit(),
                                memory,
                                Deadlines.untilCancelled()));
    }

    public BulkMessage exportKeys(ExportKeysRequest request, RequestMemory memory) {
        CollectionId id = readable(request.getGeneration());
        Ids keys = Replies.decode("keys", () -> Wire.ids(request.getKeys()));
        memory.countHeap(KEY_HEAP_BYTES * keys.size());
        return ReshardWire.reply(
                engine.generations()
                        .export(
                                id,
                                kind(request.getBlobs()),
                                keys.toList(),
                                Math.min(EXPORT_BYTES_MAX, entryBytesMax / 2),
                                memory,
                                Deadlines.untilCancelled()));
    }

    public ReadContentChecksumReply readContentChecksum(
            GenerationRequest request, RequestMemory memory) {
        CollectionId id = readable(request);
        return ReshardWire.reply(
                engine.generations().checksum(id, memory, Deadlines.untilCancelled()));
    }

    private CollectionId readable(GenerationRequest request) {
        return calls.readable(request.getFence(), request.getCollectionId());
    }

    private static KeyKind kind(boolean blobs) {
        return blobs ? KeyKind.BLOBS : KeyKind.ROWS;
    }
}
