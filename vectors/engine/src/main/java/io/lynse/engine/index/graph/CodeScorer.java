package io.lynse.engine.index.graph;

import io.lynse.model.index.Metric;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Computes approximate distances from {@link GraphCodes}.
 *
 * <p>A <em>coarse</em> distance uses only the high four bits of a row's codes, which halves the
 * cache misses and the arithmetic. If the row is too close to the origin for four bits to rank, the
 * scorer reads the low bits too. Either way, a distance depends only on the origin and the row.
 */
final class CodeScorer implements NodeScorer {

    /** Codes rank squared distances well if they exceed this multiple of the squared error. */
    private static final double RESOLUTION = 32;

    private static final int BATCH = CodeKernel.BATCH;

    private final GraphCodes rows;
    private final MemorySegment codes;
    private final int rowBytes;
    private final CodeKernel kernel;
    private final double[] centered;
    private final short[] origin;
    private final long[] offsets = new long[BATCH];
    private final int[] highDots = new int[BATCH];
    private final int[] lowDots = new int[BATCH];
    private final int[] refined = new int[BATCH];
    private final int[] oneNode = new int[1];
    private final float[] oneDistance = new float[1];

    private boolean coarse;
    private boolean isFromNode;

    /** The factor from the kernel's query to the centered vector that it approximates. */
    private double originStep;

    private double originRadius;

    /** The quantization error of the origin. */
    private double originError;

    /** The factor from a squared distance to a distance. */
    private double weight;

    /** The query's coordinate in the direction of the center. Only set for inner product. */
    private double queryAlongCenter;

    /** Receives the values of the prefetching loads, so that the compiler keeps the loads. */
    @SuppressWarnings("UnusedVariable")
    private int prefetched;

    CodeScorer(GraphCodes rows) {
        this.rows = rows;
        codes = rows.codes();
        rowBytes = rows.rowBytes();
        kernel = new CodeKernel(rowBytes);
        centered = new double[rowBytes];
        origin = new short[rowBytes];
    }

    @Override
    public void setCoarse(boolean coarse) {
        this.coarse = coarse;
    }

    @Override
    public void fromQuery(float[] query) {
        isFromNode = false;
        weight = metricWeight();
        if (rows.metric() == Metric.IP) {
            queryAlongCenter = rows.subtractProjection(query, centered);
        } else {
            rows.subtractCenter(query, centered);
        }
        double scale = kernel.scaleMax(centered);
        originStep = 1 / scale;
        originError = originStep * GraphCodes.round(centered, scale, origin);
        long squares = 0;
        for (long component : origin) squares += component * component;
        originRadius = originStep * Math.sqrt((double) squares);
        kernel.setQuery(origin);
    }

    @Override
    public void fromNode(int node) {
        isFromNode = true;
        weight = rows.metric() == Metric.IP ? rows.inverseNorm(node) : metricWeight();
        originStep = rows.step(node);
        originRadius = rows.radius(node);
        originError = rows.error(node);
        kernel.setQuery(codes, (long) node * rowBytes);
    }

    @Override
    public float distance(int node) {
        oneNode[0] = node;
        distances(oneNode, 1, oneDistance);
        return oneDistance[0];
    }

    /** Follows from the Cauchy-Schwarz inequality for IP, and otherwise the triangle inequality. */
    @Override
    public float lowerBound(int node, float distance) {
        double error = rows.error(node);
        if (rows.metric() == Metric.IP) {
            return (float)
                    (distance - originRadius * error - originError * (rows.radius(node) + error));
        }
        double length = Math.sqrt(Math.max(0, distance) / weight) - error - originError;
        return length > 0 ? (float) (weight * length * length) : 0;
    }

    @Override
    public void distances(int[] nodes, int count, float[] distances) {
        for (int from = 0; from < count; from += BATCH) {
            scoreBatch(nodes, from, Math.min(BATCH, count - from), distances);
        }
    }

    @Override
    public boolean resolves(float distance) {
        double least = RESOLUTION * originError * originError * weight;
        return distance > (rows.metric() == Metric.IP ? least * weight : least);
    }

    private void scoreBatch(int[] nodes, int from, int count, float[] distances) {
        int touched = 0;
        for (int i = 0; i < count; i++) {
            offsets[i] = (long) nodes[from + i] * rowBytes;
            touched += rows.touchFacts(nodes[from + i]);
        }
        prefetched = touched;
        multiplyPlanes(count, highDots);
        int refinedCount = 0;
        for (int i = 0; i < count; i++) {
            int node = nodes[from + i];
            double dot = originStep * rows.coarseStep(node) * highDots[i];
            if (coarse && dot < originRadius * rows.coarseProjectionMax(node)) {
                distances[from + i] = toDistance(node, dot);
            } else {
                offsets[refinedCount] = offsets[i] + rowBytes / 2;
                refined[refinedCount++] = i;
            }
        }
        if (refinedCount == 0) return;
        multiplyPlanes(refinedCount, lowDots);
        for (int low = 0; low < refinedCount; low++) {
            int i = refined[low];
            int node = nodes[from + i];
            double dot = (double) CodeKernel.RADIX * highDots[i] + lowDots[low];
            distances[from + i] = toDistance(node, originStep * rows.step(node) * dot);
        }
    }

    /**
     * First loads one byte from each cache line of the planes. Java has no prefetch instruction,
     * but these loads are independent, so the CPU overlaps their cache misses.
     */
    private void multiplyPlanes(int count, int[] dots) {
        int touched = 0;
        for (int line = 0; line < rowBytes / 2; line += GraphCodes.CACHE_LINE_BYTES) {
            for (int i = 0; i < count; i++) {
                touched += codes.get(ValueLayout.JAVA_BYTE, offsets[i] + line);
            }
        }
        prefetched += touched;
        kernel.dots(codes, offsets, count, dots);
    }

    /** Converts the inner product of the centered origin and a centered row. */
    private float toDistance(int node, double dot) {
        boolean innerProduct = rows.metric() == Metric.IP;
        if (innerProduct && !isFromNode) {
            return NodeScorer.rounded(-dot - queryAlongCenter * rows.alongCenter(node));
        }
        double radius = rows.radius(node);
        double distance = weight * (originRadius * originRadius + radius * radius - 2 * dot);
        return NodeScorer.rounded(innerProduct ? distance * rows.inverseNorm(node) : distance);
    }

    /** The cosine distance is half of the squared distance between the normalized vectors. */
    private double metricWeight() {
        return rows.metric() == Metric.COSINE ? 0.5 : 1;
    }
}
