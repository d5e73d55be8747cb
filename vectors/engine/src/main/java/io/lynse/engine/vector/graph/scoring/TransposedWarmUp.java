package io.lynse.engine.vector.graph.scoring;

import static io.lynse.engine.vector.graph.scoring.TransposedKernel.ROWS;
import static io.lynse.engine.vector.graph.scoring.TransposedKernel.TERMS;

import com.sun.management.ThreadMXBean;

import io.lynse.engine.vector.kernels.ScanKernels;

import java.lang.management.ManagementFactory;

/**
 * Runs {@link TransposedKernel} until C2 has compiled it. Before that, the kernel boxes every
 * vector, and is a hundred times slower than the scan that it replaces.
 *
 * <p>The warm-up ends when the kernel stops allocating. A time limit would expire too early after a
 * restart, when the compiler's queue is long.
 */
public final class TransposedWarmUp {

    /** A block with two columns per group is the cheapest that takes every branch. */
    private static final int WORDS = 2 * CodeKernel.LANES;

    /** Ends the warm-up on a CPU for which C2 cannot remove the boxes. */
    private static final int BLOCKS_MAX = 200_000;

    /** Compiled code serves the whole process. */
    private static volatile boolean isDone;

    private TransposedWarmUp() {}

    /**
     * Returns when the kernel is as fast as it can get. Call it on a platform thread.
     *
     * @param checkAborted throws to cancel the work, which the next call then resumes
     */
    public static void await(Runnable checkAborted) {
        if (isDone || ScanKernels.best() != ScanKernels.SIMD) return;
        var block = new SampleBlock(WORDS);
        for (int i = 0; i < BLOCKS_MAX && block.scanAllocates(); i++) checkAborted.run();
        isDone = true;
    }

    /** A block of zeros. */
    static final class SampleBlock {

        private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        private final int[] dots = new int[ROWS];
        private final float[] terms = new float[ROWS * TERMS];
        private final float[] factors = new float[TERMS];
        private final float[] sums = new float[ROWS];
        private final TransposedKernel kernel;
        private final short[][] page;

        SampleBlock(int words) {
            kernel = new TransposedKernel(new CodeKernel(4 * words));
            page = TransposedKernel.newPage(1, words);
        }

        /** Scans the block once, and returns whether that allocated any object. */
        boolean scanAllocates() {
            long before = threads.getCurrentThreadAllocatedBytes();
            kernel.dots(page, 0, dots);
            TransposedKernel.combine(dots, terms, factors, 0, sums);
            return threads.getCurrentThreadAllocatedBytes() != before;
        }
    }
}
