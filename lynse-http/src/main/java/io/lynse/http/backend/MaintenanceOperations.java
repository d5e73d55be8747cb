package io.lynse.http.backend;

import io.lynse.model.CollectionName;
import io.lynse.model.Deadline;
import io.lynse.model.IndexMode;
import io.lynse.model.IndexParameters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Manages the index and the storage of a collection. See {@link Backend} for the common contract. */
public interface MaintenanceOperations {

    /**
     * Records the wanted index and waits until searches are answered by it; null removes it.
     * @param parameters of the mode
     */
    void setIndex(CollectionName name, @Nullable IndexMode mode, IndexParameters parameters, Deadline deadline);

    /** Forgets tombstoned rows for good. @return how many */
    long compact(CollectionName name, Deadline deadline);

    /** How far a durability call goes. Every acknowledged write is durable already: these move it into segments. */
    enum Durability { COMMIT, FLUSH, CHECKPOINT, CLOSE }

    void persist(CollectionName name, Durability durability, Deadline deadline);

    /** Where the collection lies on disk. On a cluster the path is null and every group names its own. */
    StoragePath storagePath(CollectionName name, Deadline deadline);

    record StoragePath(@Nullable String path, List<GroupPath> groups) {}

    record GroupPath(String group, String uri, String path) {}
}
