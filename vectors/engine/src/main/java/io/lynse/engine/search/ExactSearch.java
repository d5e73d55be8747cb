package io.lynse.engine.search;

import io.lynse.compute.ComputePool;
import io.lynse.engine.filter.FilterCache;
import io.lynse.engine.resources.IndexVisits;
import io.lynse.engine.segment.VectorBlock;
import io.lynse.engine.segment.VectorRows;
import io.lynse.engine.vector.hnsw.FilterCodes;
import io.lynse.engine.vector.hnsw.SegmentGraph;
import io.lynse.engine.vector.kernels.FlatScanner;
import io.lynse.engine.vector.kernels.RangeCursor;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.engine.vector.kernels.ScanOptions;
import io.lynse.engine.vector.kernels.ScanPacer;
import io.lynse.engine.vector.kernels.SegmentHits;
import io.lynse.engine.vector.kernels.SegmentVectors;
import io.lynse.engine.vector.kernels.Workers;
import io.lynse.engine.vector.quantized.VectorQuantizer;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.VectorPart;
import io.lynse.engine.view.ViewPart;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.index.Metric;
import io.lynse.model.request.SearchProfile;
import io.lynse.model.search.Query;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Finds the best rows for several queries at once, with exact scores. Thread-safe.
 *
 * <p>For each query and part, an {@link ApproximateIndex} may provide candidates. All other parts
 * are scanned, once for all queries that need them, even if the queries use different views. A
 * segment that has quantized vectors is scanned by {@link FlatScanner}, and any other part by
 * {@link BlockScan}. Both return the same results, so the choice may change between searches.
 *
 * <p>A long scan also uses the idle threads of the pool, until other work needs them.
 */
final class ExactSearch {

    /** The cost of one component without a kernel, relative to scanning one quantized byte. */
    static final int SCALAR_COMPONENT_COST = 32;

    /** Scoring the graph code of a selected row takes about as long as scanning this many rows. */
    private static final int ROWS_PER_GRAPH_CODE = 3;

    private static final String QUANTIZED_SCAN = "quantized_scan";

    private final ComputePool pool;
    private final ScanKernels kernels;
    private final VectorQuantizer quantizer;
    private final FilterCache filters;

    ExactSearch(
            ComputePool pool, ScanKernels kernels, VectorQuantizer quantizer, FilterCache filters) {
        this.pool = pool;
        this.kernels = kernels;
        this.quantizer = quantizer;
        this.filters = filters;
    }

    /**
     * Runs the requests, whose views the caller retains.
     *
     * @param requests requests with the same metric, and a k of at least 1
     * @return the hits by request and query, best first
     */
    List<List<List<TopRows.Hit>>> run(List<ViewSearch> requests) throws IOException {
        return finish(searchIndexes(requests));
    }

    /**
     * @param first the first request, whose metric all requests have. Its index decides whether a
     *     scan requests quantized vectors.
     * @param passes the scans that remain, grouped by their vectors
     */
    record PendingScans(
            ViewSearch first, List<List<QueryScan>> scansByRequest, List<List<PartScan>> passes) {}

    /** The first half of {@link #run}. Another thread may {@link #finish} the result. */
    static PendingScans searchIndexes(List<ViewSearch> requests) throws IOException {
        Metric metric = requests.getFirst().metric();
        var scansByRequest = new ArrayList<List<QueryScan>>(requests.size());
        var passes = new ArrayList<List<PartScan>>();
        var passesByVectors = new IdentityHashMap<Object, List<PartScan>>(4);
        for (ViewSearch request : requests) {
            var scans = new ArrayList<QueryScan>(request.queries().size());
            VectorProfile profile = VectorProfile.of(request.deadline(), VectorField.DEFAULT_NAME);
            for (float[] query : request.queries()) {
                scans.add(new QueryScan(metric, query, request.options()).profiledBy(profile));
            }
            scansByRequest.add(scans);
            for (SearchedPart part : request.parts()) {
                if (part.size() == 0) continue;
                for (QueryScan scan : scans) {
                    if (request.index() != null) ComputePool.checkpoint();
                    if (searchIndex(request.index(), part, metric, scan, request.options())) {
                        continue;
                    }
                    part.part().countReads(part.size());
                    // Queries that score rows individually share a pass only if their rows agree.
                    Object key = isScoredByRow(part, metric) ? part : part.vectorsKey();
                    List<PartScan> pass =
                            passesByVectors.computeIfAbsent(key, _ -> new ArrayList<>());
                    if (pass.isEmpty()) passes.add(pass);
                    pass.add(new PartScan(part, scan, request.index() != null));
                }
            }
        }
        return new PendingScans(requests.getFirst(), scansByRequest, passes);
    }

    List<List<List<TopRows.Hit>>> finish(PendingScans pending) throws IOException {
        for (List<PartScan> all : pending.passes) {
            List<PartScan> pass =
                    scanGraphCodes(all, pending.first.index(), pending.first.metric());
            if (pass.isEmpty()) continue;
            scan(
                    pass,
                    () -> quantized(pass.getFirst().part(), pending.first.index()),
                    pending.first.metric());
        }
        var found = new ArrayList<List<List<TopRows.Hit>>>(pending.scansByRequest.size());
        for (List<QueryScan> scans : pending.scansByRequest) {
            var hits = new ArrayList<List<TopRows.Hit>>(scans.size());
            for (QueryScan scan : scans) {
                if (scan.k() > ViewSearch.SHARED_K_MAX) ComputePool.checkpoint();
                hits.add(scan.bestFirst());
            }
            found.add(hits);
        }
        return found;
    }

    /** Returns the best rows of a single part, best first. See {@link Searcher#scan}. */
    List<TopRows.Hit> scan(
            SearchedPart part,
            @Nullable SegmentVectors quantized,
            @Nullable ApproximateIndex index,
            Metric metric,
            Query query,
            @Nullable VectorProfile profile)
            throws IOException {
        var scan = new QueryScan(metric, query.vector(), query.options()).profiledBy(profile);
        if (!searchIndex(index, part, metric, scan, query.options())) {
            part.part().countReads(part.size());
            List<PartScan> pass =
                    scanGraphCodes(List.of(new PartScan(part, scan, index != null)), index, metric);
            if (!pass.isEmpty()) scan(pass, () -> quantized, metric);
        }
        return scan.bestFirst();
    }

    /** Scores the index's candidates. Returns false if the part must be scanned instead. */
    private static boolean searchIndex(
            @Nullable ApproximateIndex index,
            SearchedPart part,
            Metric metric,
            QueryScan scan,
            Query.Options options)
            throws IOException {
        if (index == null) return false;
        if (scan.profile() == null) return scoreIndex(index, part, metric, scan, options);
        var visits = new IndexVisits();
        boolean found = visits.during(() -> scoreIndex(index, part, metric, scan, options));
        // A traversal that gives way to a scan has also read rows.
        if (found || visits.count() > 0) scan.record(index.method(part), part, visits.count());
        return found;
    }

    private static boolean scoreIndex(
            ApproximateIndex index,
            SearchedPart part,
            Metric metric,
            QueryScan scan,
            Query.Options options)
            throws IOException {
        VectorRows rows = part.part().rows();
        float worstScore = scan.worstAcceptableScore();
        int[] candidates =
                scan.isMinor(part)
                        ? index.candidatesOfMinorPart(
                                part,
                                scan.query(),
                                options.k(),
                                options.beam(),
                                worstScore,
                                row -> scan.isCompetitive(rows.vector(row), 0))
                        : index.candidates(
                                part, scan.query(), options.k(), options.beam(), worstScore);
        if (candidates == null) return false;
        scan.countIndexed(part);
        scoreCandidates(candidates, part, rows, metric, scan);
        // Duplicates come last: a large group is read only if its score is among the best k.
        double tolerance = index.duplicateTolerance(scan.query().length);
        var pacer = new ScanPacer(scan.query().length);
        for (int row : candidates) {
            IntStream duplicates = index.duplicatesOf(part.part(), row);
            if (duplicates == null || !scan.isCompetitive(rows.vector(row), tolerance)) continue;
            for (PrimitiveIterator.OfInt iterator = duplicates.iterator(); iterator.hasNext(); ) {
                pacer.spend(1);
                int duplicate = iterator.nextInt();
                if (part.accepts(duplicate)) scan.score(part, rows, duplicate);
            }
        }
        return true;
    }

    /** Returns whether the graph codes of the selected rows are faster to scan than all rows. */
    static boolean isSelective(SearchedPart part) {
        return part.size() < part.part().size() / ROWS_PER_GRAPH_CODE;
    }

    /**
     * Runs scans on the codes of the segment's graph, if it is loaded. Quantized vectors are faster
     * for a scan of most rows.
     *
     * @return the scans that remain
     */
    private List<PartScan> scanGraphCodes(
            List<PartScan> pass, @Nullable ApproximateIndex index, Metric metric)
            throws IOException {
        VectorPart vectors = pass.getFirst().part().part();
        SegmentGraph graph = vectors.graph(metric);
        if (graph == null || !graph.hasCodes()) return pass;
        var remaining = new ArrayList<PartScan>();
        for (PartScan each : pass) {
            SearchedPart part = each.part();
            QueryScan scan = each.scan();
            ComputePool.checkpoint();
            boolean selective = isSelective(part);
            boolean suitable =
                    scan.k() <= ViewSearch.SHARED_K_MAX
                            && (selective
                                    || (graph.isMapped() && graph.hasLinks())
                                    || quantized(part, index) == null);
            int[] candidates =
                    suitable
                            ? graph.scanCodes(
                                    part.batches(),
                                    selective ? findCodes(part, graph) : null,
                                    scan.query(),
                                    scan.k(),
                                    scan.worstAcceptableScore(),
                                    each.isApproximate())
                            : null;
            if (candidates == null) {
                remaining.add(each);
            } else {
                scan.record(QUANTIZED_SCAN, part, part.size());
                scoreCandidates(candidates, part, part.part().rows(), metric, scan);
            }
        }
        return remaining;
    }

    private @Nullable FilterCodes findCodes(SearchedPart part, SegmentGraph graph) {
        FixedBitSet selected = part.selected();
        SegmentView segment = part.part().segment();
        return selected == null || segment == null
                ? null
                : filters.findCodes(segment, graph, selected, part.size());
    }

    private static void scoreCandidates(
            int[] candidates, SearchedPart part, VectorRows rows, Metric metric, QueryScan scan)
            throws IOException {
        var accepted = new int[candidates.length];
        int count = 0;
        for (int row : candidates) {
            if (part.accepts(row)) accepted[count++] = row;
        }
        VectorPart vectors = part.part();
        List<VectorBlock> blocks = vectors.vectorBlocks();
        if (blocks == null || blocks.size() != 1 || !ScanOptions.supports(metric)) {
            var pacer = new ScanPacer(scan.query().length);
            for (int i = 0; i < count; i++) {
                pacer.spend(1);
                scan.score(part, rows, accepted[i]);
            }
            return;
        }
        vectors.countReads(count);
        // This scores four rows at a time, and reads the ids of only the best k.
        var mapped =
                new SegmentVectors(
                        blocks.getFirst().memory(),
                        vectors.elements(),
                        vectors.size(),
                        scan.query().length);
        scan.offerAll(
                part,
                rows,
                FlatScanner.singleThreaded()
                        .searchRows(
                                mapped,
                                Arrays.copyOf(accepted, count),
                                scan.query(),
                                scan.scanOptions(part)));
    }

    private static boolean isScoredByRow(SearchedPart part, Metric metric) {
        // The kernels need norms, which a named vector with a graph does not keep.
        boolean lacksNorms =
                !(part.part() instanceof ViewPart) && part.part().graph(metric) != null;
        return part.isSparse() || !ScanOptions.supports(metric) || lacksNorms;
    }

    private @Nullable SegmentVectors quantized(
            SearchedPart part, @Nullable ApproximateIndex index) {
        if (!(part.part() instanceof SegmentView segment)) return null;
        return index != null && index.hasOwnCodes(segment)
                ? quantizer.findReady(segment.reader())
                : quantizer.find(segment.reader(), segment.vectors(), segment.dimension());
    }

    /**
     * @param pass queries whose parts have the same vectors
     */
    private void scan(
            List<PartScan> pass, Supplier<@Nullable SegmentVectors> findQuantized, Metric metric)
            throws IOException {
        SearchedPart part = pass.getFirst().part();
        long components = (long) pass.getFirst().scan().query().length * pass.size();
        if (isScoredByRow(part, metric)) {
            for (PartScan each : pass) each.scan().record(SearchProfile.SCAN, part, part.size());
            scanRanges(
                    pass,
                    part.size() * components * SCALAR_COMPONENT_COST,
                    own -> (from, to) -> scoreEachRow(own, from, to));
            return;
        }
        SegmentVectors quantized = findQuantized.get();
        String method = quantized == null ? SearchProfile.SCAN : QUANTIZED_SCAN;
        // The kernels also read the rows that a filter rejects.
        for (PartScan each : pass) each.scan().record(method, each.part(), part.part().size());
        if (quantized != null) {
            scanQuantized(quantized, pass);
        } else {
            scanRanges(
                    pass,
                    part.part().size() * components * part.part().elements().bytes(),
                    own -> new BlockScan(kernels, metric, own)::run);
        }
    }

    private int workersMax(List<PartScan> pass) {
        for (PartScan each : pass) {
            if (each.scan().k() > ViewSearch.SHARED_K_MAX) return 1;
        }
        return 1 + pool.idleCores();
    }

    private void scanQuantized(SegmentVectors quantized, List<PartScan> pass) throws IOException {
        var queries = new ArrayList<float[]>(pass.size());
        var options = new ArrayList<ScanOptions>(pass.size());
        for (PartScan each : pass) {
            queries.add(each.scan().query());
            options.add(each.scan().scanOptions(each.part()));
        }
        List<SegmentHits> found =
                new FlatScanner(pool::executeOrReject, workersMax(pass), pool::isContended)
                        .searchAll(quantized, queries, options);
        VectorRows rows = pass.getFirst().part().part().rows();
        for (int q = 0; q < pass.size(); q++) {
            ComputePool.checkpoint();
            pass.get(q).scan().offerAll(pass.get(q).part(), rows, found.get(q));
        }
    }

    private interface RangeScan {
        void run(int from, int to) throws IOException;
    }

    private interface RangeScanFactory {
        RangeScan create(List<PartScan> pass) throws IOException;
    }

    /**
     * Scans all rows of a part. With several threads, each collects its own best rows.
     *
     * @param cost the work of the scan, in quantized bytes
     */
    private void scanRanges(List<PartScan> pass, long cost, RangeScanFactory factory)
            throws IOException {
        int size = pass.getFirst().part().part().size();
        int workers = FlatScanner.workers(cost, workersMax(pass));
        if (workers == 1) {
            factory.create(pass).run(0, size);
            return;
        }
        var cursor = new RangeCursor(size, workers, pool::isContended);
        var forks = new ConcurrentLinkedQueue<List<PartScan>>();
        Workers.run(
                pool::executeOrReject,
                workers,
                () -> {
                    List<PartScan> own = pass.stream().map(PartScan::fork).toList();
                    forks.add(own);
                    try {
                        RangeScan scan = factory.create(own);
                        for (int from = cursor.claim(); from >= 0; from = cursor.claim()) {
                            scan.run(from, cursor.end(from));
                        }
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                });
        for (List<PartScan> own : forks) {
            for (int q = 0; q < pass.size(); q++) pass.get(q).scan().addAll(own.get(q).scan());
        }
    }

    private static void scoreEachRow(List<PartScan> pass, int from, int to) throws IOException {
        SearchedPart part = pass.getFirst().part();
        VectorRows rows = part.part().rows();
        var pacer = new ScanPacer(pass.getFirst().scan().query().length);
        for (int row = part.next(from); row >= 0 && row < to; row = part.next(row + 1)) {
            pacer.spend(pass.size());
            for (PartScan each : pass) each.scan().score(part, rows, row);
        }
    }
}
