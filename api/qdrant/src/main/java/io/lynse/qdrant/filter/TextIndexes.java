package io.lynse.qdrant.filter;

import io.lynse.analysis.Analysis;
import io.lynse.analysis.Analysis.Tokenizer;
import io.lynse.analysis.Stemmers;
import io.lynse.analysis.StopWords;
import io.lynse.model.text.Language;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Collections.TextIndexParams;

import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;

/** Translates the settings of a text index. */
public final class TextIndexes {
    private static final int STOP_WORD_CHARS_MAX = 256;
    private static final int STOP_WORDS_MAX = 5_000;
    private static final int STOP_WORDS_TOTAL_CHARS_MAX = 50_000;

    private TextIndexes() {}

    /** Validates a new index. Its custom stop words must fit into the filter of a text match. */
    public static void validate(TextIndexParams index) {
        List<String> words = index.getStopwords().getCustomList();
        if (words.size() > STOP_WORDS_MAX
                || words.stream().mapToLong(String::length).sum() > STOP_WORDS_TOTAL_CHARS_MAX) {
            throw invalid(
                    "stopwords.custom can have at most %d words with %d characters in total"
                            .formatted(STOP_WORDS_MAX, STOP_WORDS_TOTAL_CHARS_MAX));
        }
        Analysis _ = analysis(index);
    }

    /** Returns the analysis of a text index, or throws Qdrant's error for an invalid setting. */
    public static Analysis analysis(TextIndexParams index) {
        var stopWords = new HashSet<>(index.getStopwords().getCustomList());
        if (stopWords.stream().anyMatch(word -> word.length() > STOP_WORD_CHARS_MAX))
            throw invalid("a stop word can have at most " + STOP_WORD_CHARS_MAX + " characters");
        try {
            return new Analysis(
                    switch (index.getTokenizer()) {
                        case Unknown, Word -> Tokenizer.WORD;
                        case Whitespace -> Tokenizer.WHITESPACE;
                        case Prefix -> Tokenizer.PREFIX;
                        case Multilingual -> Tokenizer.MULTILINGUAL;
                        case Code, UNRECOGNIZED -> throw invalid("unknown tokenizer");
                    },
                    !index.hasLowercase() || index.getLowercase(),
                    index.getAsciiFolding(),
                    index.getStopwords().getLanguagesList().stream()
                            .map(StopWords::parse)
                            .collect(Collectors.toSet()),
                    stopWords,
                    index.getStemmer().hasSnowball()
                            ? Stemmers.parse(index.getStemmer().getSnowball().getLanguage())
                            : Language.NONE,
                    length(index.getMinTokenLen()),
                    index.hasMaxTokenLen() ? length(index.getMaxTokenLen()) : Analysis.UNLIMITED);
        } catch (IllegalArgumentException invalid) {
            throw invalid(String.valueOf(invalid.getMessage()));
        }
    }

    private static int length(long unsigned) {
        return unsigned < 0 ? Analysis.UNLIMITED : (int) Math.min(unsigned, Analysis.UNLIMITED);
    }

    private static RuntimeException invalid(String reason) {
        return QdrantErrors.wrongInput("field_schema of a text index: " + reason);
    }
}
