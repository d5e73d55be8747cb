package io.lynse.engine.text;

import io.lynse.model.attachment.SparseVector;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The reference model of BM25 and sparse search. It applies the definitions to every row. */
final class NaiveCorpus {
    record Document(Map<String, Object> fields, SparseVector sparse, boolean deleted) {}

    record Scored(long id, float score) {}

    static final Comparator<Scored> BEST_FIRST =
            Comparator.comparingDouble(Scored::score).reversed().thenComparingLong(Scored::id);

    /** The only filter that the model understands. */
    static final String FILTER = "n < 3";

    private static final Pattern TOKEN = Pattern.compile("[\\p{L}\\p{N}]+");

    final Map<Long, Document> rows = new TreeMap<>();

    NaiveCorpus copy() {
        var copy = new NaiveCorpus();
        copy.rows.putAll(rows);
        return copy;
    }

    TextStatistics statistics(TextQuery query) {
        return statistics(documents(query), tokens(query.text()));
    }

    List<Scored> searchText(TextQuery query) {
        Map<Long, List<String>> documents = documents(query);
        List<String> terms = tokens(query.text());
        TextStatistics all = statistics(documents, terms);
        double average = (double) all.tokens() / all.documents();
        var scores = new ArrayList<Scored>();
        documents.forEach((id, tokens) -> {
            double score = 0;
            for (String term : terms) {
                double tf = Collections.frequency(tokens, term);
                double df = all.documentFrequencies().getOrDefault(term, 0L);
                double idf = Math.log((all.documents() - df + 0.5) / (df + 0.5) + 1);
                score += idf * tf * 2.2 / (tf + 1.2 * (0.25 + 0.75 * tokens.size() / average));
            }
            scores.add(new Scored(id, (float) score));
        });
        return best(scores, query.k());
    }

    List<Scored> searchSparse(SparseVector query, int k, boolean filtered) {
        var scores = new ArrayList<Scored>();
        rows.forEach((id, row) -> {
            if (!counts(row, filtered)) return;
            double score = 0;
            for (int q = 0; q < query.size(); q++) {
                for (int i = 0; i < row.sparse().size(); i++) {
                    if (query.index(q) == row.sparse().index(i)) {
                        score += (double) query.value(q) * row.sparse().value(i);
                    }
                }
            }
            scores.add(new Scored(id, (float) score));
        });
        return best(scores, k);
    }

    static List<Scored> best(List<Scored> scores, int k) {
        return scores.stream().filter(hit -> hit.score() != 0).sorted(BEST_FIRST).limit(k).toList();
    }

    private static TextStatistics statistics(
            Map<Long, List<String>> documents, List<String> terms) {
        var frequencies = new HashMap<String, Long>();
        long tokens = 0;
        for (List<String> document : documents.values()) {
            tokens += document.size();
            for (String term : Set.copyOf(terms)) {
                if (document.contains(term)) frequencies.merge(term, 1L, Long::sum);
            }
        }
        return new TextStatistics(documents.size(), tokens, frequencies);
    }

    private Map<Long, List<String>> documents(TextQuery query) {
        var documents = new TreeMap<Long, List<String>>();
        rows.forEach((id, row) -> {
            if (!counts(row, query.where() != null)) return;
            var chosen = new HashMap<>(row.fields());
            if (!query.fields().isEmpty()) chosen.keySet().retainAll(query.fields());
            List<String> tokens = tokens(chosen);
            if (!tokens.isEmpty()) documents.put(id, tokens);
        });
        return documents;
    }

    private static boolean counts(Document row, boolean filtered) {
        return !row.deleted() && (!filtered || (row.fields().get("n") instanceof Long n && n < 3));
    }

    private static List<String> tokens(Object value) {
        return switch (value) {
            case String text ->
                    TOKEN.matcher(text.toLowerCase(Locale.ROOT).replace('é', 'e'))
                            .results()
                            .map(MatchResult::group)
                            .toList();
            case List<?> values -> values.stream().flatMap(one -> tokens(one).stream()).toList();
            case Map<?, ?> values -> tokens(List.copyOf(values.values()));
            default -> List.of();
        };
    }
}
