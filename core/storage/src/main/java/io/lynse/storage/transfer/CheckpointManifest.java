package io.lynse.storage.transfer;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.CheckpointFile;

import java.util.HashSet;
import java.util.List;

/**
 * The files of a checkpoint. They contain the state after one log entry, and the log continues with
 * the next entry.
 *
 * @param lsn the last entry that the checkpoint includes
 * @param files the files. Transfers identify a file by its index in this list.
 */
public record CheckpointManifest(Lsn lsn, List<CheckpointFile> files) {

    /** The manifest of an empty node. */
    public static final CheckpointManifest EMPTY =
            new CheckpointManifest(
                    Lsn.NONE, List.of(new CheckpointFile(CheckpointFile.CATALOG, 0, 0, 0)));

    /**
     * @throws IllegalArgumentException if a file is listed twice or the catalog is missing
     */
    public CheckpointManifest {
        files = List.copyOf(files);
        var paths = new HashSet<String>();
        for (CheckpointFile file : files) {
            if (!paths.add(file.path())) {
                throw new IllegalArgumentException(
                        file.path() + " is listed twice in the checkpoint manifest");
            }
        }
        if (!paths.contains(CheckpointFile.CATALOG)) {
            throw new IllegalArgumentException("the checkpoint manifest has no catalog file");
        }
    }

    public long bytes() {
        return files.stream().mapToLong(CheckpointFile::bytes).sum();
    }
}
