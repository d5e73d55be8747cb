package io.lynse.tests.simulation.bucket;

import io.lynse.objectstore.layout.BucketKey;
import io.lynse.objectstore.layout.BucketKey.BackupKey;
import io.lynse.objectstore.layout.BucketKey.BlockKey;
import io.lynse.objectstore.layout.BucketKey.GroupKey;
import io.lynse.objectstore.layout.BucketKey.ManifestKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.LostObjects;
import io.lynse.objectstore.layout.StoredCluster;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ReferencedObject;
import io.lynse.objectstore.policy.EpochHandover;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.bucket.GroupContents.SimBlock;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks the invariants after every change of the store. It does not use the sweep's rules. */
final class BucketOracle implements SimBucket.BucketListener {
    static final String EVENTS_READABLE = "every event is in exactly one readable block";
    private static final String RESTORABLE = "a retained manifest restores to a committed state";
    private static final String BACKUPS_RESTORABLE = "a backup restores to a committed state";
    private static final String NEVER_BACK = "the restore point never goes back";
    private static final String CONVERGES = "uploads and sweeps catch up";

    private static final String NO_HISTORY_IGNORED =
            "a restore of the newest state ignores no history";
    private static final String STAYS_DROPPED = "a dropped file is never referenced again";
    private static final String NO_CLONE = "no clone replaces a restore point";
    private static final String LOSSES_LISTED = "a restore lists exactly the lost objects";

    private final BucketSimulation simulation;
    private final Set<StoredManifest> cloneManifests = new HashSet<>();
    private final Map<Long, GroupContents> committed = new HashMap<>();
    private final Map<BucketGroup, StoredManifest> restorePoints = new HashMap<>();
    // The former and current restore points, with the time until which each must exist.
    private final Map<String, Long> retainedUntil = new HashMap<>();
    // For each manifest and backup in the store, the keys that it needs.
    private final Map<String, Set<String>> references = new LinkedHashMap<>();
    // Blocks that the store has lost, and expired blocks that a rollback has brought back.
    private final Set<String> excusedKeys = new HashSet<>();
    private final Map<String, List<ManifestBlock>> lostLists = new HashMap<>();
    long manifests;
    long backups;
    long inheritedFiles;

    BucketOracle(BucketSimulation simulation) {
        this.simulation = simulation;
        onCommit(GroupContents.EMPTY);
    }

    void onCommit(GroupContents contents) {
        committed.put(contents.id(), contents);
    }

    void onRollback(GroupContents from, GroupContents to) {
        List<String> current = from.keys();
        to.keys().stream().filter(key -> !current.contains(key)).forEach(excusedKeys::add);
    }

    void onLoss(String key) {
        excusedKeys.add(key);
    }

    /** Records the blocks of a list that the store is about to lose. They must still be kept. */
    void beforeLoss(ManifestFile list) {
        simulation.reader.readBlockLists(
                List.of(list), blocks -> lostLists.put(list.key(), blocks));
        onLoss(list.key());
    }

    Set<String> lostListKeys() {
        return lostLists.keySet();
    }

    private StoredManifest withAllBlocks(StoredManifest manifest) {
        var blocks = new ArrayList<ManifestBlock>();
        for (ManifestFile list : manifest.unreadLists()) {
            List<ManifestBlock> listed = lostLists.get(list.key());
            if (listed == null)
                throw new Violation(RESTORABLE, manifest.key() + " lacks " + list.key());
            blocks.addAll(listed);
        }
        return manifest.withListedBlocks(blocks, List.of());
    }

    void onCloneManifest(StoredManifest manifest) {
        cloneManifests.add(manifest);
    }

    @Override
    public void onPut(String key) {
        BucketKey parsed = BucketLayout.parse(key).orElse(null);
        if (parsed instanceof ManifestKey manifest) {
            checkRestorePoint(simulation.group(manifest.cluster(), manifest.group()));
        } else if (parsed instanceof BackupKey backup) {
            backups++;
            var keys = new HashSet<String>();
            for (StoredManifest each :
                    simulation
                            .reader
                            .backup(backup.cluster(), backup.name())
                            .orElseThrow()
                            .manifests()) {
                restore(each, BACKUPS_RESTORABLE);
                keys.addAll(keys(each));
            }
            references.put(key, keys);
        }
    }

    private void checkRestorePoint(BucketGroup group) {
        StoredManifest current =
                withAllBlocks(
                        simulation.reader.restorePoint(group.cluster, group.id).orElseThrow());
        StoredManifest previous = restorePoints.put(group, current);
        if (current.equals(previous)) return;
        if (cloneManifests.contains(current)) throw new Violation(NO_CLONE, current.key());
        manifests++;
        if (previous != null) {
            if (current.epoch().compareTo(previous.epoch()) < 0
                    || (current.lsn().compareTo(previous.lsn()) < 0
                            && !group.wasRolledBack(previous.epoch(), current.epoch()))) {
                throw new Violation(
                        NEVER_BACK,
                        "%s has LSN %s, after %s with LSN %s"
                                .formatted(
                                        current.key(),
                                        current.lsn(),
                                        previous.key(),
                                        previous.lsn()));
            }
            checkReuse(previous, current);
            retainedUntil.put(previous.key(), simulation.world.now() + BucketSimulation.GRACE);
        }
        restore(current);
        retainedUntil.put(current.key(), Long.MAX_VALUE);
        references.put(current.key(), keys(current));
        if (group.cluster.equals(BucketSimulation.SUCCESSOR)) checkHistories();
    }

    /** A violation loses data only after a rare delay, so it is checked directly. */
    private void checkReuse(StoredManifest previous, StoredManifest current) {
        if (current.epoch().equals(previous.epoch())) return;
        String own = BucketLayout.epochPrefix(current.cluster(), current.group(), current.epoch());
        for (ManifestFile file : current.files()) {
            if (file.key().startsWith(own)) continue;
            inheritedFiles++;
            if (!previous.files().contains(file))
                throw new Violation(STAYS_DROPPED, current.key() + " has " + file.key());
        }
    }

    /** Checks that every cluster with uploaded writes of its own is among the choices. */
    private void checkHistories() {
        List<String> choices =
                simulation.bug.currentClusters(simulation.reader).stream()
                        .map(StoredCluster::cluster)
                        .toList();
        for (BucketGroup group : simulation.groups) {
            StoredManifest last = restorePoints.get(group);
            if (last != null
                    && last.lsn().value() != group.initial.lsn()
                    && !choices.contains(group.cluster)) {
                throw new Violation(
                        NO_HISTORY_IGNORED, choices + " lack the writes of " + last.key());
            }
        }
    }

    private void checkLosses(StoredManifest manifest) {
        Set<String> lost = keys(manifest);
        lost.removeIf(key -> simulation.bucket.contains(key) || key.endsWith(".sum"));
        List<String> listed =
                LostObjects.find(simulation.store, manifest).stream()
                        .map(LostObjects.LostObject::key)
                        .toList();
        if (!lost.equals(Set.copyOf(listed))) {
            throw new Violation(
                    LOSSES_LISTED, manifest.key() + " lacks " + lost + ", not " + listed);
        }
    }

    @Override
    public void onDelete(String key) {
        references.remove(key);
        if (retainedUntil.getOrDefault(key, 0L) > simulation.world.now()) {
            throw new Violation(RESTORABLE, key + " was deleted within the grace period");
        }
        if (excusedKeys.contains(key)) return;
        references.forEach((owner, keys) -> {
            if (keys.contains(key)) {
                throw new Violation(
                        retainedUntil.containsKey(owner) ? RESTORABLE : BACKUPS_RESTORABLE,
                        owner + " needs the deleted object " + key);
            }
        });
        if (key.contains("/blocks/")) simulation.groups.forEach(this::checkStoredBlocks);
    }

    void checkStoredBlocks(BucketGroup group) {
        for (String key : group.committed().keys()) {
            if (!simulation.bucket.contains(key) && !excusedKeys.contains(key)) {
                throw new Violation(EVENTS_READABLE, group + " needs the missing object " + key);
            }
        }
    }

    /** Reads all objects of a manifest, and returns the committed state that they contain. */
    GroupContents restore(StoredManifest manifest) {
        return restore(withAllBlocks(manifest), RESTORABLE);
    }

    private GroupContents restore(StoredManifest manifest, String invariant) {
        GroupContents contents = null;
        var events = new ArrayList<Long>();
        var lostBlocks = new HashSet<Long>();
        try {
            for (ManifestFile file : manifest.files()) {
                if (file.file().isBlockList()) continue;
                List<Long> numbers =
                        read(file.key())
                                .subList(
                                        (int) file.offset() / Long.BYTES,
                                        (int) (file.offset() + file.file().bytes()) / Long.BYTES);
                if (file.file().path().equals(GroupContents.CATALOG)) {
                    contents = committed.get(numbers.getFirst());
                } else if (file.file().path().startsWith(GroupContents.STREAMS)) {
                    events.addAll(numbers);
                }
            }
            for (ManifestBlock block : manifest.blocks()) {
                if (block.eventSegments().stream().anyMatch(each -> isExcused(each.key()))) {
                    lostBlocks.add(block.firstSequence());
                } else {
                    block.eventSegments().forEach(each -> events.addAll(read(each.key())));
                }
            }
            for (ReferencedObject object : manifest.objects()) {
                if (!isExcused(object.key())) simulation.reader.verify(object);
            }
        } catch (ObjectStoreException failure) {
            throw new Violation(invariant, manifest.key() + ": " + failure.getMessage());
        }
        checkLosses(manifest);
        if (contents == null || contents.lsn() != manifest.lsn().value()) {
            throw new Violation(invariant, manifest.key() + " has an uncommitted state");
        }
        for (SimBlock block : contents.blocks()) {
            if (lostBlocks.contains(block.firstSequence())) events.addAll(block.events());
        }
        Collections.sort(events);
        if (!events.equals(contents.events())) {
            throw new Violation(
                    EVENTS_READABLE,
                    manifest.key() + " has " + events + " instead of " + contents.events());
        }
        return contents;
    }

    private boolean isExcused(String key) {
        return excusedKeys.contains(key) && !simulation.bucket.contains(key);
    }

    private List<Long> read(String key) {
        try (InputStream in = simulation.store.get(key, 0)) {
            return GroupContents.decode(in.readAllBytes());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Checks that the restore points are complete, and that no garbage is left. */
    void checkIdle() {
        for (BucketGroup group : simulation.groups) {
            StoredManifest last = restorePoints.get(group);
            if (last == null || !restore(last).equals(group.committed())) {
                throw new Violation(CONVERGES, "the restore point of " + group + " is behind");
            }
        }
        var needed = new HashSet<String>();
        restorePoints.values().forEach(manifest -> needed.add(manifest.key()));
        restorePoints
                .values()
                .forEach(last ->
                        needed.add(
                                EpochHandover.claimKey(
                                        last.cluster(), last.group(), last.epoch())));
        references.values().forEach(needed::addAll);
        for (ObjectInfo info : simulation.store.list("")) {
            if (BucketLayout.parse(info.key()).orElse(null) instanceof GroupKey key
                    && !needed.contains(info.key())
                    && !isUndecided(key)) {
                throw new Violation(CONVERGES, info.key() + " was not deleted");
            }
        }
    }

    /** Returns whether a block of a discarded history has a sequence number that is still open. */
    private boolean isUndecided(GroupKey key) {
        if (!(key instanceof BlockKey block)) return false;
        GroupContents contents = simulation.group(key.cluster(), key.group()).committed();
        return block.firstSequence() > contents.lastSequence()
                || contents.blocks().stream()
                        .filter(SimBlock::isLocal)
                        .anyMatch(each -> each.firstSequence() == block.firstSequence());
    }

    private static Set<String> keys(StoredManifest manifest) {
        var keys = new HashSet<String>();
        manifest.objects().forEach(object -> keys.add(object.key()));
        return keys;
    }
}
