package io.lynse.objectstore.policy;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketKey;
import io.lynse.objectstore.layout.BucketKey.BlockKey;
import io.lynse.objectstore.layout.BucketKey.FileKey;
import io.lynse.objectstore.layout.BucketKey.GroupKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.HashMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which objects of a group hold only data that its primary has dropped, although no stored
 * manifest shows the drop. It does no I/O.
 *
 * @param epoch the primary's upload epoch
 * @param observed a time after the primary's committed state was read
 * @param lastSequence the last event sequence number of that state
 * @param blocks the first sequence number of each log block of that state
 * @param collections the directory of each collection of that state
 */
public record DroppedData(
        String cluster,
        ShardGroupId group,
        Epoch epoch,
        Instant observed,
        Lsn lsn,
        long lastSequence,
        Set<Long> blocks,
        Set<String> collections) {
    private static final Pattern COLLECTION = Pattern.compile("collections/[^/]+/");

    public DroppedData {
        blocks = Set.copyOf(blocks);
        collections = Set.copyOf(collections);
    }

    /** Returns the directory of the collection that a checkpoint file belongs to, if any. */
    public static Optional<String> collectionOf(String path) {
        Matcher directory = COLLECTION.matcher(path);
        return directory.lookingAt() ? Optional.of(directory.group()) : Optional.empty();
    }

    /**
     * Returns the condition for deleting an object of the group.
     *
     * @param restorePoint null if the group has none. Its state must not be later than the observed
     *     one.
     * @param planned the keys that the primary's next upload can reuse
     */
    BiPredicate<BucketKey, ObjectInfo> condition(
            @Nullable StoredManifest restorePoint, Set<String> planned) {
        var dropped = new HashMap<String, Boolean>();
        if (restorePoint != null) {
            // One object can hold the files of several collections.
            restorePoint
                    .files()
                    .forEach(file ->
                            dropped.merge(file.key(), isDropped(file), Boolean::logicalAnd));
        }
        return (key, info) ->
                switch (key) {
                    case GroupKey any when any.epoch().compareTo(epoch) > 0 -> false;
                    case BlockKey block ->
                            block.firstSequence() <= lastSequence
                                    && !blocks.contains(block.firstSequence());
                    // The catalog of a failed upload shows a successor that a manifest can still
                    // arrive.
                    case FileKey _ when BucketLayout.isCatalog(info.key()) -> false;
                    case FileKey file ->
                            !planned.contains(info.key())
                                    && dropped.getOrDefault(
                                            info.key(),
                                            info.modified().isBefore(observed)
                                                    && isUnpublished(file, restorePoint));
                    default -> false;
                };
    }

    private boolean isDropped(ManifestFile file) {
        return collectionOf(file.file().path())
                .filter(each -> !collections.contains(each))
                .isPresent();
    }

    /** Returns whether a failed upload has left the file behind. */
    private static boolean isUnpublished(FileKey file, @Nullable StoredManifest restorePoint) {
        if (restorePoint == null) return true;
        int order = file.epoch().compareTo(restorePoint.epoch());
        return order > 0 || (order == 0 && file.serial() > restorePoint.serial());
    }
}
