package io.lynse.shard.upload;

import io.lynse.objectstore.policy.DroppedData;
import io.lynse.objectstore.policy.GarbageScan;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.streams.StreamInventory;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes the objects of dropped data while a primary cannot store a manifest. A sweep needs a
 * manifest without that data, so it could never free a full bucket.
 *
 * <p>The primary's state of one grace period ago takes the place of the sweep's horizon. The
 * restore point keeps listing the deleted objects, so a restore names them and needs {@code
 * --accept-data-loss}. Only the thread of the current upload may call this class.
 */
final class SpaceReclaimer {
    private static final Logger log = LoggerFactory.getLogger(SpaceReclaimer.class);

    private final ObjectStore store;
    private final UploadSource source;
    private final Duration grace;
    private @Nullable DroppedData pending;
    private long observedNanos;

    SpaceReclaimer(ObjectStore store, UploadSource source, Duration grace) {
        this.store = store;
        this.source = source;
        this.grace = grace;
    }

    void onUploaded() {
        pending = null;
    }

    /**
     * Deletes what had been dropped a grace period ago, if no upload has succeeded since. Blocks.
     *
     * @param planned the keys that the next upload can reuse
     * @param requireWriter throws unless this member is still the group's only writer
     * @return whether objects may have been deleted
     */
    boolean onUploadFailed(UploadTarget target, Set<String> planned, Runnable requireWriter) {
        DroppedData due = pending;
        if (due != null) {
            if (Duration.ofNanos(System.nanoTime() - observedNanos).compareTo(grace) < 0)
                return false;
            GarbageScan.findDropped(
                    store,
                    due,
                    planned,
                    batch -> {
                        requireWriter.run();
                        delete(target, batch);
                    });
        }
        pending = observe(target);
        observedNanos = System.nanoTime();
        return due != null;
    }

    private void delete(UploadTarget target, List<ObjectInfo> batch) {
        source.requireIntact();
        store.requireOriginalDirectory(target.cluster());
        store.deleteAll(batch.stream().map(ObjectInfo::key).toList());
        log.atWarn()
                .addKeyValue("group", target.group())
                .addKeyValue("objects", batch.size())
                .addKeyValue("bytes", batch.stream().mapToLong(ObjectInfo::bytes).sum())
                .log("dropped data deleted from the object store while uploads fail");
    }

    private DroppedData observe(UploadTarget target) {
        source.requireIntact();
        try (CheckpointLease lease = source.lease()) {
            StreamInventory inventory = StreamInventory.of(lease);
            Set<Long> blocks =
                    inventory.blocks().stream()
                            .map(StreamInventory.InventoryBlock::firstSequence)
                            .collect(Collectors.toSet());
            Set<String> collections =
                    lease.manifest().files().stream()
                            .flatMap(file -> DroppedData.collectionOf(file.path()).stream())
                            .collect(Collectors.toSet());
            return new DroppedData(
                    target.cluster(),
                    target.group(),
                    target.epoch(),
                    Instant.now(),
                    lease.lsn(),
                    inventory.lastSequence(),
                    blocks,
                    collections);
        }
    }
}
