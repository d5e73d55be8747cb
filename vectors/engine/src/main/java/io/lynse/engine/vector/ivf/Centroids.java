package io.lynse.engine.vector.ivf;

import io.lynse.engine.vector.Distances;
import io.lynse.engine.vector.codes.CodeInput;
import io.lynse.engine.vector.codes.CodeOutput;
import io.lynse.engine.vector.codes.SourceVectors;
import io.lynse.engine.vector.codes.VectorMath;
import io.lynse.model.index.Metric;

import org.apache.lucene.util.VectorUtil;

import java.io.IOException;
import java.util.Arrays;

/**
 * The centroids of a k-means clustering of a sample. L2 and Hamming cluster the vectors themselves.
 * The other metrics cluster their directions (spherical k-means). Immutable once trained.
 */
final class Centroids {

    private static final int ROUNDS = 6;
    private static final int SAMPLE_ROWS_PER_CENTROID = 40;
    private static final int SAMPLE_BYTES_MAX = 32 << 20;

    private final boolean spherical;
    private final boolean binary;

    /**
     * Subtracted from all vectors or directions, so that data far from the origin keeps its
     * precision.
     */
    private final float[] origin;

    private final float[][] centroids;
    private final float[] halfSquares;

    /**
     * @param count at most the number of rows
     */
    Centroids(SourceVectors source, Metric metric, int count, Runnable checkCancelled)
            throws IOException {
        spherical = isSpherical(metric);
        binary = isBinary(metric);
        origin = new float[source.dimension()];
        int[] rows = source.sample(sampleRows(count, source.dimension()));
        if (!binary) {
            for (int row : rows) {
                float[] point = toPoint(source.vector(row));
                for (int i = 0; i < origin.length; i++) origin[i] += point[i] / rows.length;
            }
        }
        var sample = new float[rows.length][];
        for (int i = 0; i < rows.length; i++) sample[i] = project(source.vector(rows[i]));
        centroids = new float[count][];
        halfSquares = new float[count];
        for (int c = 0; c < count; c++) {
            set(c, sample[(int) ((long) c * sample.length / count)].clone());
        }
        for (int round = 0; round < ROUNDS; round++) move(sample, checkCancelled);
    }

    Centroids(Metric metric, CodeInput in) {
        spherical = isSpherical(metric);
        binary = isBinary(metric);
        origin = in.readFloats();
        halfSquares = in.readFloats();
        centroids = new float[halfSquares.length][];
        Arrays.setAll(centroids, _ -> in.readFloats());
    }

    void write(CodeOutput out) throws IOException {
        out.writeFloats(origin);
        out.writeFloats(halfSquares);
        for (float[] centroid : centroids) out.writeFloats(centroid);
    }

    /** Returns the heap that the training needs. */
    static long trainingBytes(int count, int dimension) {
        return (sampleRows(count, dimension) + 2L * count) * dimension * Float.BYTES;
    }

    int count() {
        return centroids.length;
    }

    long bytes() {
        return (long) centroids.length * origin.length * Float.BYTES;
    }

    /** Returns a copy of the vector in the space of the centroids. */
    float[] project(float[] vector) {
        float[] point = toPoint(vector);
        for (int i = 0; i < point.length; i++) point[i] -= origin[i];
        return point;
    }

    private float[] toPoint(float[] vector) {
        float[] point = vector.clone();
        if (binary) {
            for (int i = 0; i < point.length; i++) {
                point[i] = vector[i] > Distances.BIT_THRESHOLD ? 1 : 0;
            }
        }
        if (spherical) VectorMath.normalize(point);
        return point;
    }

    /**
     * Computes the affinity of a projected point to each centroid, and returns the nearest. The
     * affinity is half the squared norm of the point minus half the squared distance.
     */
    int affinities(float[] point, float[] affinities) {
        int nearest = 0;
        for (int c = 0; c < centroids.length; c++) {
            affinities[c] = VectorUtil.dotProduct(point, centroids[c]) - halfSquares[c];
            if (affinities[c] > affinities[nearest]) nearest = c;
        }
        return nearest;
    }

    private void move(float[][] sample, Runnable checkCancelled) {
        var sums = new float[count()][origin.length];
        var sizes = new int[count()];
        var members = new int[count()];
        var affinities = new float[count()];
        for (int row = 0; row < sample.length; row++) {
            checkCancelled.run();
            float[] point = sample[row];
            int nearest = affinities(point, affinities);
            sizes[nearest]++;
            members[nearest] = row;
            float[] sum = sums[nearest];
            for (int i = 0; i < point.length; i++) sum[i] += point[i];
        }
        int[] remaining = Arrays.copyOf(sizes, sizes.length);
        for (int c = 0; c < count(); c++) {
            if (sizes[c] == 0) {
                // An unused centroid moves to a member of the largest cluster, and splits it.
                int largest = 0;
                for (int other = 1; other < count(); other++) {
                    if (remaining[other] > remaining[largest]) largest = other;
                }
                remaining[largest] = 0;
                set(c, sample[members[largest]].clone());
                continue;
            }
            for (int i = 0; i < origin.length; i++) sums[c][i] /= sizes[c];
            set(c, sums[c]);
        }
    }

    private void set(int c, float[] centroid) {
        centroids[c] = centroid;
        double penalty = 0;
        if (spherical) {
            for (int i = 0; i < origin.length; i++) centroid[i] += origin[i];
            // The penalty keeps a zero centroid from attracting all directions.
            if (VectorMath.normalize(centroid) == 0) penalty = 0.5;
            for (int i = 0; i < origin.length; i++) centroid[i] -= origin[i];
        }
        halfSquares[c] = (float) (VectorMath.dot(centroid, centroid) / 2 + penalty);
    }

    private static int sampleRows(int count, int dimension) {
        int affordable = SAMPLE_BYTES_MAX / (dimension * Float.BYTES);
        return Math.max(count, Math.min(count * SAMPLE_ROWS_PER_CENTROID, affordable));
    }

    private static boolean isSpherical(Metric metric) {
        return metric != Metric.L2 && metric != Metric.HAMMING;
    }

    private static boolean isBinary(Metric metric) {
        return metric == Metric.HAMMING || metric == Metric.JACCARD;
    }
}
