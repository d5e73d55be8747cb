package io.lynse.engine.vector.kernels;

import java.util.Arrays;
import java.util.List;

/**
 * The first pass of one thread. Scans groups of rows against all queries and keeps the surviving
 * rows as {@link Candidates}.
 */
final class GroupScan {

    private final QuantizedVectors quantized;
    private final ScanOptions[] options;
    private final List<DotKernels.Tile> tiles;
    private final ScoreBound[] bounds;
    private final Candidates[] candidates;
    private final int[] dots;
    private final SegmentVectors segment;
    private final float[][] queries;
    private final ScanPacer pacer;

    /**
     * @param codes the quantized form of each query
     * @param tiles the same codes, from {@link #tiles}
     */
    GroupScan(
            SegmentVectors segment,
            QuantizedVectors quantized,
            ScanOptions[] options,
            QueryCodes[] codes,
            List<DotKernels.Tile> tiles,
            float[][] queries) {
        this.segment = segment;
        this.quantized = quantized;
        this.queries = queries;
        pacer = new ScanPacer(segment.dimension());
        this.options = options;
        this.tiles = tiles;
        bounds = new ScoreBound[codes.length];
        candidates = new Candidates[codes.length];
        for (int i = 0; i < codes.length; i++) {
            double maxKey = options[i].scoreFloor().maxDistanceKey(options[i].metric());
            bounds[i] = ScoreBound.of(options[i].metric(), quantized, codes[i], queries[i]);
            bounds[i].setLimit(maxKey);
            candidates[i] = new Candidates(options[i].k(), maxKey);
        }
        dots = new int[DotKernels.TILE * Lanes.GROUP_ROWS];
    }

    static List<DotKernels.Tile> tiles(QueryCodes[] queries) {
        return DotKernels.tiles(
                Arrays.stream(queries).map(QueryCodes::codes).toArray(short[][]::new));
    }

    Candidates candidates(int query) {
        return candidates[query];
    }

    void scan(int fromGroup, int toGroup) {
        for (int group = fromGroup; group < toGroup; group++) {
            pacer.spend((long) Lanes.GROUP_ROWS * queries.length);
            long offset = quantized.groupOffset(group);
            int query = 0;
            for (DotKernels.Tile tile : tiles) {
                DotKernels.dots(quantized.memory(), offset, tile, dots);
                for (int i = 0; i < tile.queries(); i++) {
                    collectGroup(query++, group, i * Lanes.GROUP_ROWS);
                }
            }
        }
    }

    private void collectGroup(int query, int group, int from) {
        int first = group * Lanes.GROUP_ROWS;
        long statistics = quantized.statisticsOffset(group);
        long survivors = bounds[query].candidateMask(dots, from, statistics);
        int remainingRows = quantized.rows() - first;
        if (remainingRows < Lanes.GROUP_ROWS) survivors &= (1L << remainingRows) - 1;
        while (survivors != 0) {
            int row = Long.numberOfTrailingZeros(survivors);
            survivors &= survivors - 1;
            if (options[query].accept().accepts(first + row)) {
                collectRow(query, first, row, dots[from + row], statistics);
            }
        }
    }

    /** Bounds the memory of a query whose rows the quantized vectors cannot tell apart. */
    private void keepBest(int query) {
        Candidates kept = candidates[query];
        var rescorer = new Rescorer(segment, queries[query], options[query]);
        for (int i = 0; i < kept.size(); i++) rescorer.add(kept.row(i));
        kept.retain(rescorer.best().rows());
    }

    private void collectRow(int query, int first, int row, int dot, long statistics) {
        ScoreBound bound = bounds[query];
        Candidates kept = candidates[query];
        if (kept.isFull()) keepBest(query);
        bound.computeBounds(dot, statistics, row);
        if (kept.add(first + row, bound.low, bound.high)) bound.setLimit(kept.limit());
    }
}
