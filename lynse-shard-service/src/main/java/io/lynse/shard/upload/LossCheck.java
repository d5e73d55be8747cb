package io.lynse.shard.upload;

import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.LostObjects;
import io.lynse.objectstore.layout.LostObjects.LostObject;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ReferencedObject;
import io.lynse.objectstore.store.ObjectStore;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the lost objects of a primary's manifests. Every check lists the files. A <i>full</i> check
 * also lists the segments of the remote blocks, and reads the block lists. It runs less often the
 * more segments there are, so the average cost of a check does not grow with the retention. Not
 * thread-safe.
 */
final class LossCheck {
    /** Ten pages of a listing. */
    private static final int SEGMENTS_PER_CHECK = 10_000;

    private final ObjectStore store;
    private List<LostObject> lostInFullCheck = List.of();
    private int checksUntilFull;

    LossCheck(ObjectStore store) {
        this.store = store;
    }

    /** Makes the next check a full one. */
    void reset() {
        checksUntilFull = 0;
    }

    /** Returns the lost objects, as far as they are known. Blocks. */
    List<LostObject> run(StoredManifest manifest) {
        if (checksUntilFull == 0) return runFull(manifest);
        checksUntilFull--;
        var lost = new LinkedHashMap<String, LostObject>();
        if (!lostInFullCheck.isEmpty()) {
            Set<String> referenced =
                    manifest.objects().stream()
                            .map(ReferencedObject::key)
                            .collect(Collectors.toSet());
            for (LostObject each : lostInFullCheck) {
                if (referenced.contains(each.key())) lost.put(each.key(), each);
            }
        }
        LostObjects.findWithCorrupt(store, withoutBlocks(manifest))
                .forEach(each -> lost.put(each.key(), each));
        return List.copyOf(lost.values());
    }

    private List<LostObject> runFull(StoredManifest manifest) {
        // A listing does not show a corrupt list, which would stop the sweeps for as long as it is
        // reused.
        List<ManifestFile> unreadable =
                new BucketReader(store).readBlockLists(manifest.blockLists(), _ -> {});
        lostInFullCheck =
                LostObjects.findWithCorrupt(
                        store, manifest.withListedBlocks(List.of(), unreadable));
        checksUntilFull =
                manifest.blocks().stream().mapToInt(block -> block.segments().size()).sum()
                        / SEGMENTS_PER_CHECK;
        return lostInFullCheck;
    }

    private static StoredManifest withoutBlocks(StoredManifest all) {
        return new StoredManifest(
                all.cluster(),
                all.group(),
                all.epoch(),
                all.serial(),
                all.lsn(),
                all.completeUntil(),
                all.lastSequence(),
                all.files(),
                List.of(),
                all.compressed(),
                all.unreadLists(),
                all.formatLevel());
    }
}
