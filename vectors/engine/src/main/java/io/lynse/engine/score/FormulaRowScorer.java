package io.lynse.engine.score;

import io.lynse.engine.filter.RowConditions;
import io.lynse.engine.inverted.field.ElementPath;
import io.lynse.engine.inverted.postings.WorkTimer;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ViewPart;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.KeyPath;
import io.lynse.model.field.FieldPicker;
import io.lynse.model.filter.Condition;
import io.lynse.model.formula.Formula;
import io.lynse.model.formula.FormulaEvaluator;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowId;
import io.lynse.model.score.Candidates;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Evaluates a formula on stored rows. It reads only the fields that the evaluation reaches. */
public final class FormulaRowScorer implements RowScorer {

    /** The cost of one term, in steps of the {@link WorkTimer}. */
    private static final int TERM_STEPS = 32;

    private final Formula formula;
    private final List<float[]> priorScores;
    private final RowConditions conditions;
    private final WorkTimer timer;
    private final int rowSteps;

    /**
     * Parses the conditions of the formula, and charges them to {@code memory}.
     *
     * @throws LynseException InvalidArgument if a condition is invalid
     */
    public FormulaRowScorer(
            Formula formula,
            @Nullable Candidates candidates,
            WorkTimer timer,
            RequestMemory memory,
            Deadline deadline) {
        this.formula = formula;
        this.timer = timer;
        priorScores = candidates == null ? List.of() : candidates.priorScores();
        conditions = new RowConditions(formula.conditions(), memory, deadline);
        rowSteps = TERM_STEPS * formula.terms().size();
    }

    @Override
    public PartScorer open(int partIndex, ViewPart part) throws IOException {
        PartRows rows = part.rows();
        return (row, candidate) -> {
            timer.spend(rowSteps);
            try {
                return FormulaEvaluator.score(formula, new StoredRow(rows, row, candidate));
            } catch (UncheckedIOException failure) {
                throw failure.getCause();
            }
        };
    }

    private final class StoredRow implements FormulaEvaluator.Row {
        private final PartRows rows;
        private final int row;
        private final int candidate;
        private byte @Nullable [] fields;

        StoredRow(PartRows rows, int row, int candidate) {
            this.rows = rows;
            this.row = row;
            this.candidate = candidate;
        }

        @Override
        public RowId id() {
            try {
                return RowKey.id(rows.key(row));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        @Override
        public float score(int source) {
            return source < priorScores.size() ? priorScores.get(source)[candidate] : Float.NaN;
        }

        @Override
        public List<@Nullable Object> elements(KeyPath path) {
            try {
                if (fields == null) fields = rows.fields(row);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            // The work can pause here, before it holds any decoded value.
            timer.spend(fields.length);
            List<KeyPath.Segment> segments = path.segments();
            String root = ((KeyPath.Key) segments.getFirst()).name();
            Object first = new FieldPicker(List.of(root)).pick(fields, 0)[0];
            return new ElementPath(root, segments.subList(1, segments.size()))
                    .elements(first, _ -> {});
        }

        @Override
        public boolean matches(Condition where) {
            try {
                return conditions.matches(where, rows, row);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }
}
