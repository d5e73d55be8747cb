package io.lynse.engine.search;

import io.lynse.engine.segment.VectorBlock;
import io.lynse.engine.segment.VectorRows;
import io.lynse.engine.vector.kernels.ScanKernel;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.engine.vector.kernels.ScanPacer;
import io.lynse.engine.view.VectorPart;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Scans the full vectors of one part for inner product, L2 or cosine. Not thread-safe.
 *
 * <p>The results are exact although the kernel uses float32. Each row that could be among the best
 * k within the kernel's proven error bound is rescored in float64. Only those scores are compared
 * and returned, rounded to float32. About k ln(n/k) rows are rescored.
 *
 * <p>Rows are processed in blocks that stay in the CPU cache while all queries run over them.
 */
final class BlockScan {

    private static final int BLOCK_BYTES = 96 << 10;

    /** Limits the scores of a block, which each query has, if the vectors are short. */
    private static final int BLOCK_ROWS_MAX = 1_024;

    private static final ValueLayout.OfFloat FLOAT =
            ValueLayout.JAVA_FLOAT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    private final ScanKernel kernel;
    private final Metric metric;
    private final List<PartScan> pass;
    private final float[][] queries;
    private final @Nullable List<VectorBlock> blocks;
    private final VectorRows rows;
    private final int rowBytes;
    private final int blockRows;
    private final float[] norms;
    private final double largestNorm;
    private final float[][] out;
    private final ScanPacer pacer;

    /**
     * @param pass queries whose parts have the same vectors
     */
    BlockScan(ScanKernels kernels, Metric metric, List<PartScan> pass) throws IOException {
        VectorPart part = pass.getFirst().part().part();
        blocks = part.vectorBlocks();
        ElementType elements = blocks == null ? ElementType.FLOAT32 : part.elements();
        kernel = kernels.newKernel(elements);
        this.metric = metric;
        this.pass = pass;
        queries = new float[pass.size()][];
        for (int q = 0; q < queries.length; q++) queries[q] = pass.get(q).scan().query();
        rows = part.rows();
        rowBytes = queries[0].length * elements.bytes();
        blockRows = Math.clamp(BLOCK_BYTES / rowBytes & ~3, 4, BLOCK_ROWS_MAX);
        pacer = new ScanPacer(queries[0].length);
        norms = metric == Metric.COSINE ? part.norms() : new float[0];
        largestNorm = metric == Metric.IP ? part.largestNorm() : 0;
        out = new float[queries.length][Math.min(blockRows, part.size())];
    }

    /** Scans the rows from {@code from} to {@code to}, exclusive. */
    void run(int from, int to) throws IOException {
        if (blocks == null) {
            copyAndScan(from, to);
            return;
        }
        for (VectorBlock block : blocks) {
            int first = Math.max(from, block.from());
            int end = Math.min(to, block.from() + block.rows());
            scan(block.memory(), (long) (first - block.from()) * rowBytes, first, end - first);
        }
    }

    /**
     * Kernels must only ever see off-heap memory. A single heap array would make their compiled
     * code several times slower for all callers.
     */
    private void copyAndScan(int from, int to) throws IOException {
        int dimension = queries[0].length;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate((long) blockRows * rowBytes, Float.BYTES);
            for (int first = from; first < to; first += blockRows) {
                int count = Math.min(blockRows, to - first);
                for (int r = 0; r < count; r++) {
                    MemorySegment.copy(
                            rows.vector(first + r),
                            0,
                            buffer,
                            FLOAT,
                            (long) r * rowBytes,
                            dimension);
                }
                scan(buffer, 0, first, count);
            }
        }
    }

    /**
     * @param start the byte offset of row number {@code first}
     */
    private void scan(MemorySegment memory, long start, int first, int count) throws IOException {
        for (int done = 0; done < count; done += blockRows) {
            int block = Math.min(blockRows, count - done);
            long offset = start + (long) done * rowBytes;
            if (metric == Metric.L2) {
                kernel.squaredDistances(memory, offset, block, queries, out);
            } else {
                kernel.innerProducts(memory, offset, block, queries, out);
            }
            for (int q = 0; q < queries.length; q++) {
                pacer.spend(block);
                QueryScan scan = pass.get(q).scan();
                SearchedPart part = pass.get(q).part();
                switch (metric) {
                    case IP ->
                            scan.innerProducts(
                                    part, rows, first + done, block, out[q], largestNorm);
                    case L2 -> scan.squaredDistances(part, rows, first + done, block, out[q]);
                    default -> scan.cosines(part, rows, first + done, block, out[q], norms);
                }
            }
        }
    }
}
