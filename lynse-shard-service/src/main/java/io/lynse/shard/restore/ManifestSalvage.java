package io.lynse.shard.restore;

import io.lynse.error.IoErrors;
import io.lynse.model.collection.CollectionId;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.storage.transfer.CheckpointSalvage;
import io.lynse.streams.StreamSalvage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What remains of a manifest without some of its objects. A lost log segment takes only its events
 * with it, an id file only ids, a block file only its blocks, and a block list nothing. Any other
 * file takes its whole directory: a collection, the log streams or the log. If ids are discarded,
 * so are the unflushed writes to the log streams.
 */
final class ManifestSalvage {
    private static final String LOG = DirectoryLayout.LOG + "/";

    private final StoredManifest manifest;
    private final Set<String> lostKeys;
    private final Set<String> lostPaths = new HashSet<>();
    private final Set<String> lostDirectories = new HashSet<>();

    /**
     * @param corruptFiles the files that are lost although the rest of their object is usable
     */
    ManifestSalvage(StoredManifest manifest, Set<String> lostKeys, Set<ManifestFile> corruptFiles) {
        this.manifest = manifest;
        this.lostKeys = Set.copyOf(lostKeys);
        for (ManifestFile file : manifest.files()) {
            if (file.file().isBlockList()) continue;
            if (!lostKeys.contains(file.key()) && !corruptFiles.contains(file)) continue;
            String path = file.file().path();
            lostPaths.add(path);
            if (!StreamSalvage.isSegment(path)
                    && !StreamSalvage.isIdFile(path)
                    && !StreamSalvage.isBlockFile(path)) lostDirectories.add(directory(path));
        }
    }

    private static String directory(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    /** Returns the files to stage. */
    List<ManifestFile> files() {
        return manifest.files().stream()
                .filter(each -> !each.file().isBlockList())
                .filter(each ->
                        !lostPaths.contains(each.file().path())
                                && !lostDirectories.contains(directory(each.file().path())))
                .toList();
    }

    /** Adapts the staged files, and returns a description of each loss. */
    List<String> apply(CheckpointSalvage staged) {
        Set<CollectionId> emptied =
                lostDirectories.stream()
                        .filter(each -> !each.equals(LOG))
                        .map(each ->
                                new CollectionId(
                                        Long.parseLong(
                                                each.substring(
                                                        each.indexOf('/') + 1, each.length() - 1))))
                        .collect(Collectors.toSet());
        Set<Long> lostBlocks =
                manifest.blocks().stream()
                        .filter(block ->
                                block.segments().stream()
                                        .anyMatch(each -> lostKeys.contains(each.key())))
                        .map(ManifestBlock::firstSequence)
                        .collect(Collectors.toSet());
        try {
            var streams = new StreamSalvage(lostPaths, lostKeys, lostBlocks);
            var losses = new ArrayList<>(streams.run(staged.files()));
            for (ManifestFile list : manifest.unreadLists())
                losses.add(
                        "the block list "
                                + list.key()
                                + "; its log blocks were restored without verification");
            Set<CollectionId> truncated =
                    streams.hasDiscardedIds() ? Set.of(StoredCollection.RESERVED_ID) : Set.of();
            losses.addAll(
                    staged.run(
                            emptied,
                            truncated,
                            lostDirectories.contains(LOG) ? manifest.epoch() : null));
            return losses.stream()
                    .map(loss -> "shard group " + manifest.group() + ": " + loss)
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot rewrite the files in "
                            + staged.files()
                            + ": "
                            + IoErrors.describe(failure),
                    failure);
        }
    }
}
