package io.lynse.query.execution;

import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.Pending;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The query's side of a {@link ChunkScan}. A method runs on the request's thread while no other
 * method runs, unless its description names the scan threads.
 *
 * @param <W> the state of one scan thread
 */
interface ScanVisitor<W> {
    /** Is called at most once for each thread that a request may use. Tasks can run meanwhile. */
    W newWorker();

    /** Orders the visits. It must not put a node after one of its children. */
    default int compare(Extent left, Extent right) {
        return Long.compare(left.firstSequence(), right.firstSequence());
    }

    /** If true, the scan starts with small steps, and orders the tasks across segments. */
    default boolean mayStopEarly() {
        return false;
    }

    /** If true, the scan reads only a few chunks ahead. Runs on the scan threads. */
    default boolean mayStopSoon() {
        return mayStopEarly();
    }

    /** Returns true if the node is answered or not needed. Is called once per node. Does no I/O. */
    default boolean trySkip(String stream, ChunkTree node) {
        return false;
    }

    /**
     * Starts the reads that may answer a block or a leaf without its chunks, and does not block. A
     * scan thread runs the supplier, which returns the chunks that it has not answered.
     */
    default @Nullable Pending<Supplier<ChunkCandidates>> startShortcut(
            String stream, ChunkTree node) {
        return null;
    }

    /** Returns whether {@link #plan} reads label tables, so that they are fetched ahead. */
    default boolean readsLabelTables() {
        return false;
    }

    /** Returns whether a lost segment must fail the scan, even if no task reads it. */
    default boolean verifiesSegments() {
        return false;
    }

    /** Returns the fields that tasks are expected to read, or null for all. */
    default @Nullable Set<String> columns() {
        return null;
    }

    /**
     * Reports events of a block or a leaf that cannot match. Runs on the scan threads, before the
     * leaf's plan.
     *
     * @param events estimates their number within a range
     */
    void onPruned(String stream, ChunkTree node, ToLongFunction<EventRange> events);

    /**
     * Returns the tasks for a leaf. Runs on the scan threads.
     *
     * @param chunks those that overlap the range and were not pruned; there may be none. The
     *     filters in local files have not been probed.
     */
    List<ScanTask<W>> plan(W worker, String stream, ChunkTree.Leaf leaf, List<EventChunk> chunks);

    /**
     * Returns false if a task will not open its chunks. It still runs. Runs on the scan threads.
     */
    default boolean needs(List<EventChunk> chunks) {
        return true;
    }

    /**
     * Is the last call for a leaf that was neither skipped nor answered by a shortcut. Runs on the
     * scan threads.
     */
    default void onLeafDone(String stream, ChunkTree.Leaf leaf) {}

    /** Follows the last leaf of a block that was neither skipped nor answered by a shortcut. */
    default void onBlockDone(String stream, ChunkTree.Block block) {}
}
