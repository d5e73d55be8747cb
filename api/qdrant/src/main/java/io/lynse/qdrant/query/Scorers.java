package io.lynse.qdrant.query;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.index.Metric;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WholeRow;
import io.lynse.model.score.Objective;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.Similarity;
import io.lynse.model.score.VectorScorer;
import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.model.VectorSpace;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/** Translates between the vectors and scores of Qdrant and those of the engine's scorers. */
final class Scorers {
    private Scorers() {}

    static VectorScorer of(VectorSpace space, List<VectorData> vectors, Objective objective) {
        String field =
                switch (space) {
                    case VectorSpace.Dense dense -> dense.field();
                    case VectorSpace.Multi multi -> multi.field();
                    case VectorSpace.Sparse sparse -> sparse.field();
                };
        return new VectorScorer(
                field, metric(space), vectors.stream().map(Scorers::toQuery).toList(), objective);
    }

    static QueryVector toQuery(VectorData vector) {
        return switch (vector) {
            case VectorData.Dense(float[] values) -> new QueryVector.Dense(values);
            case VectorData.Multi(Vectors values) -> new QueryVector.Multi(values);
            case VectorData.Sparse(SparseVector values) -> new QueryVector.Sparse(values);
        };
    }

    static VectorData zero(VectorSpace space) {
        return switch (space) {
            case VectorSpace.Dense dense ->
                    new VectorData.Dense(new float[Math.max(1, dense.size())]);
            case VectorSpace.Multi multi ->
                    new VectorData.Multi(Vectors.of(new float[multi.size()]));
            case VectorSpace.Sparse _ -> new VectorData.Sparse(SparseVector.EMPTY);
        };
    }

    static Metric metric(VectorSpace space) {
        return switch (space) {
            case VectorSpace.Sparse _ -> Metric.IP;
            case VectorSpace.Multi multi -> metric(multi.row());
            case VectorSpace.Dense dense ->
                    switch (dense.distance()) {
                        case Cosine -> Metric.COSINE;
                        case Euclid -> Metric.L2;
                        case Manhattan -> Metric.L1;
                        default -> Metric.IP;
                    };
        };
    }

    /** Converts a similarity to the score of a nearest query, which can be a distance. */
    static float nearestScore(VectorSpace space, float similarity) {
        return switch (metric(space)) {
            case L2 -> (float) Math.sqrt(Math.abs(similarity));
            case L1 -> Math.abs(similarity);
            default -> similarity;
        };
    }

    /** The inverse of {@link #nearestScore}. */
    static float similarityOf(VectorSpace space, float nearestScore) {
        return switch (metric(space)) {
            case L2 -> VectorScorer.finite(-(double) nearestScore * nearestScore);
            case L1 -> -nearestScore;
            default -> nearestScore;
        };
    }

    /** Compares two dense or two sparse vectors of a space. */
    static float similarity(VectorSpace space, VectorData first, VectorData second) {
        return first instanceof VectorData.Sparse(SparseVector values)
                ? Similarity.between(values, ((VectorData.Sparse) second).values(), 0)
                : Similarity.between(
                        metric(space),
                        ((VectorData.Dense) first).values(),
                        ((VectorData.Dense) second).values());
    }

    /** Returns a read that includes the vectors of a space, which is null for an unknown name. */
    static WholeRowRequest read(WholeRowRequest.Selection rows, @Nullable VectorSpace space) {
        return new WholeRowRequest(
                rows,
                false,
                true,
                space instanceof VectorSpace.Multi multi ? Set.of(multi.field()) : Set.of());
    }

    /**
     * Returns the vector of a row that was {@linkplain #read read}, or null if the row has none.
     */
    static @Nullable VectorData vectorOf(WholeRow row, VectorSpace space) {
        return switch (space) {
            case VectorSpace.Dense dense -> {
                String field = dense.field();
                float[] values =
                        field == null ? row.vector() : row.attachments().namedVectors().get(field);
                yield values == null ? null : new VectorData.Dense(values);
            }
            case VectorSpace.Multi multi -> {
                Vectors values = row.attachments().multivector(multi.field());
                yield values == null ? null : new VectorData.Multi(values);
            }
            case VectorSpace.Sparse sparse -> {
                SparseVector values = row.attachments().namedSparse(sparse.field());
                yield values == null ? null : new VectorData.Sparse(values);
            }
        };
    }
}
