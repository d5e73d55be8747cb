package io.lynse.engine.index.graph;

import io.lynse.model.index.Metric;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;

/** Computes approximate distances from {@link GraphCodes}. */
final class CodeScorer implements NodeScorer {

    /** Codes rank squared distances well if they exceed this multiple of the squared error. */
    private static final double RESOLUTION = 32;

    private final GraphCodes rows;
    private final MemorySegment codes;
    private final int rowBytes;

    /** The origin, scaled so that its products with decoded codes cannot overflow. */
    private final float[] origin;

    // distance = (offset + radiusWeight * radius^2 + dotWeight * scale * dot) * inverse norm
    private double offset;
    private double radiusWeight;
    private double dotWeight;
    private boolean dividesByNorm;
    private double resolvedMin;

    /** The norm of the query. Only set for inner product. */
    private double queryNorm;

    /** Receives the values of the prefetching loads, so that the compiler keeps the loads. */
    @SuppressWarnings("UnusedVariable")
    private int prefetched;

    CodeScorer(GraphCodes rows) {
        this.rows = rows;
        codes = rows.codes();
        rowBytes = rows.rowBytes();
        origin = new float[rowBytes];
    }

    @Override
    public void fromQuery(float[] query) {
        dividesByNorm = false;
        if (rows.metric() == Metric.IP) {
            System.arraycopy(query, 0, origin, 0, query.length);
            offset = -GraphCodes.dot(query, rows.center());
            queryNorm = Math.sqrt(GraphCodes.dot(query, query));
            radiusWeight = 0;
            dotWeight = -normalizeOrigin();
            return;
        }
        rows.subtractCenter(query, origin);
        double squares = GraphCodes.dot(origin, origin);
        setSquaredDistance(squares, normalizeOrigin(), metricWeight());
    }

    @Override
    public void fromNode(int node) {
        CodeKernel.decode(codes, (long) node * rowBytes, origin);
        Arrays.fill(origin, rows.center().length, origin.length, 0);
        dividesByNorm = rows.metric() == Metric.IP;
        double weight = dividesByNorm ? rows.inverseNorm(node) : metricWeight();
        setSquaredDistance(rows.radius(node) * rows.radius(node), rows.scale(node), weight);
        resolvedMin = RESOLUTION * rows.error(node) * rows.error(node) * weight;
        if (dividesByNorm) resolvedMin *= weight;
    }

    @Override
    public float distance(int node) {
        float dot = CodeKernel.dot(codes, (long) node * rowBytes, origin);
        double radius = rows.radius(node);
        double distance =
                offset + radiusWeight * radius * radius + dotWeight * rows.scale(node) * dot;
        return NodeScorer.rounded(dividesByNorm ? distance * rows.inverseNorm(node) : distance);
    }

    /** Follows from the Cauchy-Schwarz inequality for IP, and otherwise the triangle inequality. */
    @Override
    public float lowerBound(int node) {
        double estimate = distance(node);
        if (rows.metric() == Metric.IP) return (float) (estimate - queryNorm * rows.error(node));
        double length = Math.sqrt(Math.max(0, estimate) / metricWeight()) - rows.error(node);
        return length > 0 ? (float) (metricWeight() * length * length) : 0;
    }

    @Override
    public void distances(int[] nodes, int count, float[] distances) {
        prefetch(nodes, count);
        for (int i = 0; i < count; i++) distances[i] = distance(nodes[i]);
    }

    @Override
    public boolean resolves(float distance) {
        return distance > resolvedMin;
    }

    /**
     * Loads one word from each cache line of the rows. Java has no prefetch instruction, but these
     * loads are independent, so the CPU overlaps their cache misses.
     */
    private void prefetch(int[] nodes, int count) {
        int sum = 0;
        for (int i = 0; i < count; i++) sum += rows.touchFacts(nodes[i]);
        for (int line = 0; line < rowBytes; line += GraphCodes.CACHE_LINE_BYTES) {
            for (int i = 0; i < count; i++) {
                sum += codes.get(ValueLayout.JAVA_BYTE, (long) nodes[i] * rowBytes + line);
            }
        }
        prefetched = sum;
    }

    /** The cosine distance is half of the squared distance between the normalized vectors. */
    private double metricWeight() {
        return rows.metric() == Metric.COSINE ? 0.5 : 1;
    }

    private void setSquaredDistance(double originSquares, double originScale, double weight) {
        offset = weight * originSquares;
        radiusWeight = weight;
        dotWeight = -2 * weight * originScale;
    }

    /** Divides the origin by a power of two near its largest component, and returns the divisor. */
    private double normalizeOrigin() {
        int exponent = Math.clamp(Math.getExponent(GraphCodes.largestMagnitude(origin)), -126, 126);
        float factor = Math.scalb(1f, -exponent);
        for (int i = 0; i < origin.length; i++) origin[i] *= factor;
        return 1.0 / factor;
    }
}
