package io.lynse.objectstore.claim;

import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.store.ObjectStore;

import java.nio.charset.StandardCharsets;

/** The marker that stops all sweeps of a cluster until an operator deletes it. */
public final class SweepHold {
    private SweepHold() {}

    /**
     * Stops the sweeps of another copy, which would delete log blocks that only this copy needs.
     */
    public static void store(ObjectStore store, String cluster) {
        String hold = BucketLayout.sweepHold(cluster);
        if (!store.list(hold).isEmpty()) return;
        store.put(hold, "Delete this object to resume sweeps.\n".getBytes(StandardCharsets.UTF_8));
    }
}
