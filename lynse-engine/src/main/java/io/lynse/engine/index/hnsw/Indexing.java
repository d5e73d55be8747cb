package io.lynse.engine.index.hnsw;

import io.lynse.storage.resource.TaskGroup;
import io.lynse.storage.resource.TaskPool;

/**
 * Connects the collections of one engine to the shared {@link GraphBuilds}. It runs the follow-up work of a merge on
 * another thread, because the merge thread must not block.
 */
public final class Indexing implements AutoCloseable {

    private final GraphBuilds builds;
    private final TaskGroup tasks;
    private volatile Runnable built = () -> {};

    /** Uses a private thread. */
    public Indexing(GraphBuilds builds) {
        this(builds, TaskPool.fixed("lynse-index", 1).exclusiveGroup());
    }

    /** @param tasks is closed together with this */
    public Indexing(GraphBuilds builds, TaskGroup tasks) {
        this.builds = builds;
        this.tasks = tasks;
    }

    public GraphBuilds builds() {
        return builds;
    }

    /** @param checkpoint requests a checkpoint without blocking. An uncommitted graph would have to be rebuilt after a crash. */
    public void onBuilt(Runnable checkpoint) {
        built = checkpoint;
    }

    /** Called when a new graph has been published. */
    public void built() {
        built.run();
    }

    /** Runs the task asynchronously. Drops it if the node is shutting down. */
    private void followUp(Runnable task) {
        // If the task is cancelled, the next start finds the merged files or merges again.
        tasks.execute(task);
    }

    /** Like {@link #followUp}, but waits for {@link GraphMerges#PAUSE} first. */
    private void afterPause(Runnable task) {
        // If the task is cancelled, the next start merges again.
        tasks.schedule(task, GraphMerges.PAUSE);
    }

    /** Returns a listener that runs the task after every merge, and again after the backoff that follows a write failure. */
    public GraphMerges.Owner following(Runnable task) {
        return new GraphMerges.Owner() {
            @Override
            public void ended() {
                followUp(task);
            }

            @Override
            public void failed() {
                afterPause(task);
            }
        };
    }

    @Override
    public void close() {
        tasks.close();
    }
}
