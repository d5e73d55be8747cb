package io.lynse.shard.upload;

import io.lynse.files.ParallelTransfers;
import io.lynse.model.version.FormatLevel;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.policy.PackPolicy;
import io.lynse.objectstore.policy.UploadPlan;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.streams.StreamInventory;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Uploads one checkpoint to a prefix that has no other writer and no earlier upload. */
public final class SingleUpload {
    private SingleUpload() {}

    /**
     * Stores the checkpoint's files. Returns their manifest, which is not stored.
     *
     * @param formatLevel a level that the restoring cluster supports
     */
    public static StoredManifest run(
            ObjectStore store,
            UploadTarget target,
            CheckpointLease lease,
            Instant completeUntil,
            int formatLevel) {
        StreamInventory inventory = StreamInventory.of(lease);
        Map<CheckpointFileInfo, Integer> indexes = LeasedObject.indexes(lease);
        PackPolicy policy =
                formatLevel >= FormatLevel.PACKS.number()
                        ? new PackPolicy(ManifestPublisher::kind)
                        : PackPolicy.NO_PACKS;
        UploadPlan plan =
                UploadPlan.start(target.cluster(), target.group(), target.epoch())
                        .next(List.copyOf(indexes.keySet()), policy);
        Set<String> stored = ConcurrentHashMap.newKeySet();
        ParallelTransfers.forEach(
                plan.missing(),
                object -> {
                    var content = new LeasedObject(lease, indexes, object);
                    try {
                        store.put(object.key(), object.bytes(), content);
                    } catch (ObjectStoreException failed) {
                        content.rethrowFailure();
                        throw failed;
                    }
                    stored.add(object.key());
                });
        return plan.uploaded(stored)
                .manifest(
                        lease.lsn(),
                        completeUntil,
                        inventory.lastSequence(),
                        inventory.blocks().stream().map(ManifestPublisher::block).toList())
                .withCompression(formatLevel >= FormatLevel.MANY_COLLECTIONS.number());
    }
}
