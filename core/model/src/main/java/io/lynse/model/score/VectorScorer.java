package io.lynse.model.score;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.Vectors;
import io.lynse.model.index.Metric;

import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Compares one vector of each row with every query vector, and combines the similarities. A row
 * without that vector has no score.
 *
 * @param field the name of the row's vector, or null for the main or the unnamed sparse vector
 * @param metric defines the similarity of dense vectors: the inner product, the cosine, or the
 *     negated L1 or squared L2 distance. Sparse vectors always use the inner product.
 * @param vectors the query vectors, all of the field's kind
 */
public record VectorScorer(
        @Nullable String field, Metric metric, List<QueryVector> vectors, Objective objective)
        implements Scorer {

    public static final int VECTORS_MAX = 1_000;

    /** The limit for all query vectors together, so that they fit into one message. */
    public static final long BYTES_MAX = 64L << 20;

    private static final Set<Metric> METRICS =
            EnumSet.of(Metric.IP, Metric.COSINE, Metric.L2, Metric.L1);

    /**
     * Validates the scorer.
     *
     * @throws LynseException InvalidArgument if the vectors differ in kind or dimension, are not
     *     finite, exceed a limit or do not suit the objective
     */
    public VectorScorer {
        vectors = List.copyOf(vectors);
        if (!METRICS.contains(metric)) {
            throw invalid("the metric " + metric + " is not supported; use IP, COSINE, L2 or L1");
        }
        if (vectors.isEmpty() || vectors.size() > VECTORS_MAX) {
            throw invalid("expected 1 to " + VECTORS_MAX + " vectors, got " + vectors.size());
        }
        if (!objective.accepts(vectors.size())) {
            throw invalid(vectors.size() + " vectors do not suit " + objective);
        }
        long bytes = vectors.stream().mapToLong(QueryVector::bytes).sum();
        if (bytes > BYTES_MAX) {
            throw invalid("the vectors have " + bytes + " bytes, but the limit is " + BYTES_MAX);
        }
        for (QueryVector vector : vectors) validate(vector, vectors.getFirst());
    }

    /** Returns the dimension of the dense vectors or multivectors, or 0 for sparse vectors. */
    public int dimension() {
        return dimensionOf(vectors.getFirst());
    }

    /** Returns the score of a row from its similarity to each query vector. */
    public float score(float[] similarities) {
        return finite(objective.combine(similarities));
    }

    /**
     * Rounds a score to a float. An overflow gives the largest float, because JSON has no infinity.
     */
    public static float finite(double score) {
        return (float) Math.clamp(score, -Float.MAX_VALUE, Float.MAX_VALUE) + 0f;
    }

    private static int dimensionOf(QueryVector vector) {
        return switch (vector) {
            case QueryVector.Dense(float[] values) -> values.length;
            case QueryVector.Sparse _ -> 0;
            case QueryVector.Multi(Vectors values) -> values.dimension();
        };
    }

    private static void validate(QueryVector vector, QueryVector first) {
        if (vector.getClass() != first.getClass()) {
            throw invalid("dense vectors, sparse vectors and multivectors cannot be mixed");
        }
        if (dimensionOf(vector) != dimensionOf(first)) {
            throw invalid(
                    "Dimension mismatch: expected "
                            + dimensionOf(first)
                            + ", got "
                            + dimensionOf(vector));
        }
        if (vector.bytes() == 0 && !(vector instanceof QueryVector.Sparse)) {
            throw invalid("a vector must not be empty");
        }
        boolean finite =
                switch (vector) {
                    case QueryVector.Dense(float[] values) -> allFinite(values);
                    case QueryVector.Sparse _ -> true;
                    case QueryVector.Multi(Vectors values) -> values.firstNonFiniteRow() < 0;
                };
        if (!finite) throw invalid("a vector has a component that is NaN or infinite");
    }

    private static boolean allFinite(float[] values) {
        for (float value : values) {
            if (!Float.isFinite(value)) return false;
        }
        return true;
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("query", "query: " + reason));
    }
}
