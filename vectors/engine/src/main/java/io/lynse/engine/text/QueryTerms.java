package io.lynse.engine.text;

import io.lynse.engine.inverted.postings.TermDictionary;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.text.Language;

import org.apache.lucene.util.BytesRef;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The distinct terms of a text query, in alphabetical order. */
record QueryTerms(List<QueryTerm> terms) {
    static final int TERMS_MAX = 1024;
    static final int CHARS_MAX = 65_536;

    /** A term that occurs several times in the query counts that many times in the score. */
    record QueryTerm(String text, BytesRef bytes, int occurrences) {}

    /**
     * @throws LynseException InvalidArgument if the text is too long or has too many terms
     */
    static QueryTerms of(String text, Language language) {
        checkLength(text);
        var counts = new TreeMap<String, Integer>();
        Tokenizer.forQueries(language)
                .split(text, token -> counts.merge(token.utf8ToString(), 1, Integer::sum));
        return of(counts);
    }

    static void checkLength(String text) {
        if (text.length() > CHARS_MAX) throw tooLarge(text.length(), "characters", CHARS_MAX);
    }

    /** Returns the terms with these numbers of occurrences. */
    static QueryTerms of(SortedMap<String, Integer> counts) {
        if (counts.size() > TERMS_MAX) throw tooLarge(counts.size(), "distinct terms", TERMS_MAX);
        return new QueryTerms(
                counts.entrySet().stream()
                        .map(term ->
                                new QueryTerm(
                                        term.getKey(),
                                        new BytesRef(term.getKey()),
                                        term.getValue()))
                        .toList());
    }

    TermDictionary dictionary() {
        var dictionary = new TermDictionary();
        for (QueryTerm term : terms) dictionary.add(term.bytes());
        return dictionary;
    }

    private static LynseException tooLarge(int actual, String unit, int limit) {
        return new LynseException(
                LynseError.invalid(
                        "text",
                        "the query text has %d %s, but the limit is %d; shorten the query"
                                .formatted(actual, unit, limit)));
    }
}
