package io.lynse.analysis;

import io.lynse.analysis.Analysis.Tokenizer;
import io.lynse.model.text.Language;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Turns text into terms. Each word of the tokenizer is folded, lowercased, compared with the stop
 * words, stemmed and checked for its length, in this order. Thread-safe.
 *
 * <p>The prefix tokenizer returns whole words. Their prefixes would take quadratic space.
 */
public final class Analyzer {
    private static final int STEPS_PER_CHAR = 4;
    private static final int STEPS_PER_WORD = 16;
    private static final int STEPS_PER_STEM = 128;

    private final Analysis analysis;
    private final List<Set<String>> stopLists = new ArrayList<>();

    public Analyzer(Analysis analysis) {
        this.analysis = analysis;
        for (StopWords language : analysis.stopLanguages())
            stopLists.add(language.words(analysis.lowercases()));
        if (!analysis.stopWords().isEmpty())
            stopLists.add(
                    analysis.stopWords().stream().map(this::inCase).collect(Collectors.toSet()));
    }

    public Analysis analysis() {
        return analysis;
    }

    /** Returns whether a term of a query also matches the longer terms that start with it. */
    public boolean matchesPrefixes() {
        return analysis.tokenizer() == Tokenizer.PREFIX;
    }

    /**
     * Tests the terms of a document or a phrase in order, until one passes.
     *
     * @param cost receives steps of a few nanoseconds each, and may throw
     */
    public boolean anyTerm(String text, IntConsumer cost, Predicate<String> test) {
        return anyTerm(text, /* isQuery= */ false, cost, test);
    }

    /**
     * Like {@link #anyTerm}, for the separate terms of a query. The prefix tokenizer keeps their
     * stop words, because "the" must match "theory".
     */
    public boolean anyQueryTerm(String text, IntConsumer cost, Predicate<String> test) {
        return anyTerm(text, /* isQuery= */ true, cost, test);
    }

    private boolean anyTerm(
            String text, boolean isQuery, IntConsumer cost, Predicate<String> test) {
        if (analysis.lengthMin() > analysis.lengthMax()) return false;
        boolean omitsStopWords = !isQuery || !matchesPrefixes();
        UnaryOperator<String> stemmer = StableStemmers.of(analysis.stemmer());
        int wordSteps =
                STEPS_PER_WORD * (1 + stopLists.size())
                        + (analysis.stemmer() == Language.NONE ? 0 : STEPS_PER_STEM);
        Predicate<String> wordTest =
                word -> {
                    cost.accept(wordSteps);
                    String normal =
                            inCase(analysis.foldsToAscii() ? Characters.foldToAscii(word) : word);
                    if (omitsStopWords && isStopWord(normal)) return false;
                    return passesWithinLimits(stemmer.apply(normal), test);
                };
        return anyRun(
                text,
                cost,
                analysis.tokenizer() == Tokenizer.MULTILINGUAL
                        ? new MultilingualWords(isQuery, cost, wordTest)::anyWord
                        : wordTest);
    }

    private boolean anyRun(String text, IntConsumer cost, Predicate<String> test) {
        int start = 0;
        for (int at = 0; at <= text.length(); ) {
            cost.accept(STEPS_PER_CHAR);
            int character = at < text.length() ? text.codePointAt(at) : ' ';
            int next = at + Character.charCount(character);
            if (!isPartOfRun(character)) {
                if (start < at && test.test(text.substring(start, at))) return true;
                start = next;
            }
            at = next;
        }
        return false;
    }

    private boolean isPartOfRun(int character) {
        return switch (analysis.tokenizer()) {
            case WORD, PREFIX -> Characters.isLetterOrNumber(character);
            case WHITESPACE -> !Characters.isWhitespace(character);
            case MULTILINGUAL -> MultilingualWords.isPartOfRun(character);
        };
    }

    private boolean passesWithinLimits(String term, Predicate<String> test) {
        int length = term.codePointCount(0, term.length());
        if (length < analysis.lengthMin()) return false;
        if (length <= analysis.lengthMax()) return test.test(term);
        return matchesPrefixes()
                && test.test(term.substring(0, term.offsetByCodePoints(0, analysis.lengthMax())));
    }

    private boolean isStopWord(String word) {
        for (Set<String> list : stopLists) {
            if (list.contains(word)) return true;
        }
        return false;
    }

    private String inCase(String word) {
        return analysis.lowercases() ? Characters.lowercase(word) : word;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Analyzer analyzer && analysis.equals(analyzer.analysis);
    }

    @Override
    public int hashCode() {
        return analysis.hashCode();
    }
}
