package io.lynse.http.search;

import io.lynse.error.LynseException;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.RouteContext;
import io.lynse.model.formula.Formula;
import io.lynse.model.formula.FormulaSyntax;
import io.lynse.model.formula.Term;
import io.lynse.model.score.Candidates;
import io.lynse.model.score.FormulaScorer;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Reads the keys {@code formula} and {@code scores} of {@code /score_search}. */
final class FormulaJson {
    private static final int SCORE_LISTS_MAX = 256;

    private FormulaJson() {}

    /** Reads the formula, and refuses one that reads a list of scores that the request lacks. */
    static FormulaScorer scorer(JsonObject body, @Nullable Candidates candidates) {
        body.require("formula");
        Formula formula = FormulaSyntax.parse(body.raw("formula"));
        int lists = candidates == null ? 0 : candidates.priorScores().size();
        for (Term term : formula.terms()) {
            if (term instanceof Term.Score(int source, _) && source >= lists)
                throw invalid("has no list " + source + ", which the formula reads");
        }
        for (String key : List.of("vector_field", "idf")) {
            if (body.has(key)) {
                throw RouteContext.invalid(
                        key, "Invalid argument: " + key + " does not apply to a formula");
            }
        }
        return new FormulaScorer(formula);
    }

    /** Returns the candidates with the earlier scores of the request, if it has any. */
    static @Nullable Candidates withScores(JsonObject body, @Nullable Candidates distinct) {
        if (!body.has("scores")) return distinct;
        if (distinct == null || distinct.ids().size() != body.ids("ids").size())
            throw invalid("requires ids without duplicates");
        if (!(body.raw("scores") instanceof List<?> lists) || lists.size() > SCORE_LISTS_MAX)
            throw invalid("must be an array of at most " + SCORE_LISTS_MAX + " arrays");
        var scores = new ArrayList<float[]>();
        for (Object list : lists) scores.add(scores(list, distinct.ids().size()));
        return new Candidates(distinct.ids(), scores);
    }

    private static float[] scores(@Nullable Object json, int count) {
        if (!(json instanceof List<?> values) || values.size() != count)
            throw invalid("must consist of arrays with one score for each id");
        var scores = new float[count];
        for (int i = 0; i < count; i++) {
            scores[i] =
                    switch (values.get(i)) {
                        case null -> Float.NaN;
                        case Number score when Float.isFinite(score.floatValue()) ->
                                score.floatValue();
                        default -> throw invalid("can contain only float32 numbers and null");
                    };
        }
        return scores;
    }

    private static LynseException invalid(String reason) {
        return RouteContext.invalid("scores", "Invalid argument: scores " + reason);
    }
}
