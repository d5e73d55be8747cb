package io.lynse.engine.index.kernels;

/**
 * The first pass of one thread. Scans groups of rows against all queries and keeps the surviving
 * rows as {@link Candidates}.
 */
final class GroupScan {

    private final QuantizedVectors quantized;
    private final ScanOptions[] options;
    private final short[][] codes;
    private final short[][] tiles;
    private final ScoreBound[] bounds;
    private final Candidates[] candidates;
    private final int[] dots;

    /**
     * @param codes the quantized form of each query
     * @param tiles the queries in tiles of four, from {@link #tiles}. Any remaining queries are
     *     scanned individually.
     */
    GroupScan(
            QuantizedVectors quantized,
            ScanOptions[] options,
            QueryCodes[] codes,
            short[][] tiles,
            float[][] queries) {
        this.quantized = quantized;
        this.options = options;
        this.codes = new short[codes.length][];
        this.tiles = tiles;
        bounds = new ScoreBound[codes.length];
        candidates = new Candidates[codes.length];
        for (int i = 0; i < codes.length; i++) {
            double maxKey = options[i].scoreFloor().maxDistanceKey(options[i].metric());
            this.codes[i] = codes[i].codes();
            bounds[i] = ScoreBound.of(options[i].metric(), quantized, codes[i], queries[i]);
            bounds[i].setLimit(maxKey);
            candidates[i] = new Candidates(options[i].k(), maxKey);
        }
        dots = new int[DotKernels.TILE * Lanes.GROUP_ROWS];
    }

    /**
     * Packs the queries into tiles of four. A remainder of three also gets a tile, but a remainder
     * of one or two does not.
     */
    static short[][] tiles(QueryCodes[] queries) {
        var codes = new short[queries.length][];
        for (int i = 0; i < queries.length; i++) codes[i] = queries[i].codes();
        var tiles = new short[(queries.length + 1) / DotKernels.TILE][];
        for (int i = 0; i < tiles.length; i++) {
            tiles[i] = DotKernels.interleave(codes, i * DotKernels.TILE);
        }
        return tiles;
    }

    Candidates candidates(int query) {
        return candidates[query];
    }

    void scan(int fromGroup, int toGroup) {
        for (int group = fromGroup; group < toGroup; group++) {
            long offset = quantized.groupOffset(group);
            for (int tile = 0; tile < tiles.length; tile++) {
                DotKernels.dotFour(quantized.memory(), offset, tiles[tile], dots, 0);
                int first = tile * DotKernels.TILE;
                int count = Math.min(DotKernels.TILE, codes.length - first);
                for (int i = 0; i < count; i++) {
                    collectGroup(first + i, group, i * Lanes.GROUP_ROWS);
                }
            }
            for (int query = tiles.length * DotKernels.TILE; query < codes.length; query++) {
                DotKernels.dotOne(quantized.memory(), offset, codes[query], dots, 0);
                collectGroup(query, group, 0);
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

    private void collectRow(int query, int first, int row, int dot, long statistics) {
        ScoreBound bound = bounds[query];
        Candidates kept = candidates[query];
        bound.computeBounds(dot, statistics, row);
        if (kept.add(first + row, bound.low, bound.high)) bound.setLimit(kept.limit());
    }
}
