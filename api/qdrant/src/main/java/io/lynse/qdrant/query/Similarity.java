package io.lynse.qdrant.query;

import io.lynse.model.WholeRow;
import io.lynse.model.attachment.SparseVector;
import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.model.VectorSpace;

import org.jspecify.annotations.Nullable;

/** Compares vectors in the way that Qdrant does internally: a higher value is always closer. */
final class Similarity {
    private Similarity() {}

    /** Returns a row's vector in a space, or null if the row has none. */
    static @Nullable VectorData vectorOf(WholeRow row, VectorSpace space) {
        return switch (space) {
            case VectorSpace.Dense dense -> {
                String field = dense.field();
                float[] values =
                        field == null ? row.vector() : row.attachments().namedVectors().get(field);
                yield values == null ? null : new VectorData.Dense(values);
            }
            case VectorSpace.Sparse sparse -> {
                SparseVector values = row.attachments().namedSparse(sparse.name());
                yield values == null ? null : new VectorData.Sparse(values);
            }
        };
    }

    /** Compares two vectors of a space. The Euclidean distance is squared and negated. */
    static float between(VectorSpace space, VectorData first, VectorData second) {
        if (!(space instanceof VectorSpace.Dense dense)) {
            return dot(((VectorData.Sparse) first).values(), ((VectorData.Sparse) second).values());
        }
        float[] a = ((VectorData.Dense) first).values();
        float[] b = ((VectorData.Dense) second).values();
        return finite(
                switch (dense.distance()) {
                    case Cosine -> cosine(a, b);
                    case Euclid -> -squaredDistance(a, b);
                    case Manhattan -> -manhattanDistance(a, b);
                    default -> dot(a, b);
                });
    }

    /**
     * Rounds a score to a float. An overflow gives the largest float, because JSON has no infinity.
     */
    static float finite(double score) {
        return (float) Math.clamp(score, -Float.MAX_VALUE, Float.MAX_VALUE);
    }

    /** Vectors of {@code uint8} and of native collections are not stored normalized. */
    private static double cosine(float[] a, float[] b) {
        double product = 0;
        double squaresA = 0;
        double squaresB = 0;
        for (int i = 0; i < a.length; i++) {
            product += (double) a[i] * b[i];
            squaresA += (double) a[i] * a[i];
            squaresB += (double) b[i] * b[i];
        }
        return product == 0 ? 0 : product / Math.sqrt(squaresA * squaresB);
    }

    private static double dot(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) sum += (double) a[i] * b[i];
        return sum;
    }

    private static float dot(SparseVector a, SparseVector b) {
        double sum = 0;
        int i = 0;
        int j = 0;
        while (i < a.size() && j < b.size()) {
            if (a.index(i) < b.index(j)) {
                i++;
            } else if (a.index(i) > b.index(j)) {
                j++;
            } else {
                sum += (double) a.value(i++) * b.value(j++);
            }
        }
        return finite(sum);
    }

    private static double squaredDistance(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) {
            double difference = (double) a[i] - b[i];
            sum += difference * difference;
        }
        return sum;
    }

    private static double manhattanDistance(float[] a, float[] b) {
        double sum = 0;
        for (int i = 0; i < a.length; i++) sum += Math.abs((double) a[i] - b[i]);
        return sum;
    }
}
