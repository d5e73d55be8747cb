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

    /** Makes the uploads of manifests or images below a prefix fail. Reads keep working. */
    void failUploads(String prefix) throws IOException;

    /** Ends all failures. */
    void heal() throws IOException;
}
