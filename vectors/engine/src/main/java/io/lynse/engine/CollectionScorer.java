package io.lynse.engine;

import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.index.kernels.ScanKernels;
import io.lynse.engine.postings.WorkTimer;
import io.lynse.engine.score.CandidateSource;
import io.lynse.engine.score.FormulaRowScorer;
import io.lynse.engine.score.RowScorer;
import io.lynse.engine.score.ScoreSearch;
import io.lynse.engine.score.VectorScorers;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionId;
import io.lynse.model.Deadline;
import io.lynse.model.Hits;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.formula.Formula;
import io.lynse.model.score.FormulaScorer;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.score.Scorer;
import io.lynse.model.score.VectorScorer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.Arena;

/** Implements {@link Engine#score}: checks a scorer against its collection, and runs it. */
record CollectionScorer(ViewRunner views, ScanKernels kernels) {

    Hits score(CollectionId id, ScoreRequest request, RequestMemory memory, Deadline deadline) {
        return views.readMatching(
                id,
                request.where(),
                memory,
                deadline,
                rows -> score(id, rows, request, memory, deadline));
    }

    private Hits score(
            CollectionId id,
            FilteredRows rows,
            ScoreRequest request,
            RequestMemory memory,
            Deadline deadline)
            throws IOException {
        var timer = new WorkTimer(deadline);
        try (RequestMemory scratch = memory.sibling();
                Arena arena = Arena.ofConfined()) {
            CandidateSource source = CandidateSource.SCAN;
            RowScorer scorer =
                    switch (request.scorer()) {
                        case Scorer.Shuffle shuffle -> RowScorer.of(shuffle);
                        case FormulaScorer(Formula formula) ->
                                new FormulaRowScorer(
                                        formula, request.candidates(), timer, scratch, deadline);
                        case VectorScorer vectors -> {
                            VectorField field = definition(id, vectors.definedField());
                            vectors.requireFits(field, rows.view().dimension());
                            yield VectorScorers.of(vectors, field, kernels, timer, arena, scratch);
                        }
                    };
            return ScoreSearch.run(rows, request, scorer, source, timer, memory);
        }
    }

    private @Nullable VectorField definition(CollectionId id, @Nullable String name) {
        if (name == null) return null;
        VectorField field = views.record(id).vectorField(name);
        if (field != null) return field;
        throw new LynseException(
                LynseError.invalid(
                        "vector_field",
                        "Invalid argument: vector field '" + name + "' does not exist"));
    }
}
