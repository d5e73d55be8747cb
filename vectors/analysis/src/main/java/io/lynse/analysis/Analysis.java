package io.lynse.analysis;

import io.lynse.model.text.Language;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * The options of an {@link Analyzer}.
 *
 * @param lengthMin the length of the shortest term, in code points
 * @param lengthMax the length of the longest term. The prefix tokenizer truncates longer terms, and
 *     the other tokenizers omit them.
 */
public record Analysis(
        Tokenizer tokenizer,
        boolean lowercases,
        boolean foldsToAscii,
        Set<StopWords> stopLanguages,
        Set<String> stopWords,
        Language stemmer,
        int lengthMin,
        int lengthMax) {

    public static final int UNLIMITED = Integer.MAX_VALUE;

    /** The rule that splits a text into words. */
    public enum Tokenizer {
        /** Runs of letters and numbers. */
        WORD,
        /** Runs of characters other than whitespace. */
        WHITESPACE,
        /** Like {@link #WORD}, but a term of a query matches every word that starts with it. */
        PREFIX,
        /** See {@link MultilingualWords}. */
        MULTILINGUAL;

        /**
         * Returns the tokenizer with a lowercase name.
         *
         * @throws IllegalArgumentException if there is none
         */
        public static Tokenizer parse(String name) {
            for (Tokenizer tokenizer : values()) {
                if (label(tokenizer).equals(name)) return tokenizer;
            }
            throw new IllegalArgumentException(
                    "the tokenizer must be word, whitespace, prefix or multilingual");
        }
    }

    public Analysis {
        if (lengthMin < 0 || lengthMax < 0)
            throw new IllegalArgumentException("the length of a token must not be negative");
        lengthMin = Math.max(1, lengthMin);
        stopLanguages = Set.copyOf(stopLanguages);
        // Set.copyOf takes quadratic time for strings with equal hash codes.
        stopWords = Collections.unmodifiableSet(new HashSet<>(stopWords));
    }

    /**
     * Parses the options of {@code TEXT_MATCH}, such as {@code stemmer=english}.
     *
     * @throws IllegalArgumentException if an option is unknown or has an invalid value
     */
    public static Analysis parse(List<String> options) {
        Tokenizer tokenizer = Tokenizer.WORD;
        boolean lowercases = true;
        boolean foldsToAscii = false;
        var stopLanguages = new TreeSet<StopWords>();
        var stopWords = new TreeSet<String>();
        Language stemmer = Language.NONE;
        int lengthMin = 1;
        int lengthMax = UNLIMITED;
        for (String option : options) {
            int equals = option.indexOf('=');
            String value = option.substring(equals + 1);
            switch (equals < 0 ? option : option.substring(0, equals + 1)) {
                case "tokenizer=" -> tokenizer = Tokenizer.parse(value);
                case "case_sensitive" -> lowercases = false;
                case "ascii_folding" -> foldsToAscii = true;
                case "stopwords=" -> stopLanguages.add(StopWords.parse(value));
                case "stopword=" -> stopWords.add(value);
                case "stemmer=" -> stemmer = Stemmers.parse(value);
                case "min_token_len=" -> lengthMin = length(value);
                case "max_token_len=" -> lengthMax = length(value);
                default ->
                        throw new IllegalArgumentException(
                                "unknown option '%.40s'".formatted(option));
            }
        }
        return new Analysis(
                tokenizer,
                lowercases,
                foldsToAscii,
                stopLanguages,
                stopWords,
                stemmer,
                lengthMin,
                lengthMax);
    }

    /** Returns the options that differ from their defaults, for {@link #parse}. */
    public List<String> options() {
        var options = new ArrayList<String>();
        if (tokenizer != Tokenizer.WORD) options.add("tokenizer=" + label(tokenizer));
        if (!lowercases) options.add("case_sensitive");
        if (foldsToAscii) options.add("ascii_folding");
        for (StopWords language : new TreeSet<>(stopLanguages))
            options.add("stopwords=" + label(language));
        for (String word : new TreeSet<>(stopWords)) options.add("stopword=" + word);
        if (stemmer != Language.NONE) options.add("stemmer=" + stemmer.label());
        if (lengthMin > 1) options.add("min_token_len=" + lengthMin);
        if (lengthMax != UNLIMITED) options.add("max_token_len=" + lengthMax);
        return options;
    }

    private static int length(String value) {
        try {
            return Integer.parseInt(value);
        } catch (NumberFormatException invalid) {
            throw new IllegalArgumentException("the length of a token must be an integer", invalid);
        }
    }

    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
