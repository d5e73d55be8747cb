package io.lynse.shard.grpc.control;

import io.lynse.engine.Engine;
import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionStats;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.metrics.DiskUsage;
import io.lynse.wire.ErasureWire;
import io.lynse.wire.v1.MeasureStorageReply;
import io.lynse.wire.v1.MeasureStorageRequest;

import java.nio.file.Path;

/** Measures a member's disk, the files of a collection, and the progress of erasures. */
public final class StorageMeter {
    private StorageMeter() {}

    public static MeasureStorageReply measure(Engine engine, MeasureStorageRequest request) {
        var reply =
                MeasureStorageReply.newBuilder()
                        .setDiskSpareBytes(engine.health().disk().spareBytes());
        if (request.getWithErasures()) {
            reply.setErasedLsn(engine.storage().requireStore().erasedLsn().value());
            engine.catalog()
                    .erasures()
                    .forEach(each -> reply.addErasures(ErasureWire.message(each)));
        }
        for (long sized : request.getSizedCollectionIdsList()) {
            engine.storedBytes(
                            Replies.decode("sized_collection_ids", () -> new CollectionId(sized)))
                    .ifPresent(bytes -> reply.putCollectionBytes(sized, bytes));
        }
        if (request.getCollectionId() == 0) return reply.build();
        CollectionId id =
                Replies.decode("collection_id", () -> new CollectionId(request.getCollectionId()));
        CollectionStats stats = engine.stats(id, false);
        Path rows = Path.of(stats.path());
        // The directory of a collection is named after its id.
        Path blobs = rows.resolveSibling(BlobCompanion.idFor(id).toString());
        return reply.setRows(stats.rows())
                .setStoredBytes(DiskUsage.bytes(rows) + DiskUsage.bytes(blobs))
                .build();
    }
}
