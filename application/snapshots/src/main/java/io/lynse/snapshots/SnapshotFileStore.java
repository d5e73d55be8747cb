package io.lynse.snapshots;

import io.lynse.model.collection.CollectionName;

import java.time.Instant;
import java.util.List;

/** The snapshot files of one process. A file outlives its collection. */
public interface SnapshotFileStore {
    /** The size of the parts in which a file is read. */
    int CHUNK_BYTES = 2 << 20;

    /** Returns the complete files of a collection, including uploads, in any order. */
    List<SnapshotFile> list(CollectionName collection);

    /**
     * Returns {@link #CHUNK_BYTES} of a file, or fewer at its end.
     *
     * @throws io.lynse.error.LynseException NotFound if the file does not exist
     */
    byte[] read(CollectionName collection, SnapshotFileName name, long offset);

    /** Deletes a file. Returns false if it does not exist. */
    boolean delete(CollectionName collection, SnapshotFileName name);

    /**
     * Returns the location of each snapshot or export of a collection that was begun before a time.
     */
    List<String> findOlder(CollectionName collection, Instant before);
}
