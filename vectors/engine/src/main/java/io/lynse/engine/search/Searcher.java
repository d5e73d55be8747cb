package io.lynse.engine.search;

import io.lynse.compute.ComputePool;
import io.lynse.engine.filter.FilterCache;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.vector.hnsw.SegmentGraph;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.engine.vector.kernels.SegmentVectors;
import io.lynse.engine.vector.quantized.VectorQuantizer;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.VectorPart;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.index.Metric;
import io.lynse.model.request.Deadline;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Runs queries against one view, and decides on which threads. A short search runs on the calling
 * thread. A few queries that mostly scan join the {@link SharedScans}. A batch is split over the
 * pool. Thread-safe.
 */
public final class Searcher {

    /**
     * The minimum number of queries per scan. Splitting smaller batches across threads would only
     * read the vectors more often.
     */
    private static final int QUERIES_PER_SCAN = 8;

    private final ComputePool pool;
    private final ExactSearch exact;
    private final SharedScans sharedScans;

    public Searcher(
            ComputePool pool, ScanKernels kernels, VectorQuantizer quantizer, FilterCache filters) {
        this.pool = pool;
        this.exact = new ExactSearch(pool, kernels, quantizer, filters);
        this.sharedScans = new SharedScans(pool, exact);
    }

    /**
     * Runs the queries and waits for the results. The caller must keep the view retained.
     *
     * @param filteredRows the rows that may be returned
     * @param index selects the candidates, or null to scan all rows
     * @param queries vectors with finite components and the view's dimension
     * @param memory charged for the fields of the results
     * @return one result per query, in order
     * @throws LynseException DeadlineExceeded, Overloaded or Unavailable
     */
    public List<Hits> search(
            FilteredRows filteredRows,
            Metric metric,
            @Nullable ApproximateIndex index,
            float[][] queries,
            Query.Options options,
            RequestMemory memory,
            Deadline deadline) {
        ReadView view = filteredRows.view();
        if (options.k() == 0 || view.counts().live() == 0) {
            return Arrays.stream(queries).map(query -> Hits.NONE).toList();
        }
        view.recordScan(queries.length);
        var request =
                new ViewSearch(
                        view,
                        SearchedPart.of(filteredRows),
                        metric,
                        index,
                        Arrays.asList(queries),
                        options,
                        memory,
                        deadline);
        if (request.isShort()) {
            ShortSearch started = pool.invokeShort(memory, deadline, () -> startShort(request));
            if (started.hits != null) return started.hits;
            return pool.invoke(
                    memory, deadline, () -> view.runRetained(() -> finish(started.pending)));
        }
        if (request.isSharable() && queries.length < SharedScans.QUERIES_MAX) {
            return sharedScans.search(request);
        }
        int taskCount =
                Math.clamp(
                        index != null ? queries.length : queries.length / QUERIES_PER_SCAN,
                        1,
                        pool.cores());
        var tasks = new ArrayList<Callable<List<Hits>>>(taskCount);
        for (int task = 0; task < taskCount; task++) {
            int from = (int) ((long) queries.length * task / taskCount);
            int to = (int) ((long) queries.length * (task + 1) / taskCount);
            tasks.add(() -> run(request.withQueries(from, to)));
        }
        return pool.invokeAll(memory, deadline, tasks).stream().flatMap(List::stream).toList();
    }

    /** Returns whether an exact search for this many rows can use the codes of a graph. */
    public static boolean scansCodes(SegmentGraph graph, int k) {
        return graph.hasCodes() && k <= ViewSearch.SHARED_K_MAX;
    }

    /** Receives the rows that {@link #scan} found. */
    public interface ScoredRows {
        void accept(int row, float score) throws IOException;
    }

    /**
     * Finds the best live rows among any vectors, on the calling thread. The scores equal those of
     * {@link #search}.
     *
     * @param quantized the quantized form of the vectors, or null if there is none
     * @param index selects the candidates, or null to scan all rows
     * @param selected the rows that may be returned, or null for all
     * @param query the vector, the threshold, the beam and k, which is at least 1. Other options
     *     are ignored.
     * @param found receives at most k rows, in row order
     */
    public void scan(
            VectorPart vectors,
            @Nullable SegmentVectors quantized,
            @Nullable ApproximateIndex index,
            @Nullable FixedBitSet selected,
            Metric metric,
            Query query,
            @Nullable VectorProfile profile,
            ScoredRows found)
            throws IOException {
        var best =
                new ArrayList<>(
                        exact.scan(
                                SearchedPart.of(vectors, 0, selected),
                                quantized,
                                index,
                                metric,
                                query,
                                profile));
        best.sort(Comparator.comparingInt(TopRows.Hit::row));
        for (TopRows.Hit hit : best) found.accept(hit.row(), hit.score());
    }

    /**
     * @param hits the results, or null if the index has left a long scan. That happens for a zero
     *     query, and if the matches of a filter are far from the query.
     */
    private record ShortSearch(ExactSearch.PendingScans pending, @Nullable List<Hits> hits) {}

    private ShortSearch startShort(ViewSearch request) throws IOException {
        return request.view()
                .runRetained(() -> {
                    var pending = ExactSearch.searchIndexes(List.of(request));
                    boolean isShort = request.areShort(pending.passes());
                    return new ShortSearch(pending, isShort ? finish(pending) : null);
                });
    }

    private List<Hits> finish(ExactSearch.PendingScans pending) throws IOException {
        return hits(pending.first(), exact.finish(pending).getFirst());
    }

    private List<Hits> run(ViewSearch request) throws IOException {
        return request.view()
                .runRetained(() -> hits(request, exact.run(List.of(request)).getFirst()));
    }

    static LynseException deadlineExceeded() {
        return new LynseException(
                new LynseError.DeadlineExceeded(
                        "the search timed out while waiting for a thread: retry, or increase the"
                                + " timeout"));
    }

    /** Returns the result of each query of a request. */
    static List<Hits> hits(ViewSearch request, List<List<TopRows.Hit>> found) throws IOException {
        return new HitReader(request.view(), request.options().withFields(), request.memory())
                .readAll(found);
    }
}
