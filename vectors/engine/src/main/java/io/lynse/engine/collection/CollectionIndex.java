package io.lynse.engine.collection;

import io.lynse.engine.vector.hnsw.GraphBuildCounter;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.engine.vector.hnsw.IndexState;
import io.lynse.engine.vector.hnsw.merge.GraphMerges;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;

import org.apache.lucene.index.DirectoryReader;

import java.util.concurrent.CompletableFuture;

/**
 * The requested index of a collection and its build progress. Modified under the collection lock
 * and readable without it.
 */
final class CollectionIndex {

    private final GraphMerges merges;
    private volatile GraphRequest requested;
    private volatile IndexState state;
    private volatile CompletableFuture<IndexState> built = new CompletableFuture<>();

    /**
     * @param reader a reader over the current segments
     */
    CollectionIndex(GraphMerges merges, GraphRequest requested, DirectoryReader reader) {
        this.merges = merges;
        this.requested = requested;
        merges.request(requested);
        state = merges.state(reader);
        onReaderPublished(reader);
    }

    GraphRequest requested() {
        return requested;
    }

    IndexState state() {
        return state.orProblem(merges.graphs().problem());
    }

    /** Returns the progress of the graph for the live rows of a view. */
    IndexState progress(ReadView view) {

        IndexState current = state();
        if (!requested.hasLinks()) return current;
        int memtableRows = view.memtables().stream().mapToInt(MemtableView::size).sum();
        boolean building =
                current.phase() != IndexState.Phase.FAILED
                        && (merges.isBuildDue(view.reader(), memtableRows) || isLoadingGraph());
        long live = view.counts().live();
        return new IndexState(
                building ? IndexState.Phase.BUILDING : current.phase(),
                live,
                live - unlinkedRows(view),
                current.problem());
    }

    boolean isLoadingGraph() {
        return merges.graphs().isLoading();
    }

    GraphBuildCounter.Counts builds() {
        return merges.counts();
    }

    /**
     * Returns a future that completes with the index state when the requested index is ready or
     * will never be.
     */
    CompletableFuture<IndexState> built() {
        return built.copy();
    }

    void request(GraphRequest index, DirectoryReader reader) {
        requested = index;
        merges.request(index);
        // Otherwise, callers that wait for the previous index now wait for this one.
        if (built.isDone()) built = new CompletableFuture<>();
        onReaderPublished(reader);
    }

    /**
     * Updates the index state for a newly published reader.
     *
     * @return whether more rows are now covered by a graph
     */
    boolean onReaderPublished(DirectoryReader reader) {
        merges.loadGraphs(reader);
        long linked = state.linked();
        IndexState now = merges.state(reader);
        state = now;
        if (now.phase() != IndexState.Phase.BUILDING) built.complete(now);
        return now.linked() > linked;
    }

    /** Stops the work on graphs, and releases callers that are waiting for the index. */
    void close() {
        merges.graphs().stop();
        built.complete(state);
    }

    /**
     * Returns an upper bound for the live rows that a graph search must still scan, because no
     * graph for the metric covers them.
     */
    private long unlinkedRows(ReadView view) {
        long rows = 0;
        for (SegmentView segment : view.segments()) {
            if (!merges.graphs().covers(segment.reader())) rows += segment.maxLiveRows();
        }
        for (MemtableView memtable : view.memtables()) rows += memtable.size();
        return Math.min(rows, view.counts().live());
    }
}
