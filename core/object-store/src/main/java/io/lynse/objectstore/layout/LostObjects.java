package io.lynse.objectstore.layout;

import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.layout.StoredManifest.ReferencedObject;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the objects of a manifest that do not exist or have the wrong length. It reads no object.
 */
public final class LostObjects {
    private static final int NAMED_MAX = 5;

    /** The next steps after a restore has found a lost object. */
    public static final String ADVICE =
            "Put an intact copy back, or restore another backup. To restore everything else, and to"
                + " list what is missing, repeat the command with --accept-data-loss (in a cluster,"
                + " on every node)";

    /**
     * A missing or corrupt object.
     *
     * @param description names the object, its contents and the problem
     */
    public record LostObject(String key, String description) {}

    private final ObjectStore store;
    private final Set<String> referenced = new HashSet<>();
    private final Set<String> listed = new HashSet<>();
    private final Map<String, Long> lengths = new HashMap<>();

    private LostObjects(ObjectStore store, StoredManifest manifest) {
        this.store = store;
        manifest.objects().forEach(object -> referenced.add(object.key()));
    }

    /** Returns the lost block segments, followed by the lost files. Lists each directory once. */
    public static List<LostObject> find(ObjectStore store, StoredManifest manifest) {
        var finder = new LostObjects(store, manifest);
        var lost = new ArrayList<LostObject>();
        for (ManifestBlock block : manifest.blocks()) {
            for (ManifestSegment segment : block.eventSegments()) {
                finder.check(segment.object(), "events of log stream " + block.stream())
                        .ifPresent(lost::add);
            }
        }
        for (List<ManifestFile> files : StoredManifest.byObject(manifest.files())) {
            ManifestFile first = files.getFirst();
            String others = files.size() == 1 ? "" : " and " + (files.size() - 1) + " more";
            finder.check(first.object(), "the file " + first.file().path() + others)
                    .or(() ->
                            manifest.unreadLists().contains(first)
                                    ? Optional.of(finder.unreadable(first))
                                    : Optional.empty())
                    .ifPresent(lost::add);
        }
        return lost;
    }

    /**
     * Like {@link #find}, and adds the objects with {@link CorruptionMarks}. A restore verifies
     * those itself.
     */
    public static List<LostObject> findWithCorrupt(ObjectStore store, StoredManifest manifest) {
        var lost = new ArrayList<>(find(store, manifest));
        var corrupt =
                new TreeSet<>(
                        CorruptionMarks.among(
                                store,
                                manifest.objects().stream().map(ReferencedObject::key).toList()));
        lost.forEach(each -> corrupt.remove(each.key()));
        for (String key : corrupt)
            lost.add(
                    new LostObject(
                            key,
                            "the object "
                                    + store.locate(key)
                                    + " is corrupt (if it was replaced, repeat `lynse backup"
                                    + " verify`)"));
        return lost;
    }

    private LostObject unreadable(ManifestFile list) {
        return new LostObject(
                list.key(),
                "the object " + store.locate(list.key()) + " with a list of log blocks is corrupt");
    }

    private Optional<LostObject> check(ReferencedObject object, String contents) {
        String key = object.key();
        String directory = key.substring(0, key.lastIndexOf('/') + 1);
        if (listed.add(directory))
            store.scan(
                    directory,
                    each -> {
                        if (referenced.contains(each.key())) lengths.put(each.key(), each.bytes());
                    });
        Long length = lengths.get(key);
        if (length != null && length == object.bytes()) return Optional.empty();
        String problem =
                length == null
                        ? "does not exist"
                        : "is corrupt (it has "
                                + length
                                + " bytes instead of "
                                + object.bytes()
                                + ")";
        return Optional.of(
                new LostObject(
                        key,
                        "the object " + store.locate(key) + " with " + contents + " " + problem));
    }

    /** Describes the first few objects, and counts the others. */
    public static String describe(List<LostObject> lost) {
        return lost.stream()
                        .limit(NAMED_MAX)
                        .map(LostObject::description)
                        .collect(Collectors.joining("; "))
                + (lost.size() > NAMED_MAX
                        ? "; " + (lost.size() - NAMED_MAX) + " more objects are lost"
                        : "");
    }

    /** Returns the error of a restore whose operator has not accepted the loss. */
    public static ObjectStoreException refusal(List<LostObject> lost) {
        return new ObjectStoreException(StoreFailure.MISSING, describe(lost) + ". " + ADVICE, null);
    }
}
