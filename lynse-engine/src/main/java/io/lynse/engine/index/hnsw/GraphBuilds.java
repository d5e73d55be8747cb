package io.lynse.engine.index.hnsw;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.util.IORunnable;

/** Admission control and statistics for the graph builds of a node. Graphs are built on the heap, so only one build runs at a time, and a build that would not fit is rejected. Thread-safe. */
public final class GraphBuilds {

    /** A graph build may use half of the heap. Requests use up to a quarter (see docs/limits.md). */
    private static final int HEAP_SHARE = 2;

    private static final long TURN_CHECK_MILLIS = 50;

    private final long heapMax;
    private final Semaphore turn = new Semaphore(1, true);

    private final GraphTally tally = new GraphTally();

    /** @param heapMax the heap in bytes that one graph build may use */
    public GraphBuilds(long heapMax) {
        this.heapMax = heapMax;
    }

    /** Returns an instance that allows a build to use half of the JVM's maximum heap. */
    public static GraphBuilds ofThisProcess() {
        return new GraphBuilds(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    }

    /** Returns the heap in bytes that one graph build may use. */
    public long heapMax() {
        return heapMax;
    }

    /** Returns the totals for all collections, including dropped ones. */
    public GraphTally.Counts counts() {
        return tally.counts();
    }

    /**
     * Waits until no other build is running, then runs this one.
     *
     * @param collection the collection's counter, which is updated in addition to the node's
     * @param givenUp throws if the build has been cancelled
     */
    void build(GraphTally collection, GraphSpec spec, int rows, GraphTally.Progress progress, IORunnable givenUp, IORunnable build) throws IOException {
        // The merge is larger than planned. Abort it instead of failing it, because a failed merge closes the IndexWriter.
        if (GraphHeap.bytes(rows, spec.m()) > heapMax) throw new MergePolicy.MergeAbortedException("a graph of " + rows + " rows would not fit in the heap");
        await(givenUp);
        long begin = System.nanoTime();
        tally.begin(rows, progress);
        collection.begin(rows, progress);
        boolean done = false;
        try {
            build.run();
            done = true;
        } finally {
            long nanos = System.nanoTime() - begin;
            collection.end(done, nanos);
            tally.end(done, nanos);
            turn.release();
        }
    }

    /** Records a failed graph merge. */
    void failed(GraphTally collection) {
        tally.failed();
        collection.failed();
    }

    private void await(IORunnable givenUp) throws IOException {
        try {
            do {
                givenUp.run();
            } while (!turn.tryAcquire(TURN_CHECK_MILLIS, TimeUnit.MILLISECONDS));
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new MergePolicy.MergeAbortedException("interrupted while waiting for another graph build");
        }
    }
}
