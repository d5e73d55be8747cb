package io.lynse.engine.vector.hnsw;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Counts the graph builds of a collection or a node since it was opened. Thread-safe. */
public final class GraphBuildCounter {

    /**
     * The counts at one moment.
     *
     * @param started the builds that have started running
     * @param completed the builds that have completed
     * @param failed the builds that have failed, excluding cancelled ones
     * @param rows the number of rows in the running builds, or 0 if none is running
     * @param linked the number of those rows that are already linked
     * @param spent the total duration of all finished builds, whatever their outcome
     * @param insertions the nodes for which the completed builds have searched neighbors
     */
    public record Counts(
            long started,
            long completed,
            long failed,
            int rows,
            int linked,
            Duration spent,
            long insertions) {

        /**
         * Returns the completed fraction of the running build, from 0 to 1, or 0 if none is
         * running.
         */
        public double progress() {
            return rows == 0 ? 0 : (double) linked / rows;
        }
    }

    /** The progress of one build. Written by the build thread and readable by any thread. */
    public static final class Progress {
        private volatile int linked;
        private volatile int insertions;

        void setInsertions(int nodes) {
            insertions = nodes;
        }

        void advanceTo(int linkedRows) {
            linked = linkedRows;
        }
    }

    private long started;
    private long completed;
    private long failed;
    private long nanos;
    private long insertions;
    private final Map<Progress, Integer> rowsByBuild = new HashMap<>();

    public synchronized Counts counts() {
        int rows = rowsByBuild.values().stream().mapToInt(Integer::intValue).sum();
        int linked = rowsByBuild.keySet().stream().mapToInt(build -> build.linked).sum();
        return new Counts(
                started,
                completed,
                failed,
                rows,
                Math.min(linked, rows),
                Duration.ofNanos(nanos),
                insertions);
    }

    synchronized void begin(int rows, Progress progress) {
        started++;
        rowsByBuild.put(progress, rows);
    }

    synchronized void end(Progress progress, boolean done, long nanos) {
        rowsByBuild.remove(progress);
        this.nanos += nanos;
        if (!done) return;
        completed++;
        insertions += progress.insertions;
    }

    synchronized void failed() {
        failed++;
    }
}
