package io.lynse.engine.vector.kernels;

import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/**
 * Runs the kernels that follow a graph search, so that the JIT compiles them: the exact scores of
 * the candidates, and the scan of the rows that are in no graph yet. Not thread-safe.
 */
public final class RowScoringWarmUp {

    /** Several full tiles and a partial one. */
    private static final int SCANNED_ROWS = 11;

    private final SegmentVectors vectors;
    private final ScanOptions options;
    private final ScanKernel kernel = ScanKernels.best().newKernel(ElementType.FLOAT32);
    private final MemorySegment memtable;
    private final float[][] scores = new float[1][SCANNED_ROWS];

    /**
     * @param vectors the float32 vectors of the graph
     */
    public RowScoringWarmUp(SegmentVectors vectors, ScanOptions options) {
        this.vectors = vectors;
        this.options = options;
        memtable =
                Arena.ofAuto()
                        .allocate(
                                (long) SCANNED_ROWS * vectors.dimension() * Float.BYTES,
                                Float.BYTES);
    }

    /** Scores the candidates and a few other rows, and discards the scores. */
    public void run(float[] query, int[] candidates) {
        var _ = FlatScanner.singleThreaded().searchRows(vectors, candidates, query, options);
        // C2 would discard a kernel that has seen only mapped or only allocated memory.
        scan(vectors.memory(), query);
        scan(memtable, query);
    }

    private void scan(MemorySegment rows, float[] query) {
        int count = Math.min(SCANNED_ROWS, vectors.rows());
        float[][] queries = {query};
        if (options.metric() == Metric.L2) kernel.squaredDistances(rows, 0, count, queries, scores);
        else kernel.innerProducts(rows, 0, count, queries, scores);
    }
}
