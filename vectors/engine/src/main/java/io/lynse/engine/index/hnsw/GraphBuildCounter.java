package io.lynse.engine.index.hnsw;

import java.time.Duration;

/** Counts the graph builds of a collection or a node since it was opened. Thread-safe. */
public final class GraphBuildCounter {

    /**
     * The counts at one moment.
     *
     * @param started the builds that have started running
     * @param completed the builds that have completed
     * @param failed the builds that have failed, excluding cancelled ones
     * @param rows the number of rows in the running build, or 0 if none is running
     * @param linked the number of those rows that are already linked
     * @param spent the total duration of all finished builds, whatever their outcome
     */
    public record Counts(
            long started, long completed, long failed, int rows, int linked, Duration spent) {

        /**
         * Returns the completed fraction of the running build, from 0 to 1, or 0 if none is
         * running.
         */
        public double progress() {
            return rows == 0 ? 0 : (double) linked / rows;
        }
    }

    /** The progress of one build. Written by the build thread and readable by any thread. */
    static final class Progress {
        private volatile int linked;

        void advanceTo(int linkedRows) {
            linked = linkedRows;
        }
    }

    private long started;
    private long completed;
    private long failed;
    private long nanos;
    private int rows;
    private Progress running = new Progress();

    public synchronized Counts counts() {
        return new Counts(
                started,
                completed,
                failed,
                rows,
                rows == 0 ? 0 : Math.min(running.linked, rows),
                Duration.ofNanos(nanos));
    }

    synchronized void begin(int rows, Progress progress) {
        started++;
        this.rows = rows;
        running = progress;
    }

    synchronized void end(boolean done, long nanos) {
        rows = 0;
        if (done) completed++;
        this.nanos += nanos;
    }

    synchronized void failed() {
        failed++;
    }
}
