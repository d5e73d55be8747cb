package io.lynse.backend;

import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Manages the index and the storage of a collection. See {@link Backend} for the common contract.
 */
public interface MaintenanceOperations {

    /**
     * Sets the collection's index and waits until searches use it.
     *
     * @param mode the index mode, or null to remove the index
     * @param parameters the build parameters for the mode
     */
    void setIndex(
            CollectionName name,
            @Nullable IndexMode mode,
            IndexParameters parameters,
            Deadline deadline);

    /** Sets the index of a collection, which may be empty. Does not wait for the build. */
    void requestIndex(
            CollectionName name, IndexMode mode, IndexParameters parameters, Deadline deadline);

    /** Permanently removes the rows that have a tombstone, and returns their number. */
    long compact(CollectionName name, Deadline deadline);

    /**
     * The kind of durability call. Every acknowledged write is already durable, so only {@link
     * #CHECKPOINT} does any work. The others only verify that the collection exists.
     */
    enum Durability {
        COMMIT,
        FLUSH,
        CHECKPOINT,
        CLOSE
    }

    void persist(CollectionName name, Durability durability, Deadline deadline);

    /**
     * Returns the collection's directory. On a cluster the path is null, and each group reports its
     * own.
     */
    StoragePath storagePath(CollectionName name, Deadline deadline);

    record StoragePath(@Nullable String path, List<GroupPath> groups) {}

    record GroupPath(String group, String uri, String path) {}
}
