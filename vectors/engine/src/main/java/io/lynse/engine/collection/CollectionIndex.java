package io.lynse.engine.collection;

import io.lynse.engine.codeindex.CollectionCodes;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.engine.vector.hnsw.merge.GraphMerges;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;

import org.apache.lucene.index.DirectoryReader;

import java.util.concurrent.CompletableFuture;

/**
 * The requested vector indexes of a collection, and the progress of all its indexes. Modified under
 * the collection lock and readable without it.
 */
final class CollectionIndex {

    private final CollectionFiles files;
    private final IndexScheduler scheduler;
    private final GraphMerges merges;
    private final CollectionCodes codes;
    private volatile GraphRequest requested;
    private volatile IndexState state;
    private volatile CompletableFuture<IndexState> built = new CompletableFuture<>();

    /**
     * @param reader a reader over the current segments
     */
    CollectionIndex(
            CollectionFiles files,
            IndexScheduler scheduler,
            GraphRequest requested,
            DirectoryReader reader) {
        this.files = files;
        this.scheduler = scheduler;
        merges = files.merges();
        codes = new CollectionCodes(files.indexes(), scheduler.indexFiles());
        scheduler
                .quantizer()
                .register(
                        files.indexes(),
                        scheduler.indexFiles().hasSpareSpaceFor(),
                        !requested.indexesMainVector());
        this.requested = requested;
        merges.request(requested);
        codes.request(requested.codes());
        state = merges.state(reader);
        onReaderPublished(reader);
    }

    GraphRequest requested() {
        return requested;
    }

    IndexState state() {
        return graphState().and(codes.state());
    }

    /** Returns the progress of all indexes for the live rows of a view. */
    IndexState progress(ReadView view) {
        IndexState ofCodes = codes.progress(view);
        IndexState all =
                graphProgress(view).and(ofCodes).and(files.postings().state(view.counts().live()));
        if (ofCodes.phase() == IndexState.Phase.NONE) return all;
        // The vector index that covers fewer rows determines the count.
        long linked = Math.min(all.linked(), ofCodes.linked());
        return new IndexState(all.phase(), all.rows(), linked, all.problem());
    }

    IndexStats stats(ReadView view) {
        IndexState vectors = state();
        return new IndexStats(
                vectors.orProblem(files.postings().state(vectors.rows()).problem()),
                merges.counts(),
                graphProgress(view).unlinked() + codes.state().unlinked());
    }

    boolean hasPendingWork() {
        return (state.phase() == IndexState.Phase.BUILDING && graphState().problem() == null)
                || merges.isMerging()
                || codes.hasWaiters()
                || files.indexes().hasPendingWork();
    }

    /**
     * Like {@link #built}, for the code indexes. They cover only segments, so a flush comes first.
     */
    CompletableFuture<IndexState> codesBuilt(Runnable flush) {
        return codes.built(next ->
                scheduler.submitFlush(() -> {
                    try {
                        flush.run();
                    } finally {
                        next.run();
                    }
                }));
    }

    private IndexState graphState() {
        return state.orProblem(merges.graphs().problem());
    }

    /** Returns the progress of the graph for the live rows of a view. */
    IndexState graphProgress(ReadView view) {
        IndexState current = graphState();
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
        codes.request(index.codes());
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
        merges.onPublished(reader);
        files.indexes().onPublished(reader);
        long linked = state.linked();
        IndexState now = merges.state(reader);
        state = now;
        if (now.phase() != IndexState.Phase.BUILDING) built.complete(now);
        return now.linked() > linked;
    }

    /** Stops the work on indexes, and releases callers that are waiting for the index. */
    void close() {
        files.indexes().stop();
        codes.close();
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
