package io.lynse.engine.search;

import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.index.Distances;
import io.lynse.engine.index.kernels.FlatScanner;
import io.lynse.engine.index.kernels.ScanKernel;
import io.lynse.engine.index.kernels.ScanKernels;
import io.lynse.engine.index.kernels.ScanOptions;
import io.lynse.engine.index.kernels.ScoreFloor;
import io.lynse.engine.index.kernels.SegmentVectors;
import io.lynse.engine.memtable.SegmentNorms;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.memtable.VectorRows;
import io.lynse.engine.memtable.ViewPart;
import io.lynse.model.ElementType;
import io.lynse.model.Query;
import io.lynse.model.index.Metric;

import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.PrimitiveIterator;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Scans all vectors of a view for several queries at once.
 *
 * <p>The results are exact although the scan uses float32. For inner product, L2 and cosine, a
 * kernel scores all rows. Each row that could be among the best k within the kernel's proven error
 * bound is then rescored in float64. Only those scores are compared and returned, rounded to
 * float32. About k ln(n/k) rows are rescored. Other metrics are computed directly in float64.
 *
 * <p>Rows are processed in blocks that stay in the CPU cache while all queries run over them.
 *
 * <p>A segment that has quantized vectors is searched with {@link FlatScanner} instead. Both scans
 * return the same results, so the choice may change between searches.
 */
final class ExactSearch {

    private static final int BLOCK_BYTES = 96 << 10;
    private static final ValueLayout.OfFloat FLOAT =
            ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final ScanKernels kernels;
    private final QuantizedVectorCache quantizedCache;
    private final FlatScanner flat = FlatScanner.singleThreaded();

    ExactSearch(ScanKernels kernels, QuantizedVectorCache quantizedCache) {
        this.kernels = kernels;
        this.quantizedCache = quantizedCache;
    }

    /**
     * Runs the search.
     *
     * @param queries vectors with the view's dimension
     * @param k the number of results per query, at least 1
     * @param index selects the candidates, or null to scan all rows
     * @return the results of each query in order, best first
     */
    List<List<TopRows.Hit>> run(
            FilteredRows filteredRows,
            Metric metric,
            float[][] queries,
            int k,
            @Nullable ApproximateIndex index,
            int beam,
            OptionalDouble threshold)
            throws IOException {
        var scans = new QueryScan[queries.length];
        for (int q = 0; q < scans.length; q++) {
            scans[q] = new QueryScan(metric, queries[q], new TopRows(metric, k, threshold));
        }
        for (SearchedPart part : SearchedPart.of(filteredRows)) {
            if (part.size() == 0) continue;
            QueryScan[] toScan = index == null ? scans : searchIndex(index, part, scans, k, beam);
            if (toScan.length > 0) scan(part, () -> quantized(part), metric, toScan, k);
        }
        return Arrays.stream(scans).map(scan -> scan.top.bestFirst()).toList();
    }

    /** Scores the index's candidates and returns the queries that must fall back to a scan. */
    private static QueryScan[] searchIndex(
            ApproximateIndex index, SearchedPart part, QueryScan[] scans, int k, int beam)
            throws IOException {
        var toScan = new ArrayList<QueryScan>();
        VectorRows rows = part.part().rows();
        for (QueryScan scan : scans) {
            int[] candidates = index.candidates(part, scan.query, k, beam);
            if (candidates == null) {
                toScan.add(scan);
                continue;
            }
            for (int doc : candidates) {
                if (part.accepts(doc)) scan.score(part, rows, doc);
            }
            // Duplicates come last: a large group is read only if its score is among the best k.
            double tolerance = index.duplicateTolerance(scan.query.length);
            for (int doc : candidates) {
                IntStream duplicates = index.duplicatesOf(part.part(), doc);
                if (duplicates == null || !scan.isCompetitive(rows.vector(doc), tolerance)) {
                    continue;
                }
                for (PrimitiveIterator.OfInt iterator = duplicates.iterator();
                        iterator.hasNext(); ) {
                    int duplicate = iterator.nextInt();
                    if (part.accepts(duplicate)) scan.score(part, rows, duplicate);
                }
            }
        }
        return toScan.toArray(QueryScan[]::new);
    }

    /** Returns the best rows of a single part, best first. See {@link Searcher#scan}. */
    List<TopRows.Hit> scan(
            SearchedPart part,
            @Nullable SegmentVectors quantized,
            @Nullable ApproximateIndex index,
            Metric metric,
            Query query)
            throws IOException {
        int k = query.options().k();
        var top = new TopRows(metric, k, query.options().threshold());
        QueryScan[] scans = {new QueryScan(metric, query.vector(), top)};
        if (index != null) scans = searchIndex(index, part, scans, k, query.options().beam());
        if (scans.length > 0) scan(part, () -> quantized, metric, scans, k);
        return top.bestFirst();
    }

    private @Nullable SegmentVectors quantized(SearchedPart part) {
        return part.part() instanceof SegmentView segment ? quantizedCache.find(segment) : null;
    }

    private void scan(
            SearchedPart part,
            Supplier<@Nullable SegmentVectors> findQuantized,
            Metric metric,
            QueryScan[] scans,
            int k)
            throws IOException {
        if (part.isSparse() || !ScanOptions.supports(metric)) {
            scoreEachRow(part, scans);
            return;
        }
        SegmentVectors quantized = findQuantized.get();
        if (quantized != null) {
            scanQuantized(quantized, part, metric, scans, k);
        } else {
            scanBlocks(part, metric, scans);
        }
    }

    private void scanQuantized(
            SegmentVectors quantized, SearchedPart part, Metric metric, QueryScan[] scans, int k)
            throws IOException {
        // All queries share one pass, so use the loosest of their thresholds.
        float worstScore = scans[0].top.worstAcceptableScore();
        for (QueryScan scan : scans) {
            worstScore =
                    metric.compareScores(scan.top.worstAcceptableScore(), worstScore) > 0
                            ? scan.top.worstAcceptableScore()
                            : worstScore;
        }
        var options =
                new ScanOptions(
                        metric, k, part, new ScoreFloor(worstScore), new KeyOrder(part.part()));
        var found =
                flat.searchAll(
                        quantized, Arrays.stream(scans).map(scan -> scan.query).toList(), options);
        VectorRows rows = part.part().rows();
        for (int q = 0; q < scans.length; q++) {
            scans[q].offerAll(part, rows, found.get(q).rows(), found.get(q).scores());
        }
    }

    private void scanBlocks(SearchedPart part, Metric metric, QueryScan[] scans)
            throws IOException {
        List<ViewPart.VectorBlock> blocks = part.part().vectorBlocks();
        float[][] queries = Arrays.stream(scans).map(scan -> scan.query).toArray(float[][]::new);
        if (blocks != null) {
            var scan = new BlockScan(part, metric, part.part().elements(), queries, scans);
            for (ViewPart.VectorBlock block : blocks) {
                scan.run(block.memory(), block.from(), block.rows());
            }
            return;
        }
        var scan = new BlockScan(part, metric, ElementType.FLOAT32, queries, scans);
        int dimension = queries[0].length;
        // Kernels must only ever see off-heap memory. A single heap array would make their compiled
        // code several times slower for all callers.
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer =
                    arena.allocate((long) scan.blockRows * dimension * Float.BYTES, Float.BYTES);
            int size = part.part().size();
            for (int from = 0; from < size; from += scan.blockRows) {
                int count = Math.min(scan.blockRows, size - from);
                for (int r = 0; r < count; r++) {
                    MemorySegment.copy(
                            scan.rows.vector(from + r),
                            0,
                            buffer,
                            FLOAT,
                            (long) r * dimension * Float.BYTES,
                            dimension);
                }
                scan.run(buffer, from, count);
            }
        }
    }

    private static void scoreEachRow(SearchedPart part, QueryScan[] scans) throws IOException {
        VectorRows rows = part.part().rows();
        for (int row = part.next(0); row >= 0; row = part.next(row + 1)) {
            for (QueryScan scan : scans) scan.score(part, rows, row);
        }
    }

    /** Scans the vectors of one part block by block, for all queries. */
    private final class BlockScan {

        private final ScanKernel kernel;
        private final SearchedPart part;
        private final Metric metric;
        private final float[][] queries;
        private final QueryScan[] scans;
        private final VectorRows rows;
        private final int rowBytes;
        private final int blockRows;
        private final float[] norms;
        private final double largestNorm;
        private final float[][] out;

        /**
         * @param elements the storage type of the rows to scan
         */
        BlockScan(
                SearchedPart part,
                Metric metric,
                ElementType elements,
                float[][] queries,
                QueryScan[] scans)
                throws IOException {
            kernel = kernels.newKernel(elements);
            this.part = part;
            this.metric = metric;
            this.queries = queries;
            this.scans = scans;
            rows = part.part().rows();
            rowBytes = queries[0].length * elements.bytes();
            blockRows = Math.max(4, BLOCK_BYTES / rowBytes & ~3);
            norms = metric == Metric.COSINE ? part.part().norms() : new float[0];
            largestNorm = metric == Metric.IP ? part.part().largestNorm() : 0;
            out = new float[queries.length][blockRows];
        }

        /**
         * @param memory the vectors of {@code count} rows, starting with row number {@code first}
         */
        void run(MemorySegment memory, int first, int count) throws IOException {
            for (int done = 0; done < count; done += blockRows) {
                int block = Math.min(blockRows, count - done);
                long offset = (long) done * rowBytes;
                if (metric == Metric.L2) {
                    kernel.squaredDistances(memory, offset, block, queries, out);
                } else {
                    kernel.innerProducts(memory, offset, block, queries, out);
                }
                for (int q = 0; q < scans.length; q++) {
                    switch (metric) {
                        case IP ->
                                scans[q].innerProducts(
                                        part, rows, first + done, block, out[q], largestNorm);
                        case L2 ->
                                scans[q].squaredDistances(part, rows, first + done, block, out[q]);
                        default -> scans[q].cosines(part, rows, first + done, block, out[q], norms);
                    }
                }
            }
        }
    }

    /** The state of one query during a scan. */
    private static final class QueryScan {

        private final float[] query;
        private final Distances.Distance distance;
        private final double norm;
        private final double error;
        private final TopRows top;

        QueryScan(Metric metric, float[] query, TopRows top) {
            this.query = query;
            this.distance = Distances.of(metric);
            this.norm = SegmentNorms.norm(query);
            // The extra 1% covers rounding in the norms and bounds.
            this.error = ScanKernel.errorBound(query.length) * 1.01;
            this.top = top;
        }

        /**
         * @param largest the largest norm of any vector in the part
         */
        void innerProducts(
                SearchedPart part,
                VectorRows rows,
                int from,
                int count,
                float[] results,
                double largest)
                throws IOException {
            double slack = error * norm * largest + Float.MIN_NORMAL;
            float cutoff = innerProductCutoff(slack);
            for (int r = 0; r < count; r++) {
                if (isBelow(results[r], cutoff) || !part.accepts(from + r)) continue;
                if (score(part, rows, from + r)) cutoff = innerProductCutoff(slack);
            }
        }

        private float innerProductCutoff(double slack) {
            double worstScore = top.worstAcceptableScore();
            return Math.nextDown((float) (worstScore - slack - Math.abs(worstScore) * 0x1p-23));
        }

        void squaredDistances(
                SearchedPart part, VectorRows rows, int from, int count, float[] results)
                throws IOException {
            float cutoff = squaredDistanceCutoff();
            for (int r = 0; r < count; r++) {
                if (results[r] > cutoff || !part.accepts(from + r)) continue;
                if (score(part, rows, from + r)) cutoff = squaredDistanceCutoff();
            }
        }

        private float squaredDistanceCutoff() {
            return Math.nextUp(
                    (float)
                            (top.worstAcceptableScore() * (1 + 2 * error)
                                    + query.length * (double) Float.MIN_NORMAL));
        }

        void cosines(
                SearchedPart part,
                VectorRows rows,
                int from,
                int count,
                float[] results,
                float[] norms)
                throws IOException {
            double cutoff = cosineCutoff();
            for (int r = 0; r < count; r++) {
                if (isBelow(results[r], cutoff * norms[from + r] - Float.MIN_NORMAL)
                        || !part.accepts(from + r)) {
                    continue;
                }
                if (score(part, rows, from + r)) cutoff = cosineCutoff();
            }
        }

        /** Returns the smallest inner product, per unit of row norm, that is worth rescoring. */
        private double cosineCutoff() {
            return (1 - top.worstAcceptableScore() - 2 * error - 0x1p-20) * norm;
        }

        /**
         * Returns whether a result is safely below the cutoff. Overflow proves nothing: a partial
         * sum can be NaN or infinite although the exact sum is finite, and the cutoff can overflow
         * too.
         */
        private static boolean isBelow(float result, double cutoff) {
            return result < cutoff
                    && result != Float.NEGATIVE_INFINITY
                    && cutoff != Double.POSITIVE_INFINITY;
        }

        /** Offers rows with their exact scores, in any order. */
        void offerAll(SearchedPart part, VectorRows rows, int[] found, float[] scores)
                throws IOException {
            // Sort by row number, because keys are read fastest in that order.
            long[] rowsAndIndexes =
                    IntStream.range(0, found.length)
                            .mapToLong(i -> (long) found[i] << 32 | i)
                            .sorted()
                            .toArray();
            for (long packed : rowsAndIndexes) {
                int row = (int) (packed >>> 32);
                float score = scores[(int) packed];
                if (top.admits(score)) {
                    top.offer(
                            new TopRows.Hit(
                                    score,
                                    part.partIndex(),
                                    row,
                                    BytesRef.deepCopyOf(rows.key(row))));
                }
            }
        }

        /**
         * Returns whether a row could enter the best k if its score is within the tolerance of this
         * vector's.
         */
        boolean isCompetitive(float[] vector, double tolerance) {
            double score = distance.between(query, vector);
            return top.admits((float) (score - tolerance))
                    || top.admits((float) (score + tolerance));
        }

        /** Scores a row exactly and returns whether it was admitted to the best k. */
        boolean score(SearchedPart part, VectorRows rows, int row) throws IOException {
            float score = (float) distance.between(query, rows.vector(row));
            if (!top.admits(score)) return false;
            top.offer(
                    new TopRows.Hit(
                            score, part.partIndex(), row, BytesRef.deepCopyOf(rows.key(row))));
            return true;
        }
    }
}
