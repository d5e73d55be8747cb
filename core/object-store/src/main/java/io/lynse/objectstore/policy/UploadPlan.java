package io.lynse.objectstore.policy;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.SnapshotFile;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys of one attempt to upload a snapshot, and the files that the store still lacks.
 * Immutable. A primary keeps one plan for its whole epoch, and keeps every update of it, also when
 * the attempt fails:
 *
 * <pre>
 * plan = plan.next(filesOfTheSnapshot);
 * for (ManifestFile file : plan.missing()) {
 *     store.put(file.key(), ...);
 *     plan = plan.uploaded(file);
 * }
 * StoredManifest manifest = plan.manifest(...);
 * store.put(manifest.key(), manifest.encode());
 * </pre>
 *
 * <p>Every attempt has a new serial, so no key is written twice, even if a failed PUT takes effect
 * later. An attempt reuses only the confirmed keys of the attempt directly before it. A key that
 * one manifest has dropped is therefore never referenced again, which {@link SweepPolicy} relies
 * on.
 *
 * <p>A new primary must apply the log that it has inherited before it takes its first snapshot.
 * Otherwise its manifest could replace a restore point with an older state.
 */
public final class UploadPlan {
    private final String cluster;
    private final ShardGroupId group;
    private final Epoch epoch;
    private final long serial;
    private final List<ManifestFile> files;
    private final Set<String> missingKeys;

    private UploadPlan(
            String cluster,
            ShardGroupId group,
            Epoch epoch,
            long serial,
            List<ManifestFile> files,
            Set<String> missingKeys) {
        this.cluster = cluster;
        this.group = group;
        this.epoch = epoch;
        this.serial = serial;
        this.files = files;
        this.missingKeys = missingKeys;
    }

    /** Returns the state before the first attempt of an epoch. Call it only once per epoch. */
    public static UploadPlan start(String cluster, ShardGroupId group, Epoch epoch) {
        return new UploadPlan(cluster, group, epoch, 0, List.of(), Set.of());
    }

    /** Returns the plan of the next attempt, whether this attempt has succeeded or failed. */
    public UploadPlan next(List<SnapshotFile> snapshot) {
        var confirmed = new HashMap<SnapshotFile, ManifestFile>();
        for (ManifestFile each : files) {
            if (!missingKeys.contains(each.key())) confirmed.put(each.file(), each);
        }
        var planned = new ArrayList<ManifestFile>();
        var missing = new HashSet<String>();
        for (SnapshotFile file : snapshot) {
            ManifestFile entry = confirmed.get(file);
            if (entry == null) {
                String key = BucketLayout.file(cluster, group, epoch, serial + 1, file);
                entry = new ManifestFile(file, key);
                missing.add(key);
            }
            planned.add(entry);
        }
        return new UploadPlan(cluster, group, epoch, serial + 1, List.copyOf(planned), missing);
    }

    /** Returns the plan after the store has confirmed the PUT of a file. */
    public UploadPlan uploaded(ManifestFile file) {
        var missing = new HashSet<>(missingKeys);
        missing.remove(file.key());
        return new UploadPlan(cluster, group, epoch, serial, files, missing);
    }

    /** Returns the plan after the store has lost files. The next attempt uploads them again. */
    public UploadPlan lost(Set<String> keys) {
        var missing = new HashSet<>(missingKeys);
        missing.addAll(keys);
        return new UploadPlan(cluster, group, epoch, serial, files, missing);
    }

    /**
     * Returns a plan whose manifest lists these files although the store lacks them, so that a
     * restore reports them as lost. The result must not be used for {@link #next}.
     */
    public UploadPlan omitting(Set<String> keys) {
        var missing = new HashSet<>(missingKeys);
        missing.removeAll(keys);
        return new UploadPlan(cluster, group, epoch, serial, files, missing);
    }

    public Epoch epoch() {
        return epoch;
    }

    /** Returns all files, in the order of the snapshot. */
    public List<ManifestFile> files() {
        return files;
    }

    /** Returns the files to upload, in the order of the snapshot. */
    public List<ManifestFile> missing() {
        return files.stream().filter(file -> missingKeys.contains(file.key())).toList();
    }

    /**
     * Returns the manifest of this attempt. {@link StoredManifest} describes the parameters.
     *
     * @throws IllegalStateException if a file has not been uploaded
     */
    public StoredManifest manifest(
            Lsn lsn, Instant completeUntil, long lastSequence, List<ManifestBlock> blocks) {
        if (!missingKeys.isEmpty()) {
            throw new IllegalStateException(missingKeys.size() + " files have not been uploaded");
        }
        return new StoredManifest(
                cluster, group, epoch, serial, lsn, completeUntil, lastSequence, files, blocks);
    }
}
