package io.lynse.engine.search;

import io.lynse.engine.vector.hnsw.SegmentGraph;
import io.lynse.engine.vector.kernels.ScanOptions;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.memory.RequestMemory;
import io.lynse.model.index.Metric;
import io.lynse.model.request.Deadline;
import io.lynse.model.search.Query;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;

/**
 * The queries of one request, with everything that they do not share with other requests.
 *
 * @param parts the parts of the view, with the rows that may be returned
 * @param index selects the candidates, or null to scan all rows
 */
record ViewSearch(
        ReadView view,
        List<SearchedPart> parts,
        Metric metric,
        @Nullable ApproximateIndex index,
        List<float[]> queries,
        Query.Options options,
        RequestMemory memory,
        Deadline deadline) {

    /**
     * The largest k of a query that shares a scan or uses several threads. With more hits, the time
     * is spent on rescoring, and each thread would need its own memory for them.
     */
    static final int SHARED_K_MAX = 1_024;

    /** The cost of a short scan, about 0.1 ms. A longer scan gains from sharing. */
    private static final long SHORT_SCAN_COST = 2 << 20;

    /**
     * The cost of a short search that is never shared, about 3 ms. On a busy machine, each of the
     * two handovers to and from the pool can take as long.
     */
    private static final long SHORT_INDEX_COST = 64 << 20;

    private static final long HIT_COST = 4 << 10;

    /** Returns whether handing the search to another thread would be a large part of its time. */
    boolean isShort() {
        double cost = (double) Math.min(options.k(), view.counts().live()) * HIT_COST;
        for (SearchedPart part : parts) {
            if (part.size() == 0) continue;
            long rows = scanCost(part);
            if (index != null) rows = Math.min(rows, index.cost(part, options.k(), options.beam()));
            cost += (double) rows * view.dimension() * componentCost(part);
        }
        return cost * queries.size() <= (isMostlyScan() ? SHORT_SCAN_COST : SHORT_INDEX_COST);
    }

    /** Returns whether the scans that the index did not replace are short. */
    boolean areShort(List<List<PartScan>> passes) {
        double cost = 0;
        for (List<PartScan> pass : passes) {
            SearchedPart part = pass.getFirst().part();
            long rows = index == null ? scanCost(part) : index.scanCost(part);
            cost += (double) rows * pass.size() * view.dimension() * componentCost(part);
        }
        return cost <= SHORT_INDEX_COST;
    }

    /** Returns whether most of the work is a scan that other requests can share. */
    boolean isSharable() {
        return isMostlyScan() && ScanOptions.supports(metric) && options.k() <= SHARED_K_MAX;
    }

    private long scanCost(SearchedPart part) {
        return scansSelectedCodes(part)
                ? (long) GraphCandidates.ROWS_PER_CODE * part.size()
                : part.scanCost();
    }

    /** Such a scan, as of one tenant, reads only its own rows, and gains nothing from sharing. */
    private boolean scansSelectedCodes(SearchedPart part) {
        if (part.size() == 0 || !ExactSearch.isSelective(part)) return false;
        SegmentGraph graph = part.part().graph(metric);
        return graph != null && Searcher.scansCodes(graph, options.k());
    }

    /** Returns whether the work is dominated by scans that neither an index nor codes replace. */
    private boolean isMostlyScan() {
        if (index == null) {
            long balance = 0;
            for (SearchedPart part : parts)
                balance += scansSelectedCodes(part) ? -scanCost(part) : scanCost(part);
            return balance >= 0;
        }
        long unindexedRows = 0;
        for (SearchedPart part : parts) {
            if (part.part() instanceof SegmentView && !part.isSparse() && !index.covers(part))
                unindexedRows += part.scanCost();
        }
        if (unindexedRows * view.dimension() <= SHORT_SCAN_COST) return false;
        long indexCost = 0;
        for (SearchedPart part : parts) {
            if (part.size() > 0 && index.covers(part))
                indexCost += index.cost(part, options.k(), options.beam());
        }
        return unindexedRows > indexCost;
    }

    /** Identifies the vectors of the largest part. Views of one collection usually agree on it. */
    Object largestVectors() {
        return parts.stream()
                .max(Comparator.comparingInt(part -> part.part().size()))
                .orElseThrow()
                .vectorsKey();
    }

    ViewSearch withQueries(int from, int to) {
        return new ViewSearch(
                view, parts, metric, index, queries.subList(from, to), options, memory, deadline);
    }

    /** Returns the cost of one vector component. The unit is the scan of one quantized byte. */
    private int componentCost(SearchedPart part) {
        if (!ScanOptions.supports(metric)) return ExactSearch.SCALAR_COMPONENT_COST;
        return part.part() instanceof SegmentView ? 1 : Float.BYTES;
    }
}
