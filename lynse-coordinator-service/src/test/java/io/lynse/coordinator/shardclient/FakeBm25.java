package io.lynse.coordinator.shardclient;

import io.lynse.model.field.Fields;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** BM25 for a {@link FakeCollection}. It reads only top-level strings, and ASCII tokens. */
final class FakeBm25 {

    private static final Pattern TOKEN = Pattern.compile("[a-z0-9]+");
    private static final double K1 = 1.2;
    private static final double B = 0.75;

    private FakeBm25() {}

    /** Returns the tokens of a row in the fields that the query selects. */
    static List<String> document(TextQuery query, @Nullable Fields fields) {
        var document = new ArrayList<String>();
        if (fields == null) return document;
        fields.toMap()
                .forEach((name, value) -> {
                    if (value instanceof String text
                            && (query.fields().isEmpty() || query.fields().contains(name))) {
                        document.addAll(tokens(text));
                    }
                });
        return document;
    }

    static TextStatistics statistics(TextQuery query, List<List<String>> documents) {
        TextStatistics sum = TextStatistics.EMPTY;
        for (List<String> document : documents) {
            if (document.isEmpty()) continue;
            var frequencies = new HashMap<String, Long>();
            tokens(query.text()).stream()
                    .filter(document::contains)
                    .forEach(term -> frequencies.put(term, 1L));
            sum = sum.plus(new TextStatistics(1, document.size(), frequencies));
        }
        return sum;
    }

    static double score(TextQuery query, TextStatistics statistics, List<String> document) {
        double score = 0;
        for (String term : new TreeSet<>(tokens(query.text()))) {
            int tf = Collections.frequency(document, term);
            if (tf == 0) continue;
            long df = statistics.documentFrequencies().getOrDefault(term, 0L);
            double idf = Math.log1p((statistics.documents() - df + 0.5) / (df + 0.5));
            double relativeLength =
                    (double) document.size() * statistics.documents() / statistics.tokens();
            score += idf * tf * (K1 + 1) / (tf + K1 * (1 - B + B * relativeLength));
        }
        return score;
    }

    private static List<String> tokens(String text) {
        return TOKEN.matcher(text.toLowerCase(Locale.ROOT))
                .results()
                .map(token -> token.group())
                .toList();
    }
}
