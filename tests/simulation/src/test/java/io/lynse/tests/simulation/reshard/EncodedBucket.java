package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.restore.RestoreSelection;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.RestoredImage;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.DeploymentKind;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.restore.RestoreSources;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.tests.oracle.RestoreReport;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.reshard.ModelGroup.Checkpoint;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.v1.CatalogState;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32;

/**
 * Keeps all uploads of a {@link ModelStore} as real images, manifests and catalogs, so that the
 * production code selects a restore and writes its report. Stored times have milliseconds, and each
 * stands for one simulated nanosecond.
 */
final class EncodedBucket {
    private static final int CATALOG_HEADER_BYTES = 16;
    private static final int CORRUPT_OBJECTS_MAX = 6;
    private static final Epoch EPOCH = new Epoch(1);

    /** The state with which a restored cluster starts. */
    record Restore(
            ClusterImage image, Map<ShardGroupId, Checkpoint> checkpoints, RestoreReport report) {}

    private final ModelCluster cluster;
    private final String clusterId;
    private final MemoryObjectStore objects = new MemoryObjectStore(new TreeMap<>());
    private final List<Checkpoint> checkpointsBySerial = new ArrayList<>();
    private final Map<Checkpoint, StoredManifest> manifests = new IdentityHashMap<>();
    private final Map<ShardGroupId, Checkpoint> newest = new HashMap<>();

    /** The keys of the images, and of each group's manifests, oldest first. */
    private final Map<String, List<String>> series = new TreeMap<>();

    private long newestMetaEpoch = -1;

    EncodedBucket(ModelCluster cluster) {
        this.cluster = cluster;
        clusterId = cluster.metadata.image().clusterId();
        addUploads();
    }

    /** Encodes what the model's store has received since the last call. */
    void addUploads() {
        ClusterImage image = cluster.store.image();
        if (image.metaEpoch() > newestMetaEpoch) {
            newestMetaEpoch = image.metaEpoch();
            StoredImage stored = encode(image);
            add("images", stored.key(), stored.encode());
        }
        cluster.store
                .checkpoints()
                .forEach((group, checkpoint) -> {
                    if (newest.put(group, checkpoint) != checkpoint) add(group, checkpoint);
                });
    }

    Restore restoreNewest() {
        return restoreNewest(objects, false);
    }

    /** Restores a copy of the bucket in which the newest images or manifests are corrupt. */
    Restore restoreCorrupt(RandomSource random) {
        MemoryObjectStore copy = objects.copy();
        do {
            List<String> keys = List.copyOf(series.values()).get(random.below(series.size()));
            int intact = Math.max(1, keys.size() - 1 - random.below(CORRUPT_OBJECTS_MAX));
            keys.subList(intact, keys.size()).forEach(key -> copy.put(key, new byte[64]));
        } while (random.chance(0.3));
        return restoreNewest(copy, true);
    }

    Restore restoreBackup(ClusterImage image, Map<ShardGroupId, Checkpoint> checkpoints) {
        List<StoredManifest> own =
                checkpoints.values().stream()
                        .map(each -> Objects.requireNonNull(manifests.get(each)))
                        .toList();
        return restore(
                objects,
                new StoredBackup(clusterId, "backup", now(), encode(image), own),
                List.of());
    }

    private Restore restoreNewest(ObjectStore store, boolean lossAccepted) {
        var sources = new RestoreSources(store, lossAccepted);
        return restore(store, sources.select(clusterId + "/latest", now()), sources.skipped());
    }

    private Restore restore(ObjectStore store, StoredBackup selected, List<String> skipped) {
        RestoreSelection selection = RestoreSelection.read(store, selected, skipped);
        var checkpoints = new LinkedHashMap<ShardGroupId, Checkpoint>();
        var times = new HashMap<ShardGroupId, Long>();
        for (StoredManifest manifest : selection.state().manifests()) {
            checkpoints.put(manifest.group(), checkpointsBySerial.get((int) manifest.serial()));
            times.put(manifest.group(), manifest.completeUntil().toEpochMilli());
        }
        ClusterImage image = cluster.bug.imageToRestore(selection);
        // The operator accepts every loss that the restore names.
        return new Restore(
                RestoredImage.of("restored", image, image, Map.of()),
                checkpoints,
                new RestoreReport(times, selection.losses(), !selection.losses().isEmpty()));
    }

    private void add(ShardGroupId group, Checkpoint checkpoint) {
        int serial = checkpointsBySerial.size();
        checkpointsBySerial.add(checkpoint);
        var files =
                new ArrayList<>(List.of(addFile(group, serial, "catalog", catalog(checkpoint))));
        for (ModelGroup.Part part : checkpoint.parts()) {
            if (!part.values().isEmpty())
                files.add(
                        addFile(
                                group,
                                serial,
                                "collections/" + part.id().value() + "/rows",
                                new byte[0]));
        }
        var manifest =
                new StoredManifest(
                        clusterId,
                        group,
                        EPOCH,
                        serial,
                        new Lsn(serial + 1L),
                        Instant.ofEpochMilli(checkpoint.time()),
                        0,
                        files,
                        List.of());
        manifests.put(checkpoint, manifest);
        add(group.value(), manifest.key(), manifest.encode());
    }

    private void add(String seriesName, String key, byte[] content) {
        series.computeIfAbsent(seriesName, _ -> new ArrayList<>()).add(key);
        objects.put(key, content);
    }

    private ManifestFile addFile(ShardGroupId group, int serial, String path, byte[] content) {
        var checksum = new CRC32();
        checksum.update(content);
        var file =
                new CheckpointFileInfo(
                        path, content.length, content.length, (int) checksum.getValue());
        String key = BucketLayout.file(clusterId, group, EPOCH, serial, file);
        objects.put(key, content);
        return new ManifestFile(file, key);
    }

    private static byte[] catalog(Checkpoint checkpoint) {
        var state = CatalogState.newBuilder();
        var used = new TreeSet<Long>();
        checkpoint.dropped().forEach(id -> used.add(id.value()));
        for (ModelGroup.Part part : checkpoint.parts()) {
            used.add(part.id().value());
            state.addCollectionsBuilder()
                    .setCollectionId(part.id().value())
                    .setDatabase(ModelCluster.NAME.database())
                    .setCollection(ModelCluster.NAME.collection())
                    .setAccess(ReshardWire.message(part.access()));
        }
        long next = 1;
        for (long id : used) {
            if (id > next) state.addSkippedCollectionIdsBuilder().setStart(next).setEnd(id);
            next = id + 1;
        }
        byte[] body = state.setNextCollectionId(next).build().toByteArray();
        return ByteBuffer.allocate(CATALOG_HEADER_BYTES + body.length)
                .put(CATALOG_HEADER_BYTES, body)
                .array();
    }

    private StoredImage encode(ClusterImage image) {
        return new StoredImage(
                clusterId,
                image.metaEpoch(),
                now(),
                DeploymentKind.CLUSTER_JSON,
                List.copyOf(image.groups().keySet()),
                ImageWire.toBytes(image),
                false);
    }

    private Instant now() {
        return Instant.ofEpochMilli(cluster.world.now());
    }
}
