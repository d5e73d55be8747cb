package io.lynse.engine.vector.graph;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Distributions on which a plain HNSW graph or plain int8 codes lose recall. */
public enum HardData {
    /** No structure, so all distances are similar. */
    GAUSSIAN,
    /** Lengths that span four orders of magnitude. */
    SKEWED_LENGTHS,
    /** Log-normal lengths, with a long tail. */
    HEAVY_TAILED_LENGTHS,
    /** Separate clusters, whose rows are consecutive. */
    CLUSTERS,
    /** Clusters that are smaller than one step of the codes. */
    TIGHT_CLUSTERS,
    /** Two components that are a thousand times larger than the others, with few values. */
    OUTLIER_COMPONENTS,
    /** A few rows with one huge component. */
    OUTLIER_ROWS,
    /** A large offset that all rows share. */
    OFFSET;

    private static final int CLUSTER_COUNT = 20;

    /** Returns vectors of this distribution. All seeds have the same clusters. */
    public List<float[]> vectors(int count, int dimension, long seed) {
        var random = new Random(seed);
        return IntStream.range(0, count)
                .mapToObj(row -> vector(dimension, row * CLUSTER_COUNT / count, random))
                .toList();
    }

    private float[] vector(int dimension, int cluster, Random random) {
        double length =
                switch (this) {
                    case SKEWED_LENGTHS -> Math.pow(10, 4 * random.nextDouble() - 2);
                    case HEAVY_TAILED_LENGTHS -> Math.exp(random.nextGaussian());
                    case CLUSTERS -> 0.1;
                    case TIGHT_CLUSTERS -> 0.002;
                    default -> 1;
                };
        var vector = new float[dimension];
        for (int i = 0; i < dimension; i++) vector[i] = (float) (length * random.nextGaussian());
        switch (this) {
            case CLUSTERS, TIGHT_CLUSTERS -> {
                var center = new Random(1_000_003L * cluster + 7);
                for (int i = 0; i < dimension; i++) vector[i] += (float) center.nextGaussian();
            }
            case OUTLIER_COMPONENTS -> {
                vector[1] = 1_000 * (random.nextInt(3) - 1);
                vector[2] = 1_000 * (random.nextInt(3) - 1);
            }
            case OUTLIER_ROWS -> {
                if (random.nextInt(100) == 0) vector[random.nextInt(dimension)] = 1e6f;
            }
            case OFFSET -> {
                for (int i = 0; i < dimension; i++) vector[i] += 50;
            }
            default -> {}
        }
        return vector;
    }
}
