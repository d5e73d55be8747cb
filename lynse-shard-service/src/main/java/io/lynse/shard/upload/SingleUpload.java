package io.lynse.shard.upload;

import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.policy.UploadPlan;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.storage.snapshot.SnapshotLease;
import io.lynse.streams.StreamInventory;

import java.time.Instant;
import java.util.List;

/** Uploads one snapshot to a prefix that has no other writer and no earlier upload. */
public final class SingleUpload {
    private SingleUpload() {}

    /** Stores the snapshot's files. Returns their manifest, which is not stored. */
    public static StoredManifest run(
            ObjectStore store, UploadTarget target, SnapshotLease lease, Instant completeUntil) {
        StreamInventory inventory = StreamInventory.of(lease);
        UploadPlan plan =
                UploadPlan.start(target.cluster(), target.group(), target.epoch())
                        .next(
                                lease.manifest().files().stream()
                                        .map(ManifestPublisher::file)
                                        .toList());
        List<StoredManifest.ManifestFile> files = plan.files();
        for (int i = 0; i < files.size(); i++) {
            var content = new LeasedFile(lease, i);
            try {
                store.put(files.get(i).key(), files.get(i).file().bytes(), content);
            } catch (ObjectStoreException failed) {
                content.rethrowFailure();
                throw failed;
            }
            plan = plan.uploaded(files.get(i));
        }
        return plan.manifest(
                lease.lsn(),
                completeUntil,
                inventory.lastSequence(),
                inventory.blocks().stream().map(ManifestPublisher::block).toList());
    }
}
