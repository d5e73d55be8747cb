package io.lynse.tests.simulation.bucket;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.objectstore.layout.BlockList;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.policy.EpochHandover;
import io.lynse.objectstore.policy.UploadPlan;
import io.lynse.objectstore.policy.UploadPlan.PlannedObject;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.bucket.GroupContents.SimBlock;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The checkpoint and block uploads of one primary. The primary does not notice its deposition. */
final class BucketPrimary {
    private final BucketSimulation simulation;
    private final BucketGroup group;
    private final RandomSource random;
    private final int member;
    private final Set<Long> uploadedBlocks = new HashSet<>();
    // The block lists of the current attempt.
    private final Map<CheckpointFileInfo, BlockList> lists = new LinkedHashMap<>();
    private UploadPlan plan;
    private GroupContents applied;
    private long publishedId = -1;
    private boolean hasAppliedInheritedLog;
    private boolean stopped;

    BucketPrimary(
            BucketSimulation simulation,
            BucketGroup group,
            RandomSource random,
            Epoch epoch,
            int member,
            GroupContents applied) {
        this.simulation = simulation;
        this.group = group;
        this.random = random;
        this.member = member;
        this.applied = applied;
        plan = UploadPlan.start(group.cluster, group.id, epoch);
    }

    Epoch epoch() {
        return plan.epoch();
    }

    void start() {
        simulation.world.schedule(0, this::uploadCheckpoint);
        later(this::uploadBlock);
    }

    void stop() {
        stopped = true;
    }

    void onApplied(GroupContents contents) {
        applied = contents;
        hasAppliedInheritedLog = true;
    }

    private void later(Runnable work) {
        simulation.world.schedule(random.between(World.SECOND / 2, 2 * World.SECOND), work);
    }

    private void uploadCheckpoint() {
        if (stopped) return;
        if (applied.id() == publishedId
                || (!hasAppliedInheritedLog && simulation.bug.awaitsInheritedLog())) {
            later(this::uploadCheckpoint);
            return;
        }
        GroupContents checkpoint = applied;
        StoredManifest previous =
                plan.hasStarted()
                        ? null
                        : simulation.reader.restorePoint(group.cluster, group.id).orElse(null);
        if (previous == null || previous.epoch().compareTo(epoch()) >= 0) {
            startAttempt(checkpoint);
            return;
        }
        put(
                EpochHandover.claimKey(group.cluster, group.id, epoch()),
                new byte[1],
                this::uploadCheckpoint,
                () -> {
                    if (simulation.bug.inherits(previous, simulation.store))
                        plan = plan.inheriting(previous);
                    startAttempt(checkpoint);
                });
    }

    private void startAttempt(GroupContents checkpoint) {
        lists.clear();
        if (simulation.isFinalized())
            checkpoint.blockLists().forEach(list -> lists.put(list.file(), list));
        var files = new ArrayList<>(checkpoint.checkpointFiles());
        files.addAll(lists.keySet());
        // Only injected losses are repaired, so that a repair cannot hide a wrong deletion.
        plan = plan.lost(simulation.oracle.lostListKeys()).next(files, GroupContents.PACKS);
        uploadNextObject(checkpoint);
    }

    private void uploadNextObject(GroupContents checkpoint) {
        List<PlannedObject> missing = plan.missing();
        if (missing.isEmpty()) {
            publish(checkpoint);
            return;
        }
        PlannedObject object = missing.getFirst();
        BlockList list = lists.get(object.files().getFirst());
        put(
                object.key(),
                list == null ? checkpoint.content(object) : list.content().toByteArray(),
                this::uploadCheckpoint,
                () -> {
                    plan = plan.uploaded(Set.of(object.key()));
                    uploadNextObject(checkpoint);
                });
    }

    private void publish(GroupContents checkpoint) {
        StoredManifest own =
                plan.manifest(
                        new Lsn(checkpoint.lsn()),
                        simulation.bucket.now(),
                        checkpoint.lastSequence(),
                        checkpoint.manifestBlocks().stream()
                                .filter(block -> lists.isEmpty() || block.isLocal())
                                .toList());
        if (simulation.bug.isFenced(own, simulation.store)
                || !simulation.bug.publishes(own, simulation.store)) {
            later(this::uploadCheckpoint);
            return;
        }
        StoredManifest manifest = simulation.bug.published(own, simulation.reader);
        put(
                manifest.key(),
                manifest.encode(),
                this::uploadCheckpoint,
                () -> {
                    publishedId = checkpoint.id();
                    if (!group.isPrimary(this)) simulation.deposedUploads++;
                    simulation.delete(
                            simulation.bug.deletedByPrimary(manifest, simulation.store).iterator());
                    later(this::uploadCheckpoint);
                });
    }

    private void uploadBlock() {
        if (stopped) return;
        for (SimBlock block : applied.blocks()) {
            if (block.isSealed() && block.isLocal() && !uploadedBlocks.contains(block.identity())) {
                uploadNextSegment(block, new ArrayList<>());
                return;
            }
        }
        later(this::uploadBlock);
    }

    /**
     * Uploads a block as two segments and any summary, and then appends the entry that records
     * them.
     */
    private void uploadNextSegment(SimBlock block, List<ManifestSegment> segments) {
        if (segments.size() == 2 && simulation.hasBlockSummaries()) {
            // Each attempt has a new summary id.
            long id = simulation.nextId();
            uploadBlockObject(
                    block, segments, BucketLayout.blockSummary(segmentKey(block, id)), List.of(id));
            return;
        }
        if (segments.size() >= 2) {
            uploadedBlocks.add(block.identity());
            if (simulation.bug.deletesBeforeCommit()) group.deleteLocalFiles(member, block);
            group.append(
                    this,
                    last -> last.offload(simulation.nextId(), block.firstSequence(), segments));
            uploadBlock();
            return;
        }
        // Members flush at different times, so their segments differ.
        int split = member + 1;
        List<Long> events =
                segments.isEmpty()
                        ? block.events().subList(0, split)
                        : block.events().subList(split, block.events().size());

        long segmentId = events.getLast() * 4 + member * 2L + segments.size();
        uploadBlockObject(block, segments, segmentKey(block, segmentId), events);
    }

    private String segmentKey(SimBlock block, long id) {
        return BucketLayout.blockSegment(
                group.cluster, group.id, epoch(), block.firstSequence(), id);
    }

    private void uploadBlockObject(
            SimBlock block, List<ManifestSegment> segments, String key, List<Long> content) {
        byte[] bytes = GroupContents.encode(content);
        put(
                key,
                bytes,
                this::uploadBlock,
                () -> {
                    segments.add(
                            new ManifestSegment(key, bytes.length, GroupContents.crc32(bytes)));
                    uploadNextSegment(block, segments);
                });
    }

    private void put(String key, byte[] bytes, Runnable retry, Runnable next) {
        if (stopped) return;
        simulation.bucket.put(
                key,
                bytes,
                BucketSimulation.DELAY_MAX,
                confirmed -> {
                    if (stopped) return;
                    if (confirmed) simulation.world.schedule(simulation.pause(), next);
                    else later(retry);
                });
    }
}
