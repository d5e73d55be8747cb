package io.lynse.engine.vector.graph.scoring;

import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/**
 * Estimates distances from a query with {@link SignCodes}. The query is rounded to four bits per
 * component, so an inner product takes four bit counts per 64 components. Not thread-safe.
 */
public final class SignScorer implements DistanceScorer {
    private static final int PLANES = 4;
    private static final int LEVEL_MAX = (1 << PLANES) - 1;

    /** The error of the signs relative to a vector with Gaussian components. */
    private static final double RELATIVE_ERROR = Math.sqrt(Math.PI / 2 - 1);

    private final GraphCodes rows;
    private final SignCodes signs;
    private final double weight;
    private final double[] centered;
    private final float[] direction;

    /** For each word, the signs of the query's four digits. A digit is 2^i or -2^i. */
    private final long[] planes;

    private double step;
    private double radius;
    private double alongCenter;
    private double deviation;

    /** Receives the values of the prefetching loads, so that the compiler keeps the loads. */
    @SuppressWarnings("UnusedVariable")
    private long prefetched;

    private SignScorer(GraphCodes rows, SignCodes signs) {
        this.rows = rows;
        this.signs = signs;
        weight = rows.metric() == Metric.COSINE ? 0.5 : 1;
        centered = new double[rows.rowBytes()];
        direction = new float[centered.length];
        planes = new long[PLANES * signs.words()];
    }

    /** Returns null unless the codes are mapped and have signs. */
    public static @Nullable SignScorer of(@Nullable GraphCodes rows) {
        SignCodes signs = rows == null ? null : rows.signs();
        return rows == null || signs == null ? null : new SignScorer(rows, signs);
    }

    public void fromQuery(float[] query) {
        if (rows.metric() == Metric.IP) {
            alongCenter = rows.subtractProjection(query, centered);
        } else {
            rows.subtractCenter(query, centered);
        }
        radius = signs.rotate(centered, direction);
        deviation =
                (rows.metric() == Metric.L2 ? 2 : 1)
                        * RELATIVE_ERROR
                        * radius
                        / Math.sqrt(direction.length);
        float largest = Float.MIN_NORMAL;
        for (float component : direction) largest = Math.max(largest, Math.abs(component));
        step = radius * largest / LEVEL_MAX;
        Arrays.fill(planes, 0);
        for (int i = 0; i < direction.length; i++) {
            long level = Math.round((1 - direction[i] / largest) * LEVEL_MAX / 2);
            for (int plane = 0; plane < PLANES; plane++)
                planes[i / Long.SIZE * PLANES + plane] |= (level >> plane & 1) << i;
        }
    }

    /** Returns the standard deviation of a node's distance. It is smaller for very near nodes. */
    public double deviation(int node) {
        return deviation * rows.radius(node);
    }

    @Override
    public float distance(int node) {
        int differing = 0;
        for (int word = 0; word < signs.words(); word++) {
            long bits = signs.word(node, word);
            int at = word * PLANES;
            differing +=
                    Long.bitCount(bits ^ planes[at])
                            + 2 * Long.bitCount(bits ^ planes[at + 1])
                            + 4 * Long.bitCount(bits ^ planes[at + 2])
                            + 8 * Long.bitCount(bits ^ planes[at + 3]);
        }
        double dot = step * rows.signStep(node) * (LEVEL_MAX * direction.length - 2 * differing);
        double rowRadius = rows.radius(node);
        return NodeScorer.rounded(
                rows.metric() == Metric.IP
                        ? -dot - alongCenter * rows.alongCenter(node)
                        : weight * (radius * radius + rowRadius * rowRadius - 2 * dot));
    }

    @Override
    public void distances(int[] nodes, int count, float[] distances) {
        long touched = 0;
        for (int i = 0; i < count; i++) {
            int node = nodes[i];
            touched +=
                    signs.word(node, 0)
                            + signs.word(node, signs.words() - 1)
                            + rows.touchFacts(node);
        }
        prefetched = touched;
        for (int i = 0; i < count; i++) distances[i] = distance(nodes[i]);
    }
}
