package io.lynse.qdrant.query;

import io.lynse.model.formula.Formula;
import io.lynse.model.row.RowId;
import io.lynse.model.score.Objective;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.ValueOrder;
import io.lynse.model.text.PathBm25;
import io.lynse.qdrant.model.VectorData;
import io.lynse.qdrant.model.VectorSpace;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** How a {@link Stage} selects and orders points. All vectors are validated and prepared. */
sealed interface Scoring {
    /** Returns the points in the order of their ids. */
    record ById() implements Scoring {}

    record ByValue(ValueOrder order) implements Scoring {}

    record Sample() implements Scoring {}

    /**
     * @param beam the beam width of a graph search, or 0 for the index's own setting
     */
    record Nearest(VectorSpace space, VectorData vector, int beam, boolean exact)
            implements Scoring {}

    /**
     * Selects diverse points among the nearest ones.
     *
     * @param lambda the weight of relevance, from 0 to 1. Diversity has the remaining weight.
     */
    record Diverse(Nearest nearest, int candidates, float lambda) implements Scoring {}

    /** Compares each point with every vector: a recommendation, discovery, context or feedback. */
    record ByVectors(
            VectorSpace space,
            List<VectorData> vectors,
            Objective objective,
            int beam,
            boolean exact)
            implements Scoring {}

    /**
     * @param weights one weight for each prefetch
     */
    record RankFusion(long k, List<Float> weights) implements Scoring {}

    record ByFormula(Formula formula) implements Scoring {}

    /** Ranks the points that contain a term of the text. A filter changes no score. */
    record ByText(String text, PathBm25 field) implements Scoring {}

    /**
     * @param weights one weight for each prefetch
     */
    record ScoreFusion(List<Float> weights) implements Scoring {}

    /** Returns the order of results, best first. All hits are equal if there is no order. */
    static Comparator<Hit> order(Scoring scoring) {
        return switch (scoring) {
            case ById _ -> Comparator.comparing(Hit::id, RowId.ORDER);
            case Sample _ -> (_, _) -> 0;
            case ByValue(ValueOrder order) ->
                    Comparator.comparing(
                            hit ->
                                    new OrderedId(
                                            hit.id(), Objects.requireNonNull(hit.orderValue())),
                            order.comparator());
            case Nearest nearest ->
                    nearest.space().higherIsBetter() ? Hit.HIGHEST_FIRST : Hit.LOWEST_FIRST;
            case Diverse diverse -> order(diverse.nearest());
            case ByVectors _, ByFormula _, ByText _, RankFusion _, ScoreFusion _ ->
                    Hit.HIGHEST_FIRST;
        };
    }
}
