package io.lynse.streams;

import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.streams.commit.BlockFile;
import io.lynse.streams.commit.SavedIds;
import io.lynse.streams.commit.StreamCommit;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.commit.StreamManifest.ListedBlock;
import io.lynse.streams.commit.StreamManifest.ListedSegment;
import io.lynse.streams.commit.StreamManifest.ListedStream;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentObject;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Removes lost segments from the log streams of a checkpoint that has not been installed yet. */
public final class StreamSalvage {
    private static final String DIRECTORY =
            DirectoryLayout.COLLECTIONS + "/" + StoredCollection.RESERVED_ID + "/";

    private final Set<String> lostPaths;
    private final Set<String> lostKeys;
    private final Set<Long> lostBlocks;
    private final List<String> losses = new ArrayList<>();
    private boolean discardedIds;

    /**
     * @param lostPaths the lost files, relative to the checkpoint
     * @param lostKeys the lost segments of remote blocks
     * @param lostBlocks the first sequence numbers of those blocks
     */
    public StreamSalvage(Set<String> lostPaths, Set<String> lostKeys, Set<Long> lostBlocks) {
        this.lostPaths = lostPaths;
        this.lostKeys = lostKeys;
        this.lostBlocks = lostBlocks;
    }

    /** Returns whether a file of a checkpoint is a log segment, which no other file depends on. */
    public static boolean isSegment(String path) {
        return path.startsWith(DIRECTORY) && path.endsWith(".seg");
    }

    /** Returns whether a file of a checkpoint has only ids, and no events. */
    public static boolean isIdFile(String path) {
        return path.startsWith(DIRECTORY) && path.endsWith(SavedIds.FILE_SUFFIX);
    }

    /** Returns whether a file of a checkpoint describes only some remote blocks. */
    public static boolean isBlockFile(String path) {
        return path.startsWith(DIRECTORY) && path.endsWith(BlockFile.FILE_SUFFIX);
    }

    /** Returns whether a checkpoint's file belongs to the log streams. */
    public static boolean isStreamFile(String path) {
        return path.startsWith(DIRECTORY);
    }

    /** Rewrites the stream manifest, and returns a description of each loss. Call it once. */
    public List<String> run(Path checkpoint) throws IOException {
        try (var directory = new StreamDirectory(checkpoint.resolve(DIRECTORY))) {
            StreamManifest manifest =
                    directory.readLastManifest(name -> lostPaths.contains(DIRECTORY + name));
            if (manifest == null) return List.of();
            discardedIds = lostPaths.stream().anyMatch(StreamSalvage::isIdFile);
            if (discardedIds)
                losses.add("the ids of recent log events; a resent event can be stored twice");
            for (BlockFile file : manifest.blockFiles()) {
                if (file.blocks().isEmpty()) losses.add(describe(file));
            }
            var streams = new ArrayList<ListedStream>();
            for (ListedStream stream : manifest.streams()) {
                List<ListedBlock> blocks =
                        stream.blocks().stream()
                                .map(block -> salvage(stream.name(), block))
                                .filter(block ->
                                        !block.segments().isEmpty() || !block.objects().isEmpty())
                                .toList();
                if (!blocks.isEmpty()) streams.add(new ListedStream(stream.name(), blocks));
            }
            if (losses.isEmpty()) return List.of();
            discardedIds |= !manifest.contentIds().records().isEmpty();
            // The commit is not closed, because that would delete its files.
            StreamCommit.prepare(
                            directory,
                            new StreamManifest(
                                    manifest.generation(),
                                    manifest.lsn(),
                                    manifest.lastSequence(),
                                    streams,
                                    manifest.eventIds(),
                                    // A push of the lost events must store them.
                                    SavedIds.EMPTY,
                                    manifest.erasureLsn(),
                                    manifest.logLayout(),
                                    manifest.blockSummaries(),
                                    // The next commit moves the remote blocks to new files.
                                    List.of()))
                    .finish();
            return losses;
        }
    }

    /**
     * Returns whether {@link #run} has emptied an id window. The stream entries in the log must
     * then not be replayed. A replay would store duplicates that the source skipped, which shifts
     * the sequence numbers that later entries refer to.
     */
    public boolean hasDiscardedIds() {
        return discardedIds;
    }

    private ListedBlock salvage(String stream, ListedBlock block) {
        var segments = new ArrayList<ListedSegment>();
        for (ListedSegment segment : block.segments()) {
            // The log's tail would replace the local segments of a lost block with its objects.
            if (lostPaths.contains(DIRECTORY + segment.fileName())
                    || lostBlocks.contains(block.firstSequence())) {
                losses.add(describe(stream, segment.description(), segment.fileName()));
            } else {
                segments.add(segment);
            }
        }
        var objects = new ArrayList<SegmentObject>();
        for (SegmentObject object : block.objects()) {
            if (lostKeys.contains(object.key()))
                losses.add(describe(stream, object.description(), object.key()));
            else objects.add(object);
        }
        return new ListedBlock(
                block.firstSequence(),
                block.firstArrivalMillis(),
                block.lastArrivalMillis(),
                block.sealed(),
                segments,
                objects,
                block.deleted(),
                // The summary numbers the chunks of all segments.
                objects.size() == block.objects().size() ? block.summary() : null);
    }

    private static String describe(String stream, SegmentDescription segment, String name) {
        return "%s events of log stream %s from %s to %s (%s)"
                .formatted(
                        segment.events(),
                        stream,
                        Instant.EPOCH.plusNanos(segment.minTimeNanos()),
                        Instant.EPOCH.plusNanos(segment.maxTimeNanos()),
                        name);
    }

    private static String describe(BlockFile file) {
        return "%s log events from %s to %s (%s)"
                .formatted(
                        file.events(),
                        Instant.EPOCH.plusNanos(file.minTimeNanos()),
                        Instant.EPOCH.plusNanos(file.maxTimeNanos()),
                        file.fileName());
    }
}
