package io.lynse.objectstore.policy;

import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides which files of a checkpoint share an object, and which stored objects stay in use.
 *
 * <p>A pack has files of one kind. The bytes of the files that a later checkpoint has dropped are
 * <i>dead space</i>. When a pack is retired, its live files are uploaded again from the local disk.
 * They do not share a pack with new files, most of which are short-lived.
 */
public final class PackPolicy {
    /** The largest object that takes a single PUT. */
    static final long PACK_BYTES_MAX = 8 << 20;

    /** An upload reuses at most this many packs of a kind that are less than half full. */
    static final int SMALL_PACKS_MAX = 6;

    /** Determines how a file is stored. */
    public enum FileKind {
        /** The file is an object of its own. */
        SEPARATE(0),
        /**
         * A log segment. Its pack has no dead space, which could contain deleted events. The size
         * limit is low, because every merge therefore rewrites a pack.
         */
        EVENTS(128 << 10),
        /** A file of a vector collection. Up to half of its pack can be dead space. */
        ROWS(1 << 20);

        private final long packedBelowBytes;

        FileKind(long packedBelowBytes) {
            this.packedBelowBytes = packedBelowBytes;
        }
    }

    /** Stores every file as an object of its own, which every release can read. */
    public static final PackPolicy NO_PACKS = new PackPolicy(_ -> FileKind.SEPARATE);

    private final Function<CheckpointFileInfo, FileKind> kinds;

    /** Creates a policy. The catalog and large files are separate objects, whatever their kind. */
    public PackPolicy(Function<CheckpointFileInfo, FileKind> kinds) {
        this.kinds = kinds;
    }

    private FileKind kind(CheckpointFileInfo file) {
        FileKind kind = kinds.apply(file);
        return !file.isCatalog() && file.bytes() < kind.packedBelowBytes ? kind : FileKind.SEPARATE;
    }

    /**
     * Returns the entries that the next manifest keeps.
     *
     * @param live the stored files that the next checkpoint also has
     * @param purge selects the keys of the packs that must have no dead space
     */
    List<ManifestFile> reusable(List<ManifestFile> live, Predicate<String> purge) {
        var kept = new ArrayList<ManifestFile>();
        var small = new TreeMap<FileKind, List<List<ManifestFile>>>();
        for (List<ManifestFile> object : StoredManifest.byObject(live)) {
            FileKind kind = kind(object.getFirst().file());
            long liveBytes = bytes(object);
            long deadBytesMax =
                    kind == FileKind.ROWS && !purge.test(object.getFirst().key()) ? liveBytes : 0;
            if (object.getFirst().objectBytes() - liveBytes > deadBytesMax) continue;
            if (kind == FileKind.SEPARATE || liveBytes >= PACK_BYTES_MAX / 2) kept.addAll(object);
            else small.computeIfAbsent(kind, _ -> new ArrayList<>()).add(object);
        }
        small.values().forEach(packs -> unmerged(packs).forEach(kept::addAll));
        return kept;
    }

    /** Merges by size tiers, so that a large pack is rarely rewritten for a small one. */
    private static List<List<ManifestFile>> unmerged(List<List<ManifestFile>> packs) {
        if (packs.size() <= SMALL_PACKS_MAX) return packs;
        var kept = new ArrayList<>(packs);
        kept.sort(Comparator.comparingLong(PackPolicy::bytes).reversed());
        long mergedBytes = 0;
        while (kept.size() >= SMALL_PACKS_MAX
                || (!kept.isEmpty() && bytes(kept.getLast()) <= mergedBytes)) {
            mergedBytes += bytes(kept.removeLast());
        }
        return kept;
    }

    /** Divides files into the contents of objects. */
    List<List<CheckpointFileInfo>> divide(List<CheckpointFileInfo> files) {
        var objects = new ArrayList<List<CheckpointFileInfo>>();
        for (FileKind kind : FileKind.values()) {
            long room = -1;
            for (CheckpointFileInfo file : files) {
                if (kind(file) != kind) continue;
                if (kind == FileKind.SEPARATE || file.bytes() > room) {
                    objects.add(new ArrayList<>());
                    room = PACK_BYTES_MAX;
                }
                objects.getLast().add(file);
                room -= file.bytes();
            }
        }
        return objects;
    }

    static long bytes(List<ManifestFile> files) {
        return files.stream().mapToLong(each -> each.file().bytes()).sum();
    }
}
