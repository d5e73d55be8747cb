package io.lynse.engine.search;

import io.lynse.engine.filter.Scope;
import io.lynse.engine.index.hnsw.GraphSearch;
import io.lynse.engine.index.hnsw.HnswIndex;
import io.lynse.engine.index.kernels.ScanKernels;
import io.lynse.engine.memtable.Part;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.RecentView;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.View;
import io.lynse.engine.row.RowKey;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Hits;
import io.lynse.model.Ids;
import io.lynse.model.Metric;
import io.lynse.model.Query;
import io.lynse.model.RowId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs queries against one view. HNSW modes use the graphs, and all other index modes use exact search. Thread-safe. */
public final class Searcher {

    /** The minimum number of queries per scan. Splitting smaller batches across threads would only read the vectors more often. */
    private static final int QUERIES_PER_SCAN = 4;

    /** A hit's fields are copied about this often: read, collected in a growing buffer, and converted to text. */
    private static final long FIELD_COPIES = 4;

    private final ComputePool pool;
    private final ExactSearch exact;

    public Searcher(ComputePool pool, ScanKernels kernels, SegmentCopies copies) {
        this.pool = pool;
        this.exact = new ExactSearch(kernels, copies);
    }

    /**
     * Runs the queries and waits for the results. The caller must keep the view retained.
     *
     * @param scope the rows that may be returned
     * @param index the index whose graphs may be used, or null to scan all rows
     * @param queries vectors with finite components and the view's dimension
     * @param memory charged for the fields of the results
     * @return one result per query, in order
     * @throws LynseException Overloaded or Unavailable
     */
    public List<Hits> search(Scope scope, Metric metric, @Nullable HnswIndex index, float[][] queries, Query.Options options, RequestMemory memory) {
        View view = scope.view();
        if (options.k() == 0 || view.counts().live() == 0) return Arrays.stream(queries).map(query -> Hits.NONE).toList();
        view.scanned(queries.length);
        int beam = beam(metric, index, options);
        int parts = Math.clamp(beam > 0 ? queries.length : queries.length / QUERIES_PER_SCAN, 1, pool.threads());
        var tasks = new ArrayList<Callable<List<Hits>>>(parts);
        for (int part = 0; part < parts; part++) {
            int from = (int) ((long) queries.length * part / parts);
            int to = (int) ((long) queries.length * (part + 1) / parts);
            float[][] share = Arrays.copyOfRange(queries, from, to);
            tasks.add(() -> answer(scope, metric, share, options, beam, memory));
        }
        return pool.all(tasks).stream().flatMap(List::stream).toList();
    }

    /** Returns an upper bound for the live rows that a graph search must still scan, because no graph for the metric covers them. */
    public static long unlinkedRows(View view, Metric metric) {
        long rows = 0;
        for (SegmentView segment : view.segments()) {
            if (!GraphSearch.serves(segment.reader(), metric)) rows += segment.liveAtMost();
        }
        for (RecentView recent : view.recent()) rows += recent.size();
        return Math.min(rows, view.counts().live());
    }

    /** Returns the number of candidates to take from each graph, or 0 to scan all rows. A threshold search can have many hits, so it is always exact. */
    private static int beam(Metric metric, @Nullable HnswIndex index, Query.Options options) {
        if (index == null || index.graph().metric() != metric || options.threshold().isPresent()) return 0;
        return Math.max(options.k(), Math.max(options.beam(), index.beam()));
    }

    private List<Hits> answer(Scope scope, Metric metric, float[][] queries, Query.Options options, int beam, RequestMemory memory) throws IOException {
        View view = scope.view();
        return view.reading(() -> {
            var answers = new ArrayList<Hits>(queries.length);
            for (List<TopRows.Found> found : exact.run(scope, metric, queries, options.k(), beam, options.threshold())) {
                answers.add(hits(view, found, options.withFields(), memory));
            }
            return answers;
        });
    }

    private static Hits hits(View view, List<TopRows.Found> found, boolean withFields, RequestMemory memory) throws IOException {
        var scores = new float[found.size()];
        var ids = new ArrayList<RowId>(scores.length);
        var fields = new ArrayList<@Nullable Fields>();
        List<Part> parts = view.parts();
        var readers = new PartRows[parts.size()];
        for (int i = 0; i < scores.length; i++) {
            TopRows.Found hit = found.get(i);
            scores[i] = hit.score();
            ids.add(RowKey.id(hit.key()));
            if (!withFields) continue;
            if (readers[hit.part()] == null) readers[hit.part()] = parts.get(hit.part()).rows();
            byte[] own = readers[hit.part()].fields(hit.row());
            memory.countHeap(FIELD_COPIES * own.length);
            fields.add(Fields.trusted(own));
        }
        return new Hits(Ids.of(ids), scores, withFields ? FieldBlock.of(fields) : FieldBlock.NONE);
    }
}
