package io.lynse.shard.upload;

import io.lynse.memory.MemoryPlan;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.storage.resource.TaskPool;

/** The object store and the upload threads that all members of a process share. */
public final class UploadResources implements AutoCloseable {
    private static final MemoryPlan.Concurrency LIMITS = MemoryPlan.ofThisProcess().concurrency();

    final ConfiguredStore store;

    /** Runs the checks for new writes, which never block. */
    final TaskPool timer = TaskPool.fixed("lynse-upload-timer", 1);

    final TaskPool uploads = TaskPool.fixed("lynse-upload", LIMITS.checkpointUploadThreads());

    /** A separate pool, so that a backlog of log blocks does not delay checkpoints. */
    final TaskPool blockUploads = TaskPool.fixed("lynse-block-upload", LIMITS.blockUploadThreads());

    /** Creates the resources. Without a store, no thread is ever started. */
    public UploadResources(ConfiguredStore store) {
        this.store = store;
    }

    /** Does not wait for running uploads, and leaves the store open. */
    @Override
    public void close() {
        timer.close();
        uploads.close();
        blockUploads.close();
    }
}
