package io.lynse.shard.upload;

import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.policy.UploadPlan.PlannedObject;
import io.lynse.objectstore.store.ObjectStore.ObjectContent;
import io.lynse.storage.transfer.CheckpointLease;

import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/** The files of one planned object as the content of an upload. It reads one file at a time. */
final class LeasedObject implements ObjectContent {
    private final List<CheckpointFileInfo> files;
    private final List<LeasedFile> contents;

    /**
     * @param indexes the result of {@link #indexes} for the lease
     */
    LeasedObject(
            CheckpointLease lease, Map<CheckpointFileInfo, Integer> indexes, PlannedObject object) {
        files = object.files();
        contents =
                files.stream()
                        .map(file ->
                                new LeasedFile(lease, Objects.requireNonNull(indexes.get(file))))
                        .toList();
    }

    /** Returns the files of a lease in their order, each with its index. */
    static Map<CheckpointFileInfo, Integer> indexes(CheckpointLease lease) {
        var indexes = new LinkedHashMap<CheckpointFileInfo, Integer>();
        lease.manifest()
                .files()
                .forEach(file -> indexes.put(ManifestPublisher.file(file), indexes.size()));
        return indexes;
    }

    /** Returns the corrupt or unreadable file that has failed the upload, if any. */
    Optional<CheckpointFileInfo> corruptFile() {
        return IntStream.range(0, files.size())
                .filter(i -> contents.get(i).isCorrupt())
                .mapToObj(files::get)
                .findFirst();
    }

    /** Throws the local failure, if there was one. */
    void rethrowFailure() {
        contents.forEach(LeasedFile::rethrowFailure);
    }

    @Override
    public InputStream open(long offset) {
        return new SequenceInputStream(
                new Enumeration<InputStream>() {
                    private int next;
                    private long start;

                    @Override
                    public boolean hasMoreElements() {
                        return next < files.size();
                    }

                    @Override
                    public InputStream nextElement() {
                        long from = Math.max(0, offset - start);
                        start += files.get(next).bytes();
                        return contents.get(next++).open(from);
                    }
                });
    }
}
