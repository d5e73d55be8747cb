package io.lynse.engine.score;

import io.lynse.engine.inverted.postings.WorkTimer;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.vector.kernels.ScanKernels;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.row.Vectors;
import io.lynse.model.score.Objective;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.VectorScorer;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.lang.foreign.Arena;
import java.util.Objects;

/**
 * Creates the {@link RowScorer} of a {@link VectorScorer}, for each way that a vector is stored.
 */
public final class VectorScorers {

    private VectorScorers() {}

    /**
     * @param field the definition of the scorer's field, which has been checked against the scorer.
     *     It is null for the main vector and for sparse vectors.
     * @param arena must stay open while the result is used
     * @param memory charged for the working copies of multivectors
     */
    public static RowScorer of(
            VectorScorer scorer,
            @Nullable VectorField field,
            ScanKernels kernels,
            WorkTimer timer,
            Arena arena,
            RequestMemory memory) {
        return switch (scorer.vectors().getFirst()) {
            case QueryVector.Dense _ ->
                    field == null ? ofMain(scorer, timer) : ofNamed(scorer, field, timer);
            case QueryVector.Sparse _ -> ofSparse(scorer, timer);
            case QueryVector.Multi _ ->
                    ofMultivectors(
                            scorer, Objects.requireNonNull(field), kernels, timer, arena, memory);
        };
    }

    private static RowScorer ofMain(VectorScorer scorer, WorkTimer timer) {
        return (_, part) -> {
            PartRows rows = part.rows();
            FixedBitSet present = part.rowsWithMainVector();
            return (row, _) ->
                    present == null || present.get(row)
                            ? scorer.score(rows.vector(row), timer::spend)
                            : Float.NaN;
        };
    }

    private static RowScorer ofNamed(VectorScorer scorer, VectorField field, WorkTimer timer) {
        var values = new float[field.dimension()];
        return (_, part) -> {
            PartRows rows = part.rows();
            return (row, _) -> {
                Vectors stored = rows.attachments(row).named(field.name());
                if (stored == null || !hasShapeOf(field, stored)) return Float.NaN;
                stored.copyRow(0, values);
                return scorer.score(values, timer::spend);
            };
        };
    }

    private static RowScorer ofSparse(VectorScorer scorer, WorkTimer timer) {
        return (_, part) -> {
            PartRows rows = part.rows();
            return (row, _) -> {
                SparseVector stored = scorer.sparseOf(rows.attachments(row));
                return stored == null ? Float.NaN : scorer.score(stored, timer::spend);
            };
        };
    }

    private static RowScorer ofMultivectors(
            VectorScorer scorer,
            VectorField field,
            ScanKernels kernels,
            WorkTimer timer,
            Arena arena,
            RequestMemory memory) {
        memory.countHeap(MaxSim.scratchBytes(field.dimension()));
        var maxSim =
                new MaxSim(
                        scorer.metric(),
                        field.dimension(),
                        field.elementType(),
                        kernels,
                        timer,
                        arena);
        boolean reverse = scorer.objective() instanceof Objective.ReverseNearest;
        var queries = new MaxSim.Query[scorer.vectors().size()];
        for (int i = 0; i < queries.length; i++) {
            Vectors query = ((QueryVector.Multi) scorer.vectors().get(i)).values();
            memory.countHeap(MaxSim.queryBytes(query));
            queries[i] = maxSim.prepare(query);
        }
        var similarities = new float[queries.length];
        return (_, part) -> {
            PartRows rows = part.rows();
            return (row, _) -> {
                Vectors stored = rows.multivector(row, field.name());
                if (stored == null || !hasShapeOf(field, stored)) return Float.NaN;
                for (int i = 0; i < queries.length; i++) {
                    similarities[i] =
                            reverse
                                    ? maxSim.reverse(queries[i], stored)
                                    : maxSim.score(queries[i], stored);
                }
                return scorer.combine(similarities);
            };
        };
    }

    /**
     * An entry is not checked against the field's definition, so another shape counts as absent.
     */
    private static boolean hasShapeOf(VectorField field, Vectors stored) {
        return stored.dimension() == field.dimension() && stored.encoding() == field.elementType();
    }
}
