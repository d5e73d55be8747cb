package io.lynse.query.pattern;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.text.Embedder;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Ranks patterns by the cosine similarity of their embeddings to the embedding of a question. */
public final class PatternRanker {
    public static final int TEXTS_MAX = 5000;

    /** Bounds the vectors that a query holds, and the work between two checks for cancellation. */
    private static final int BATCH_TEXTS = 128;

    /**
     * A ranked pattern.
     *
     * @param score from -1 to 1, with four decimal places
     */
    public record Scored(PatternMiner.Pattern pattern, double score) {}

    private PatternRanker() {}

    /**
     * Returns the patterns that have words, by descending score, then by descending count, and then
     * by text. Blocks while the embedder runs.
     *
     * @throws QueryException QUERY_MEMORY_EXCEEDED beyond {@link #TEXTS_MAX} different texts;
     *     EMBEDDINGS_UNAVAILABLE if the endpoint fails
     */
    public static List<Scored> rank(
            String question,
            List<PatternMiner.Pattern> patterns,
            Embedder embedder,
            QueryBudget budget) {
        Map<String, List<PatternMiner.Pattern>> byText = groupByText(patterns, budget);
        if (byText.isEmpty()) return List.of();
        try {
            return rankTexts(question, byText, embedder, budget);
        } catch (LynseException failure) {
            if (!(failure.error() instanceof LynseError.Unavailable unavailable)) throw failure;
            // The log API would report this error as a lack of replicas.
            throw new QueryException(
                    QueryException.Code.EMBEDDINGS_UNAVAILABLE,
                    "similar failed: " + unavailable.reason(),
                    null);
        }
    }

    private static List<Scored> rankTexts(
            String question,
            Map<String, List<PatternMiner.Pattern>> byText,
            Embedder embedder,
            QueryBudget budget) {
        QueryWork.releaseCore();
        float[] target =
                embedder.embed(List.of(question), Embedder.Purpose.QUERY, budget.deadline())
                        .getFirst();
        List<String> texts = List.copyOf(byText.keySet());
        var ranked = new ArrayList<Scored>();
        for (int start = 0; start < texts.size(); start += BATCH_TEXTS) {
            budget.checkDeadline();
            List<String> batch = texts.subList(start, Math.min(texts.size(), start + BATCH_TEXTS));
            QueryWork.releaseCore();
            List<float[]> vectors =
                    embedder.embed(
                            batch, Embedder.Purpose.DOCUMENT, target.length, budget.deadline());
            for (int i = 0; i < batch.size(); i++) {
                double score = score(target, vectors.get(i));
                for (PatternMiner.Pattern pattern : byText.getOrDefault(batch.get(i), List.of()))
                    ranked.add(new Scored(pattern, score));
            }
        }
        ranked.sort(
                Comparator.comparingDouble(Scored::score)
                        .thenComparingLong(each -> each.pattern.count())
                        .reversed()
                        .thenComparing(each -> each.pattern.text()));
        return ranked;
    }

    private static Map<String, List<PatternMiner.Pattern>> groupByText(
            List<PatternMiner.Pattern> patterns, QueryBudget budget) {
        var byText = new LinkedHashMap<String, List<PatternMiner.Pattern>>();
        long done = 0;
        for (PatternMiner.Pattern pattern : patterns) {
            budget.checkDeadline(done++);
            String text = EmbeddingText.of(pattern);
            if (text.isEmpty()) continue;
            budget.reserve(QueryBudget.sizeOf(text));
            byText.computeIfAbsent(text, _ -> new ArrayList<>()).add(pattern);
            if (byText.size() > TEXTS_MAX) {
                throw new QueryException(
                        QueryException.Code.QUERY_MEMORY_EXCEEDED,
                        "The input of similar has "
                                + patterns.size()
                                + " patterns. The limit is "
                                + TEXTS_MAX
                                + ".",
                        "Narrow the search or the time range, or merge more lines with"
                                + " similarity=0.4.");
            }
        }
        return byText;
    }

    /** Rounds the result, because an endpoint's last digits can vary between calls. */
    private static double score(float[] question, float[] pattern) {
        double product = 0;
        for (int i = 0; i < question.length; i++) product += (double) question[i] * pattern[i];
        return Math.round(product * 10_000) / 10_000.0;
    }
}
