package io.lynse.shard.upload;

import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.storage.resource.TaskPool;

/** The object store and the upload threads that all members of a process share. */
public final class UploadResources implements AutoCloseable {
    private static final int UPLOAD_THREADS = 3;
    private static final int BLOCK_UPLOAD_THREADS = 2;

    final ConfiguredStore store;

    /** Runs the checks for new writes, which never block. */
    final TaskPool timer = TaskPool.fixed("lynse-upload-timer", 1);

    final TaskPool uploads = TaskPool.fixed("lynse-upload", UPLOAD_THREADS);

    /** A separate pool, so that a backlog of log blocks does not delay checkpoints. */
    final TaskPool blockUploads = TaskPool.fixed("lynse-block-upload", BLOCK_UPLOAD_THREADS);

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
