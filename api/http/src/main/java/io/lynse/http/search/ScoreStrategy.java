package io.lynse.http.search;

import io.lynse.error.LynseException;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.QueryVectorJson;
import io.lynse.http.route.RouteContext;
import io.lynse.model.score.Objective;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.VectorScorer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** The strategies of {@code /score_search}, each with the keys of the body that it reads. */
enum ScoreStrategy {
    NEAREST("query"),
    BEST_SCORE("positive", "negative"),
    SUM_SCORES("positive", "negative"),
    DISCOVER("query", "positive", "negative"),
    CONTEXT("positive", "negative"),
    FEEDBACK("query", "examples", "ratings", "coefficients"),
    FORMULA("formula", "scores");

    /** The vectors of a request, in the order that the objective expects. */
    record Inputs(List<QueryVector> vectors, Objective objective) {}

    @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
    private final List<String> keys;

    ScoreStrategy(String... keys) {
        this.keys = List.of(keys);
    }

    /** Reads the strategy of a request, and refuses the keys of other ones. */
    static ScoreStrategy read(JsonObject body) {
        ScoreStrategy strategy =
                named(Objects.requireNonNullElse(body.textOrNull("strategy"), NEAREST.key()));
        for (ScoreStrategy other : values()) {
            for (String key : other.keys) {
                if (body.has(key) && !strategy.keys.contains(key))
                    throw invalid(key, "does not apply to the strategy " + strategy.key());
            }
        }
        return strategy;
    }

    private static ScoreStrategy named(String name) {
        for (ScoreStrategy strategy : values()) {
            if (strategy.key().equals(name)) return strategy;
        }
        throw invalid(
                "strategy",
                "must be one of " + Arrays.stream(values()).map(ScoreStrategy::key).toList());
    }

    private String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Reads the vectors of a strategy other than {@link #FORMULA}. */
    Inputs inputs(JsonObject body) {
        var vectors = new ArrayList<QueryVector>();
        if (keys.contains("query")) {
            body.require("query");
            vectors.add(QueryVectorJson.vector("query", body.raw("query")));
        }
        List<QueryVector> positive = QueryVectorJson.vectors("positive", body.raw("positive"));
        List<QueryVector> negative = QueryVectorJson.vectors("negative", body.raw("negative"));
        List<QueryVector> examples = QueryVectorJson.vectors("examples", body.raw("examples"));
        if (this == DISCOVER || this == CONTEXT) {
            if (positive.size() != negative.size())
                throw invalid("negative", "must have one vector for each one in positive");
            for (int i = 0; i < positive.size(); i++)
                vectors.addAll(List.of(positive.get(i), negative.get(i)));
        } else {
            List.of(positive, negative, examples).forEach(vectors::addAll);
        }
        if (vectors.isEmpty()) throw invalid("positive", "or negative must have a vector");
        VectorScorer.requireCount(vectors.size());
        return new Inputs(
                vectors,
                switch (this) {
                    case NEAREST -> new Objective.Nearest();
                    case BEST_SCORE -> new Objective.BestScore(positive.size());
                    case SUM_SCORES ->
                            Objective.WeightedSum.ofExamples(positive.size(), negative.size());
                    case DISCOVER -> new Objective.Discover();
                    case CONTEXT -> new Objective.Context();
                    case FEEDBACK -> feedback(body, examples.size());
                    case FORMULA -> throw new IllegalStateException("a formula has no vectors");
                });
    }

    private static Objective feedback(JsonObject body, int examples) {
        float[] ratings = QueryVectorJson.numbers("ratings", body.raw("ratings"));
        if (ratings.length != examples)
            throw invalid("ratings", "must have one number for each vector in examples");
        float[] abc = QueryVectorJson.numbers("coefficients", body.raw("coefficients"));
        if (abc.length != 3 || abc[1] < 0)
            throw invalid("coefficients", "must be [a, b, c], where b is at least 0");
        return Objective.WeightedSum.ofFeedback(ratings, abc[0], abc[1], abc[2]);
    }

    private static LynseException invalid(String key, String reason) {
        return RouteContext.invalid(key, "Invalid argument: " + key + " " + reason);
    }
}
