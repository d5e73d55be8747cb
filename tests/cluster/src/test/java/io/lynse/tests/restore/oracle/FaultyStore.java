package io.lynse.tests.restore.oracle;

import io.lynse.objectstore.store.ObjectStore;

import java.io.IOException;
import java.util.Map;

/** The object store below a {@link RestoreDriver}. */
public interface FaultyStore {

    /** Returns the variables that make a node use this store. */
    Map<String, String> environment();

    /** Returns a client for the test itself, which no fault affects. */
    ObjectStore objects();

    /** Returns the factor that lengthens the load, so that uploads complete before the kill. */
    default int slowdown() {
        return 1;
    }

    /** Makes the uploads of manifests or images below a prefix fail. Reads keep working. */
    void failUploads(String prefix) throws IOException;

    /** Starts faults that retries overcome, if the store is behind a network. */
    default void injectTransientFaults(long seed) {}

    /** Leaves room for only a few more objects, if the store supports a quota. */
    default void imposeQuota(long seed) {}

    /** Ends all failures. */
    void heal() throws IOException;
}
