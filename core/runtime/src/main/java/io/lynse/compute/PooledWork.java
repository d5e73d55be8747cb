package io.lynse.compute;

import io.lynse.model.request.QueryControl;

import org.jspecify.annotations.Nullable;

/** The work of a query, with what a {@link ComputePool} needs to schedule and stop it. */
public interface PooledWork extends Runnable {

    /** Returns the query whose CPU time includes this work. */
    QueryControl query();

    /** Returns whether the result is no longer needed. */
    boolean isAbandoned();

    /**
     * Identifies work that is cheaper in a batch. Running work does not pause for queued work with
     * an equal key, so the queued work can form the next batch.
     */
    default @Nullable Object batchKey() {
        return null;
    }
}
