package io.lynse.streams.commit;

import io.lynse.error.IoErrors;
import io.lynse.files.Shortage;
import io.lynse.model.Checksums;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.dataset.CommitPin;
import io.lynse.streams.segment.SegmentDescription;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One manifest, with references to its files. A prepared commit has a temporary name, which a
 * restart ignores, until {@link #finish} renames it. One thread at a time may change a commit.
 */
public final class StreamCommit implements AutoCloseable {
    private static final String PENDING = "manifest.pending";

    private final StreamDirectory directory;
    private final StreamManifest manifest;
    private final int manifestBytes;
    private final int manifestCrc32;
    private final Set<String> retained = new HashSet<>();
    private boolean complete = true;

    private StreamCommit(StreamDirectory directory, StreamManifest manifest, byte[] encoded) {
        this.directory = directory;
        this.manifest = manifest;

        manifestBytes = encoded.length;
        manifestCrc32 = Checksums.crc32(encoded);
        manifest.segments().forEach(segment -> retain(segment.fileName()));
        manifest.idFiles().forEach(file -> retain(file.fileName()));
        manifest.blockFiles().forEach(file -> retain(file.fileName()));
    }

    /** Takes over the commit that was found on disk. */
    public static StreamCommit existing(StreamDirectory directory, StreamManifest manifest)
            throws IOException {
        var commit = new StreamCommit(directory, manifest, manifest.encode());
        commit.retain(commit.manifestName());
        return commit;
    }

    /**
     * Writes a manifest durably. The caller must have fsynced its other files, and must retain
     * them.
     */
    public static StreamCommit prepare(StreamDirectory directory, StreamManifest manifest)
            throws IOException {
        byte[] encoded = manifest.encode();
        directory.create();
        Files.write(directory.resolve(PENDING), encoded);
        directory.syncFile(PENDING);
        directory.sync(); // the names of the segments must be durable before the rename is
        return new StreamCommit(directory, manifest, encoded);
    }

    /** Makes this the commit that a restart opens. The call can be repeated after a failure. */
    public void finish() throws IOException {
        if (!retained.contains(manifestName())) {
            Files.move(
                    directory.resolve(PENDING),
                    directory.resolve(manifestName()),
                    StandardCopyOption.ATOMIC_MOVE);
            retain(manifestName());
        }
        directory.sync();
    }

    public int manifestBytes() {
        return manifestBytes;
    }

    public StreamManifest manifest() {
        return manifest;
    }

    /**
     * Returns whether the manifest, the id files and the block files on disk are still readable and
     * unchanged.
     *
     * @throws IOException if the process has no free file descriptors, or may not read a file
     */
    public static boolean isIntact(StreamDirectory directory, StreamManifest manifest)
            throws IOException {
        try {
            // The manifest has the checksums of the other files, and reading it verifies them.
            StreamManifest stored = directory.readManifest(manifest.generation(), _ -> false);
            return Arrays.equals(stored.encode(), manifest.encode());
        } catch (IOException unreadable) {
            if (Shortage.FILE_DESCRIPTORS.isCauseOf(unreadable)
                    || IoErrors.isPermissionDenied(unreadable)) throw unreadable;
            return false;
        }
    }

    /**
     * Gives up the files of expired blocks. A restart then finds these files missing, and replays
     * the entry that expires them.
     *
     * @param firstSequences identifies the blocks
     */
    public void releaseBlocks(Set<Long> firstSequences) {
        manifest.blocks()
                .filter(block -> firstSequences.contains(block.firstSequence()))
                .flatMap(block -> block.segments().stream())
                .forEach(segment -> {
                    complete = false;
                    if (retained.remove(segment.fileName())) directory.release(segment.fileName());
                });
    }

    /** Returns false if {@link #releaseBlocks} gave up a file. */
    public boolean isComplete() {
        return complete;
    }

    /**
     * Retains the files of this finished commit, even after it is closed.
     *
     * @param beforeListing throws if the files must not be copied to another replica
     */
    public CommitPin pin(Runnable beforeListing) {
        List<String> names = List.copyOf(retained);
        names.forEach(directory::retain);
        var released = new AtomicBoolean();
        return new CommitPin(
                manifest.generation(),
                prefix -> {
                    beforeListing.run();
                    return files(prefix);
                },
                () -> {
                    if (released.compareAndSet(false, true)) names.forEach(directory::release);
                });
    }

    private List<CheckpointFile> files(String prefix) {
        var files = new ArrayList<CheckpointFile>();
        files.add(
                new CheckpointFile(
                        prefix + manifestName(), manifestBytes, manifestBytes, manifestCrc32));
        for (StreamManifest.ListedSegment segment : manifest.segments()) {
            SegmentDescription file = segment.description();
            files.add(
                    new CheckpointFile(
                            prefix + segment.fileName(), file.bytes(), file.bytes(), file.crc32()));
        }
        for (SavedIds.IdFile file : manifest.idFiles()) {
            files.add(
                    new CheckpointFile(
                            prefix + file.fileName(), file.bytes(), file.bytes(), file.crc32()));
        }
        for (BlockFile file : manifest.blockFiles()) {
            files.add(
                    new CheckpointFile(
                            prefix + file.fileName(), file.bytes(), file.bytes(), file.crc32()));
        }
        return files;
    }

    private String manifestName() {
        return StreamDirectory.manifestName(manifest.generation());
    }

    private void retain(String name) {
        if (retained.add(name)) directory.retain(name);
    }

    @Override
    public void close() {
        retained.forEach(directory::release);
        retained.clear();
    }
}
