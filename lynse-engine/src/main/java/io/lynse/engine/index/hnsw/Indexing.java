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

    /** @param checkpoint asks for one, and does not wait: a graph that no commit knows would be built again after a crash */
    public void onBuilt(Runnable checkpoint) {
        built = checkpoint;
    }

    /** To be called when a graph came into use. */
    public void built() {
        built.run();
    }

    /** Runs the task soon; not at all when the node is stopping. */
    private void followUp(Runnable task) {
        // If the task is cancelled, the next start finds the merged files or merges again.
        tasks.execute(task);
    }

    /** As {@link #followUp}, when {@link GraphMerges#PAUSE} is over. */
    private void afterPause(Runnable task) {
        // If the task is cancelled, the next start merges again.
        tasks.schedule(task, GraphMerges.PAUSE);
    }

    /** Has the task run after every merge of a collection, and again when one could not write and the pause is over. */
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
