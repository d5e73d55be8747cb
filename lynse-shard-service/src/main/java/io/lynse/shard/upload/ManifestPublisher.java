package io.lynse.shard.upload;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.files.ParallelTransfers;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.version.FormatLevel;
import io.lynse.objectstore.claim.SweepHold;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.CorruptionMarks;
import io.lynse.objectstore.layout.LostObjects;
import io.lynse.objectstore.layout.LostObjects.LostObject;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.policy.EpochHandover;
import io.lynse.objectstore.policy.PackPolicy;
import io.lynse.objectstore.policy.PackPolicy.FileKind;
import io.lynse.objectstore.policy.UploadPlan;
import io.lynse.objectstore.policy.UploadPlan.PlannedObject;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.streams.StreamInventory;
import io.lynse.streams.StreamSalvage;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.streams.summary.SummaryObject;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Reads and replaces a group's restore point during one primary epoch, or during one run of a
 * standalone node. Its methods block, and only one thread at a time may call them.
 */
final class ManifestPublisher {
    /** Every this many uploads, the publisher checks that the reused objects still exist. */
    private static final int UPLOADS_PER_CHECK = 10;

    private final ObjectStore store;
    private final BucketReader bucket;
    private final UploadSource source;
    private final UploadTarget target;
    private final SpaceReclaimer reclaimer;
    private final LossCheck lossCheck;
    private ManifestBlocks blocks = ManifestBlocks.NONE;
    private volatile @Nullable UploadPlan plan; // Null until an inspection has succeeded.
    private @Nullable String aheadKey;
    private volatile @Nullable EpochClaim claim; // Only a standalone node has one.
    private int uploadsUntilCheck;
    private @Nullable StoredManifest restorePoint; // The last one that was read or published.
    private final Set<CheckpointFileInfo> corruptSegments = ConcurrentHashMap.newKeySet();
    private Set<String> omittedKeys = Set.of(); // The corrupt segments that the last upload lacks.
    private volatile String losses = "";
    private volatile int missingObjects;
    private volatile boolean replacementAllowed;

    ManifestPublisher(ObjectStore store, UploadSource source, UploadTarget target, Duration grace) {
        this.store = store;
        this.bucket = new BucketReader(store);
        this.source = source;
        this.target = target;
        reclaimer = new SpaceReclaimer(store, source, grace);
        lossCheck = new LossCheck(store);
    }

    /** Returns the target with its upload epoch, once publishing is allowed. Thread-safe. */
    Optional<UploadTarget> confirmedTarget() {
        return Optional.ofNullable(plan)
                .map(known -> new UploadTarget(target.cluster(), target.group(), known.epoch()));
    }

    /** Throws Conflict if another standalone node has taken over the prefix. Thread-safe. */
    void requireSoleWriter() {
        EpochClaim own = claim;
        if (own != null) own.verify();
    }

    /** Like {@link #requireSoleWriter}, and claims the epoch for a write. Thread-safe. */
    void claimEpoch() {
        EpochClaim own = claim;
        if (own != null) own.acquire();
    }

    /** Makes {@link #inspect} ignore the restore points of earlier epochs. Thread-safe. */
    void allowReplacement() {
        replacementAllowed = true;
    }

    /**
     * Returns the restore point, after checking that this member may replace it.
     *
     * @throws LynseException Conflict if the store has newer data than this member
     */
    Optional<StoredManifest> inspect() {
        requireSoleWriter();
        uploadsUntilCheck = 0;
        Optional<StoredManifest> found =
                readRestorePoint()
                        .filter(it ->
                                !replacementAllowed || it.epoch().compareTo(target.epoch()) >= 0);
        found.ifPresent(manifest -> restorePoint = manifest);
        UploadPlan known = plan;
        if (found.isPresent() && (known == null || !found.get().epoch().equals(known.epoch()))) {
            requireNotAhead(found.get(), known == null ? target.epoch() : known.epoch());
        }
        if (known != null && found.isPresent())
            plan =
                    known.lost(
                            found.get().unreadLists().stream()
                                    .map(ManifestFile::key)
                                    .collect(Collectors.toSet()));
        if (known == null) {
            Epoch epoch =
                    target.needsEpoch()
                            ? bucket.highestEpoch(target.cluster(), target.group()).next()
                            : target.epoch();
            if (target.needsEpoch()) {
                claim =
                        new EpochClaim(
                                store, new UploadTarget(target.cluster(), target.group(), epoch));
            }
            plan = UploadPlan.start(target.cluster(), target.group(), epoch);
        }
        return found;
    }

    /** A corrupt manifest restores nothing, so it must not prevent its own replacement. */
    private Optional<StoredManifest> readRestorePoint() {
        try {
            return bucket.restorePoint(target.cluster(), target.group());
        } catch (ObjectStoreException failed) {
            if (failed.failure() != ObjectStoreException.StoreFailure.CORRUPT) throw failed;
            return Optional.empty();
        }
    }

    private void requireNotAhead(StoredManifest found, Epoch own) {
        boolean laterEpoch = !own.equals(Epoch.NONE) && found.epoch().compareTo(own) >= 0;
        // The key is remembered, because the evidence disappears when the log is trimmed.
        boolean laterWrites =
                found.key().equals(aheadKey)
                        || (plan == null
                                && RestorePointPolicy.isAhead(
                                        found.epoch(), found.lsn(), source.history()));
        if (!laterEpoch && !laterWrites) return;
        if (!source.isAsynchronous()) aheadKey = found.key();
        if (target.needsEpoch()) SweepHold.store(store, target.cluster());
        String manifests =
                BucketLayout.manifestsPrefix(found.cluster(), found.group(), found.epoch());
        // A manifest of a lower epoch could never replace one of a later epoch.
        String discard =
                laterEpoch || target.needsEpoch()
                        ? "move the objects under " + store.locate(manifests) + " out of the store"
                        : "run `lynse cluster resume-uploads " + target.group() + "`";
        throw new LynseException(
                new LynseError.Conflict(
                        ("uploads are suspended, because the restore point %s (LSN %s, complete"
                                        + " until %s) is newer than this node's data. To keep its"
                                        + " writes, restore from it. To discard them, %s")
                                .formatted(
                                        store.locate(found.key()),
                                        found.lsn(),
                                        found.completeUntil(),
                                        discard)));
    }

    /** Returns whether a later epoch has objects, in which case {@link #inspect} must run again. */
    boolean hasSuccessor() {
        UploadPlan known = plan;
        return known != null
                && !target.needsEpoch()
                && bucket.highestEpoch(target.cluster(), target.group()).compareTo(known.epoch())
                        > 0;
    }

    /** Returns what the restore point lacks, or the empty string. Thread-safe. */
    String losses() {
        return losses;
    }

    /** Returns the number of objects that {@link #losses} describes. Thread-safe. */
    int missingObjects() {
        return missingObjects;
    }

    /**
     * Returns whether the store has all files of a manifest. Another upload cannot replace a lost
     * block.
     */
    boolean hasFiles(StoredManifest manifest) {
        Set<String> lost = findLosses(manifest);
        UploadPlan known = plan;
        if (known != null) plan = known.lost(lost);
        return manifest.files().stream().noneMatch(file -> lost.contains(file.key()));
    }

    /**
     * Returns whether the store has lost a part of the restore point that an upload can replace.
     */
    boolean needsRepair() {
        StoredManifest manifest = restorePoint;
        if (manifest == null || store.list(manifest.key()).isEmpty()) return true;
        Set<String> lost = findLosses(manifest);
        return manifest.files().stream()
                .map(ManifestFile::key)
                .anyMatch(key -> lost.contains(key) && !omittedKeys.contains(key));
    }

    private Set<String> findLosses(StoredManifest manifest) {
        List<LostObject> lost = lossCheck.run(manifest);
        missingObjects = lost.size();
        losses =
                lost.isEmpty()
                        ? ""
                        : "the restore point is incomplete: "
                                + LostObjects.describe(lost)
                                + ". All other data is uploaded. The store has lost the objects, or"
                                + " their local files are corrupt. Put intact copies back, or wait"
                                + " until the events expire; until then, a restore needs"
                                + " --accept-data-loss";
        return lost.stream().map(LostObject::key).collect(Collectors.toSet());
    }

    private Set<String> lostFiles(List<ManifestFile> files) {
        List<String> keys = files.stream().map(ManifestFile::key).toList();
        var lost = new HashSet<>(bucket.missingKeys(keys));
        lost.addAll(CorruptionMarks.among(store, keys));
        return lost;
    }

    /**
     * Takes a checkpoint, uploads its missing files, and then stores its manifest. A lost log block
     * or a corrupt log segment does not fail the upload; see {@link #losses}.
     */
    StoredManifest publish() {
        try {
            StoredManifest manifest = uploadCheckpoint();
            reclaimer.onUploaded();
            return manifest;
        } catch (ObjectStoreException failed) {
            throw reclaimSpace(failed);
        }
    }

    /**
     * Frees the space of dropped data, because the store may be full. Returns the error to report.
     */
    private ObjectStoreException reclaimSpace(ObjectStoreException failed) {
        if (store.readOnlyReason().isPresent()) return failed;
        Set<String> planned =
                plan().files().stream().map(ManifestFile::key).collect(Collectors.toSet());
        Runnable requireWriter =
                () -> {
                    source.requireTarget(target);
                    requireSoleWriter();
                };
        try {
            boolean deleted =
                    reclaimer.onUploadFailed(
                            confirmedTarget().orElseThrow(), planned, requireWriter);
            if (deleted && restorePoint != null) {
                lossCheck.reset();
                findLosses(restorePoint);
            }
            return failed;
        } catch (ObjectStoreException | LynseException refused) {
            return new ObjectStoreException(
                    failed.failure(),
                    "dropped data cannot be deleted: "
                            + refused.getMessage()
                            + ". "
                            + failed.getMessage(),
                    failed);
        }
    }

    private StoredManifest uploadCheckpoint() {
        source.requireIntact();
        Instant completeUntil = Instant.now();
        source.requireTarget(target);
        claimEpoch();
        boolean check = uploadsUntilCheck == 0;
        if (check) plan = plan().lost(lostFiles(plan().files()));
        StoredManifest manifest;
        var corrupt = new HashSet<String>();
        Lsn erased = source.erasedLsn();
        try (CheckpointLease lease = source.lease()) {
            StreamInventory inventory = StreamInventory.of(lease);
            blocks = blocks.next(inventory, allowsBlockLists());
            manifest =
                    uploadFiles(lease, erased, corrupt)
                            .omitting(corrupt)
                            .manifest(
                                    lease.lsn(),
                                    completeUntil,
                                    inventory.lastSequence(),
                                    blocks.inline())
                            .withCompression(source.allows(FormatLevel.MANY_COLLECTIONS));
        }
        if (source.allows(FormatLevel.READ_LEASES))
            manifest = manifest.withFormatLevel(source.formatLevel());
        // The upload may have taken long, so corruption may have been found in the meantime.
        source.requireIntact();
        claimEpoch();
        requireNoLaterClaim();
        source.requireTarget(target);
        store.put(manifest.key(), manifest.encode());
        manifest = manifest.withListedBlocks(blocks.listed(), List.of());
        restorePoint = manifest;
        omittedKeys = corrupt;
        if (check || !corrupt.isEmpty() || !losses.isEmpty())
            plan = plan().lost(findLosses(manifest));
        uploadsUntilCheck = (check ? UPLOADS_PER_CHECK : uploadsUntilCheck) - 1;
        return manifest;
    }

    /** A restarted member may not know the cluster's level yet, but a stored list proves it. */
    private boolean allowsBlockLists() {
        return source.allows(FormatLevel.BLOCK_SUMMARIES)
                || (restorePoint != null && !restorePoint.blockLists().isEmpty());
    }

    /** See {@link EpochHandover}. On a standalone node, {@link #claimEpoch} has this effect. */
    private void requireNoLaterClaim() {
        if (target.needsEpoch()) return;
        Optional<String> later =
                EpochHandover.laterClaim(store, target.cluster(), target.group(), target.epoch());
        if (later.isPresent()) {
            throw UploadSource.unavailable(
                    "a primary of a later epoch has taken over the uploads. If the cluster was"
                            + " returned to an older state, move "
                            + store.locate(later.get())
                            + " out of the store");
        }
    }

    private UploadPlan plan() {
        return Objects.requireNonNull(plan, "inspect must be called first");
    }

    /** Makes the first attempt of the epoch reuse the restore point's files, if that is safe. */
    private void inherit(Set<CheckpointFileInfo> files) {
        StoredManifest previous = restorePoint;
        if (plan().hasStarted()
                || previous == null
                || previous.files().stream().noneMatch(each -> files.contains(each.file()))) return;
        if (!target.needsEpoch()) {
            store.put(
                    EpochHandover.claimKey(target.cluster(), target.group(), target.epoch()),
                    "This upload epoch is in use.\n".getBytes(StandardCharsets.UTF_8));
        }
        if (EpochHandover.isFinal(store, previous))
            plan = plan().inheriting(previous).lost(findLosses(previous));
    }

    /** The log and the stream manifest are not packed, because much other data depends on them. */
    static FileKind kind(CheckpointFileInfo file) {
        String path = file.path();
        if (StreamSalvage.isStreamFile(path)) {
            return StreamSalvage.isSegment(path) ? FileKind.EVENTS : FileKind.SEPARATE;
        }
        return path.startsWith(DirectoryLayout.COLLECTIONS) ? FileKind.ROWS : FileKind.SEPARATE;
    }

    /** Adds the keys of corrupt log segments to {@code corrupt}. */
    private UploadPlan uploadFiles(CheckpointLease lease, Lsn erased, Set<String> corrupt) {
        Map<CheckpointFileInfo, Integer> indexes = LeasedObject.indexes(lease);
        corruptSegments.retainAll(indexes.keySet());
        Map<CheckpointFileInfo, ByteString> lists = blocks.lists();
        var files = new LinkedHashSet<>(indexes.keySet());
        files.addAll(lists.keySet());
        // A stored pack already prevents a rollback.
        boolean packs =
                source.allows(FormatLevel.PACKS)
                        || (restorePoint != null && restorePoint.hasPacks());
        if (packs) inherit(files);
        PackPolicy policy =
                packs
                        ? new PackPolicy(file ->
                                corruptSegments.contains(file) ? FileKind.SEPARATE : kind(file))
                        : PackPolicy.NO_PACKS;
        Predicate<PlannedObject> upload =
                object -> {
                    source.requireTarget(target);
                    ByteString list = lists.get(object.files().getFirst());
                    if (list == null)
                        return upload(object, new LeasedObject(lease, indexes, object));
                    store.put(object.key(), list.toByteArray());
                    return true;
                };
        // A pack with a corrupt segment is planned again without that segment.
        do {
            plan = plan().next(List.copyOf(files), policy, erased);
            uploadMissing(object -> !object.isCatalog(), upload);
        } while (plan().missing().stream().anyMatch(object -> object.files().size() > 1));
        uploadMissing(PlannedObject::isCatalog, upload);
        plan().missing().forEach(object -> corrupt.add(object.key()));
        return plan();
    }

    private void uploadMissing(Predicate<PlannedObject> selected, Predicate<PlannedObject> upload) {
        Set<String> stored = ConcurrentHashMap.newKeySet();
        try {
            ParallelTransfers.forEach(
                    plan().missing().stream().filter(selected).toList(),
                    object -> {
                        if (upload.test(object)) stored.add(object.key());
                    });
        } finally {
            plan = plan().uploaded(stored);
        }
    }

    /** Returns false if a corrupt log segment prevents the upload. Runs on several threads. */
    private boolean upload(PlannedObject object, LeasedObject content) {
        try {
            store.put(object.key(), object.bytes(), content);
            return true;
        } catch (ObjectStoreException failed) {
            CheckpointFileInfo corrupt = content.corruptFile().orElse(null);
            CheckpointFileInfo segment =
                    corrupt != null && StreamSalvage.isSegment(corrupt.path()) ? corrupt : null;
            // A scrub replaces the stream manifest, its id files and its block files from memory.
            if (corrupt != null && segment == null && StreamSalvage.isStreamFile(corrupt.path()))
                source.requestScrub();
            // With an in-sync replica, a failover follows the scrub, and the next primary
            // uploads a complete checkpoint.
            if (segment != null && source.hasInSyncReplica()) source.requestScrub();
            if (segment == null || source.hasInSyncReplica()) {
                content.rethrowFailure();
                throw failed;
            }
            corruptSegments.add(segment);
            return object.files().size() == 1 && copyFromRestorePoint(segment, object.key());
        }
    }

    /** Returns false unless an earlier upload has stored the file before it became corrupt. */
    private boolean copyFromRestorePoint(CheckpointFileInfo file, String key) {
        if (restorePoint == null) return false;
        ManifestFile stored =
                restorePoint.files().stream()
                        .filter(each -> each.file().equals(file))
                        .findFirst()
                        .orElse(null);
        if (stored == null) return false;
        try {
            bucket.verify(stored.object());
        } catch (ObjectStoreException failed) {
            if (!failed.isLostObject()) throw failed;
            return false;
        }
        store.put(
                key,
                file.bytes(),
                offset -> store.get(stored.key(), stored.offset() + offset, file.bytes() - offset));
        return true;
    }

    static CheckpointFileInfo file(CheckpointFile file) {
        return new CheckpointFileInfo(
                file.path(), file.bytes(), file.checksummedBytes(), file.crc32());
    }

    static ManifestBlock block(StreamInventory.InventoryBlock block) {
        var objects = new ArrayList<ManifestSegment>();
        block.objects().forEach(each -> objects.add(segment(each)));
        SummaryObject summary = block.summary();
        if (summary != null)
            objects.add(new ManifestSegment(summary.key(), summary.bytes(), summary.crc32()));
        return new ManifestBlock(block.stream(), block.firstSequence(), objects);
    }

    private static ManifestSegment segment(SegmentObject object) {
        return new ManifestSegment(
                object.key(), object.description().bytes(), object.description().crc32());
    }
}
