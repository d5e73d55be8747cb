package io.lynse.http.quota;

import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.snapshots.SnapshotOwner;

import java.io.IOException;
import java.util.Map;

/** Measures the snapshots and exports of all processes. */
public interface SnapshotMeter {
    /**
     * The sizes by owner.
     *
     * @param isComplete false if the sizes of some process are outdated or missing
     */
    record Sizes(Map<SnapshotOwner, Long> bytes, boolean isComplete) {}

    Sizes measure(Deadline deadline);

    /** Records a name, so that the snapshots of a collection still count after it is dropped. */
    void recordOwner(CollectionName name) throws IOException;
}
