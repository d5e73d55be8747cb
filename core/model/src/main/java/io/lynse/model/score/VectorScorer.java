package io.lynse.model.score;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.index.Metric;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WholeRow;

import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;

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
        requireCount(vectors.size());
        if (!objective.accepts(vectors.size())) {
            throw invalid(vectors.size() + " vectors do not suit " + objective);
        }
        requireBytes(vectors);
        for (QueryVector vector : vectors) validate(vector, vectors.getFirst());
    }

    /**
     * Checks the number of query vectors, so that a caller can refuse a request before other work.
     *
     * @throws LynseException InvalidArgument if it is out of range
     */
    public static void requireCount(int vectors) {
        if (vectors < 1 || vectors > VECTORS_MAX)
            throw invalid("expected 1 to " + VECTORS_MAX + " vectors, got " + vectors);
    }

    /** Like {@link #requireCount}, for the total size of the query vectors. */
    public static void requireBytes(List<QueryVector> vectors) {
        long bytes = vectors.stream().mapToLong(QueryVector::bytes).sum();
        if (bytes > BYTES_MAX)
            throw invalid("the vectors have " + bytes + " bytes, but the limit is " + BYTES_MAX);
    }

    /** Returns the dimension of the dense vectors or multivectors, or 0 for sparse vectors. */
    public int dimension() {
        return dimensionOf(vectors.getFirst());
    }

    /** Returns the name of the field that must be defined, or null for main and sparse vectors. */
    public @Nullable String definedField() {
        return vectors.getFirst() instanceof QueryVector.Sparse ? null : field;
    }

    /**
     * Checks that the query vectors suit the stored ones.
     *
     * @param definition the {@linkplain #definedField field}, or null if there is none
     * @param mainDimension the dimension of the main vector, or 0 if no row has set it
     * @throws LynseException InvalidArgument if they differ in kind or dimension
     */
    public void requireFits(@Nullable VectorField definition, int mainDimension) {
        if (vectors.getFirst() instanceof QueryVector.Sparse) return;
        boolean multivectors = definition != null && definition.multivector();
        if (multivectors != vectors.getFirst() instanceof QueryVector.Multi) {
            throw invalid(
                    "the vector field '%s' requires %s"
                            .formatted(
                                    definition == null ? VectorField.DEFAULT_NAME : field,
                                    multivectors ? "multivectors" : "single vectors"));
        }
        int expected = definition == null ? mainDimension : definition.dimension();
        if (expected != 0 && expected != dimension())
            throw invalid("Dimension mismatch: expected " + expected + ", got " + dimension());
    }

    /** Returns the score of a row from its similarity to each query vector. */
    public float combine(float[] similarities) {
        return finite(objective.combine(similarities));
    }

    /**
     * Returns the score of a dense vector, which has the dimension of the dense query vectors.
     *
     * @param work receives the number of components of each comparison, and may throw
     */
    public float score(float[] stored, IntConsumer work) {
        var similarities = new float[vectors.size()];
        for (int i = 0; i < similarities.length; i++) {
            work.accept(stored.length);
            float[] query = ((QueryVector.Dense) vectors.get(i)).values();
            similarities[i] = Similarity.between(metric, query, stored);
        }
        return combine(similarities);
    }

    /**
     * Returns the score of a sparse vector. As in a sparse search, {@link Objective.Nearest} gives
     * NaN if the vector shares no index with the query.
     */
    public float score(SparseVector stored, IntConsumer work) {
        float ifDisjoint = objective instanceof Objective.Nearest ? Float.NaN : 0;
        var similarities = new float[vectors.size()];
        for (int i = 0; i < similarities.length; i++) {
            SparseVector query = ((QueryVector.Sparse) vectors.get(i)).values();
            work.accept(1 + query.size() + stored.size());
            similarities[i] = Similarity.between(query, stored, ifDisjoint);
        }
        return combine(similarities);
    }

    /** Returns the score of a row's dense or sparse vector, or NaN if the row has none. */
    public float score(WholeRow row, IntConsumer work) {
        if (vectors.getFirst() instanceof QueryVector.Sparse) {
            SparseVector stored = sparseOf(row.attachments());
            return stored == null ? Float.NaN : score(stored, work);
        }
        float[] stored = field == null ? row.vector() : row.attachments().namedVectors().get(field);
        return stored == null || stored.length != dimension() ? Float.NaN : score(stored, work);
    }

    /** Returns the sparse vector that this scorer reads, or null if the row has none. */
    public @Nullable SparseVector sparseOf(EncodedAttachments row) {
        if (field != null) return row.namedSparse(field);
        return row.hasSparse() ? row.sparse() : null;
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
