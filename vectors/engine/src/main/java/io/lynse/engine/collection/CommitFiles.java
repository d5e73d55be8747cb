package io.lynse.engine.collection;

import io.lynse.storage.dataset.CheckpointFile;

import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.MMapDirectory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The files of one Lucene commit.
 *
 * @param modifiedNanos the modification time of the commit file. It distinguishes two commits with
 *     the same generation, as after the recovery of a copied directory.
 */
record CommitFiles(long generation, long modifiedNanos, List<Item> items) {
    /** One file, with the checksum from its footer. */
    record Item(String name, long bytes, int crc32) {}

    CommitFiles {
        items = List.copyOf(items);
    }

    /** Reads the footers of a pinned commit. */
    static CommitFiles read(Path path, long generation, List<String> names) throws IOException {
        var items = new ArrayList<Item>();
        try (Directory directory = new MMapDirectory(path)) {
            for (String name : names) {
                try (IndexInput file = directory.openInput(name, IOContext.READONCE)) {
                    items.add(
                            new Item(name, file.length(), (int) CodecUtil.retrieveChecksum(file)));
                }
            }
        }
        return new CommitFiles(generation, modifiedNanos(path, generation), items);
    }

    private static long modifiedNanos(Path path, long generation) throws IOException {
        String name =
                IndexFileNames.fileNameFromGeneration(IndexFileNames.SEGMENTS, "", generation);
        return Files.getLastModifiedTime(path.resolve(name)).to(TimeUnit.NANOSECONDS);
    }

    /**
     * Returns whether this is the last commit among the names of a directory, and lacks no file.
     */
    boolean isLastIn(Path path, String[] names) {
        try {
            List<String> present = Arrays.asList(names);
            return SegmentInfos.getLastCommitGeneration(names) == generation
                    && items.stream().allMatch(item -> present.contains(item.name))
                    && modifiedNanos(path, generation) == modifiedNanos;
        } catch (IOException | IllegalArgumentException unusable) {
            return false; // Opening the collection reports the cause.
        }
    }

    /** Returns whether the names include files of other commits, or of uncommitted segments. */
    boolean hasLeftoversIn(String[] names) {
        for (String name : names) {
            if ((name.startsWith(IndexFileNames.SEGMENTS) || name.endsWith(".si"))
                    && items.stream().noneMatch(item -> item.name.equals(name))) return true;
        }
        return false;
    }

    List<CheckpointFile> withPrefix(String prefix) {
        return items.stream()
                .map(item ->
                        new CheckpointFile(
                                prefix + item.name,
                                item.bytes,
                                item.bytes - Long.BYTES,
                                item.crc32))
                .toList();
    }
}
