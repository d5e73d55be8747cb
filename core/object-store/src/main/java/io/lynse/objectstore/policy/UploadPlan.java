package io.lynse.objectstore.policy;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The keys of one attempt to upload a checkpoint, and the files that the store still lacks.
 * Immutable. A primary keeps one plan for its whole epoch, and keeps every update of it, also when
 * the attempt fails:
 *
 * <pre>
 * plan = plan.next(filesOfTheCheckpoint, packPolicy);
 * for (PlannedObject object : plan.missing()) {
 *     store.put(object.key(), ...);
 *     plan = plan.uploaded(Set.of(object.key()));
 * }
 * StoredManifest manifest = plan.manifest(...);
 * store.put(manifest.key(), manifest.encode());
 * </pre>
 *
 * <p>Every attempt has a new serial, so no key is written twice, even if a failed PUT takes effect
 * later. An attempt reuses only the confirmed keys of the attempt directly before it. A key that
 * one manifest has dropped is therefore never referenced again, which {@link SweepPolicy} relies
 * on. {@link EpochHandover} extends that rule to the first attempt of an epoch.
 *
 * <p>A new primary must apply the log that it has inherited before it takes its first checkpoint.
 * Otherwise its manifest could replace a restore point with an older state.
 */
public final class UploadPlan {
    /** An object to upload, which is the concatenation of its files. */
    public record PlannedObject(String key, long bytes, List<CheckpointFileInfo> files) {
        public boolean isCatalog() {
            return files.getFirst().isCatalog();
        }
    }

    private final String cluster;
    private final ShardGroupId group;
    private final Epoch epoch;
    private final long serial;
    private final List<ManifestFile> files;
    private final Set<String> missingKeys;

    /** The directories of the live and dead files of each pack. Inherited dead space is unknown. */
    private final Map<String, Set<String>> directoriesByKey;

    private UploadPlan(
            String cluster,
            ShardGroupId group,
            Epoch epoch,
            long serial,
            List<ManifestFile> files,
            Set<String> missingKeys,
            Map<String, Set<String>> directoriesByKey) {
        this.cluster = cluster;
        this.group = group;
        this.epoch = epoch;
        this.serial = serial;
        this.files = files;
        this.missingKeys = missingKeys;
        this.directoriesByKey = directoriesByKey;
    }

    /** Returns the state before the first attempt of an epoch. Call it only once per epoch. */
    public static UploadPlan start(String cluster, ShardGroupId group, Epoch epoch) {
        return new UploadPlan(cluster, group, epoch, 0, List.of(), Set.of(), Map.of());
    }

    /** Returns whether the epoch has had an attempt. */
    public boolean hasStarted() {
        return serial > 0;
    }

    /** Returns a plan whose first attempt reuses a manifest that {@link EpochHandover#isFinal}. */
    public UploadPlan inheriting(StoredManifest manifest) {
        if (hasStarted()) throw new IllegalStateException("the epoch has already had an attempt");
        return new UploadPlan(
                cluster,
                group,
                epoch,
                serial,
                manifest.files(),
                Set.of(),
                directoriesOf(manifest.files()));
    }

    /** Returns the plan of the next attempt, whether this attempt has succeeded or failed. */
    public UploadPlan next(List<CheckpointFileInfo> checkpoint, PackPolicy policy) {
        return next(checkpoint, policy, Lsn.NONE);
    }

    /**
     * Like {@link #next(List, PackPolicy)}. A new erasure retires all packs with dead space.
     *
     * @param erased the member had completed the erasures up to this entry before the checkpoint
     */
    public UploadPlan next(List<CheckpointFileInfo> checkpoint, PackPolicy policy, Lsn erased) {
        Predicate<String> purge =
                erased.compareTo(StoredManifest.erasedLsn(files)) > 0
                        ? _ -> true
                        : mayHaveDroppedRows(checkpoint);
        var added = new LinkedHashSet<>(checkpoint);
        // EpochHandover needs a new catalog from every attempt. Sorting by key keeps files of a
        // similar age together.
        List<ManifestFile> live =
                files.stream()
                        .filter(each ->
                                !each.isCatalog()
                                        && !missingKeys.contains(each.key())
                                        && added.contains(each.file()))
                        .sorted(Comparator.comparing(ManifestFile::key))
                        .toList();
        live.forEach(each -> added.remove(each.file()));
        var entries = new HashMap<CheckpointFileInfo, ManifestFile>();
        policy.reusable(live, purge).forEach(each -> entries.put(each.file(), each));
        List<CheckpointFileInfo> moved =
                live.stream()
                        .map(ManifestFile::file)
                        .filter(file -> !entries.containsKey(file))
                        .toList();
        var objects = new ArrayList<>(policy.divide(List.copyOf(added)));
        objects.addAll(policy.divide(moved));

        var missing = new HashSet<String>();
        for (List<CheckpointFileInfo> object : objects) {
            String key =
                    object.size() == 1
                            ? BucketLayout.file(
                                    cluster, group, epoch, serial + 1, object.getFirst())
                            : BucketLayout.pack(
                                    cluster, group, epoch, serial + 1, missing.size(), object);
            key = BucketLayout.withErasedLsn(key, erased);
            missing.add(key);
            long bytes = object.stream().mapToLong(CheckpointFileInfo::bytes).sum();
            long offset = 0;
            for (CheckpointFileInfo file : object) {
                entries.put(file, new ManifestFile(file, key, offset, bytes));
                offset += file.bytes();
            }
        }
        List<ManifestFile> planned =
                checkpoint.stream().map(file -> Objects.requireNonNull(entries.get(file))).toList();
        return new UploadPlan(
                cluster, group, epoch, serial + 1, planned, missing, directoriesOf(planned));
    }

    /** Returns a test for the keys of objects that can have rows of a newly dropped collection. */
    private Predicate<String> mayHaveDroppedRows(List<CheckpointFileInfo> checkpoint) {
        Set<String> kept =
                checkpoint.stream().map(UploadPlan::directory).collect(Collectors.toSet());
        Set<String> dropped =
                files.stream()
                        .map(each -> directory(each.file()))
                        .filter(each -> each.startsWith("collections/") && !kept.contains(each))
                        .collect(Collectors.toSet());
        if (dropped.isEmpty()) return _ -> false;
        return key -> {
            Set<String> directories = directoriesByKey.get(key);
            return directories == null || directories.stream().anyMatch(dropped::contains);
        };
    }

    /** Returns the {@link #directoriesByKey} of the next plan. */
    private Map<String, Set<String>> directoriesOf(List<ManifestFile> planned) {
        var next = new HashMap<String, Set<String>>();
        for (List<ManifestFile> object : StoredManifest.byObject(planned)) {
            ManifestFile first = object.getFirst();
            Set<String> known = directoriesByKey.get(first.key());
            if (known != null) {
                next.put(first.key(), known);
            } else if (first.isPacked() && PackPolicy.bytes(object) == first.objectBytes()) {
                next.put(
                        first.key(),
                        object.stream()
                                .map(each -> directory(each.file()))
                                .collect(Collectors.toUnmodifiableSet()));
            }
        }
        return next;
    }

    private static String directory(CheckpointFileInfo file) {
        return file.path().substring(0, file.path().lastIndexOf('/') + 1);
    }

    /** Returns the plan after the store has confirmed the PUTs of objects. */
    public UploadPlan uploaded(Set<String> keys) {
        var missing = new HashSet<>(missingKeys);
        missing.removeAll(keys);
        return new UploadPlan(cluster, group, epoch, serial, files, missing, directoriesByKey);
    }

    /** Returns the plan after the store has lost files. The next attempt uploads them again. */
    public UploadPlan lost(Set<String> keys) {
        var missing = new HashSet<>(missingKeys);
        missing.addAll(keys);
        return new UploadPlan(cluster, group, epoch, serial, files, missing, directoriesByKey);
    }

    /**
     * Returns a plan whose manifest lists these files although the store lacks them, so that a
     * restore reports them as lost. The result must not be used for {@link #next}.
     */
    public UploadPlan omitting(Set<String> keys) {
        return uploaded(keys);
    }

    public Epoch epoch() {
        return epoch;
    }

    /** Returns all files, in the order of the checkpoint. */
    public List<ManifestFile> files() {
        return files;
    }

    /**
     * Returns the objects to upload. The catalog is last, because an interrupted upload that has
     * stored it prevents an {@link EpochHandover}.
     */
    public List<PlannedObject> missing() {
        List<ManifestFile> missing =
                files.stream()
                        .filter(file -> missingKeys.contains(file.key()))
                        .sorted(
                                Comparator.comparing(ManifestFile::isCatalog)
                                        .thenComparingLong(ManifestFile::offset))
                        .toList();
        return StoredManifest.byObject(missing).stream()
                .map(object ->
                        new PlannedObject(
                                object.getFirst().key(),
                                object.getFirst().objectBytes(),
                                object.stream().map(ManifestFile::file).toList()))
                .toList();
    }

    /**
     * Returns the manifest of this attempt. {@link StoredManifest} describes the parameters.
     *
     * @param blocks the blocks that are in none of the block lists among the files
     * @throws IllegalStateException if a file has not been uploaded
     */
    public StoredManifest manifest(
            Lsn lsn, Instant completeUntil, long lastSequence, List<ManifestBlock> blocks) {
        if (!missingKeys.isEmpty()) {
            throw new IllegalStateException(missingKeys.size() + " files have not been uploaded");
        }
        var manifest =
                new StoredManifest(
                        cluster,
                        group,
                        epoch,
                        serial,
                        lsn,
                        completeUntil,
                        lastSequence,
                        files,
                        blocks);
        List<ManifestFile> lists = manifest.blockLists();
        return lists.isEmpty() ? manifest : manifest.withListedBlocks(List.of(), lists);
    }
}
