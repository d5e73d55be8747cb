package io.lynse.testkit.disk;

import java.io.IOException;

/** Observes every disk operation, on the thread that performs it. */
public interface DiskWatcher {

    /**
     * Called before the operation.
     *
     * @return true to perform the operation, or false if the watcher has performed it itself or
     *     wants it dropped
     * @throws IOException to fail the operation
     */
    boolean before(Change change) throws IOException;

    /** Called after the operation. */
    default void after(Change change) throws IOException {}
}
