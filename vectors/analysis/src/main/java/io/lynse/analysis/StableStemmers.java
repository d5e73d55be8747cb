package io.lynse.analysis;

import io.lynse.model.text.Language;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives the stems of Qdrant and fastembed, which use an older Snowball release than Lucene. Each
 * method reverts the later changes to one language. Otherwise a query for "added" would not find
 * the BM25 vectors that those programs have written.
 */
final class StableStemmers {
    private static final Pattern ENGLISH_DOUBLE =
            Pattern.compile("'?[aeo]([bdfgmnprt])\\1(ed|ing).*");
    private static final Pattern GERMAN_DIGRAPH = Pattern.compile("[ao]e|(?<![aeiouyäöü])ue");
    private static final Pattern SWEDISH_SHORTENED =
            Pattern.compile("(?=.{3,}lös$).*[aeiouyäåö][^aeiouyäåö].*lös");

    private StableStemmers() {}

    /** Returns a function that stems a word, and is not thread-safe. */
    static UnaryOperator<String> of(Language language) {
        UnaryOperator<String> stemmer = Stemmers.of(language);
        return word ->
                word.length() > Stemmers.WORD_CHARS_MAX
                        ? word
                        : switch (language) {
                            case ENGLISH -> english(word, stemmer.apply(word));
                            case FRENCH -> french(word, stemmer);
                            case GERMAN -> german(word, stemmer);
                            case ROMANIAN -> romanian(word, stemmer);
                            case RUSSIAN -> russian(word, stemmer);
                            case SWEDISH -> swedish(word, stemmer.apply(word));
                            default -> stemmer.apply(word);
                        };
    }

    /** A double consonant is shortened after an initial vowel too: "added" becomes "ad". */
    private static String english(String word, String stem) {
        return stem.length() == 3 && ENGLISH_DOUBLE.matcher(word).matches()
                ? stem.substring(0, 2)
                : stem;
    }

    /** The letters ë and ï are vowels that belong to no suffix, except in "guë". */
    private static String french(String word, UnaryOperator<String> stemmer) {
        String masked = word.replace('ï', 'ô').replace('ë', 'û').replace("guû", "guë");
        return unmask(stemmer.apply(masked), masked, word);
    }

    /** The pairs ae, oe and ue are not umlauts, and "system" has the suffix "em". */
    private static String german(String word, UnaryOperator<String> stemmer) {
        // The stemmer removes these umlauts again.
        Matcher digraphs = GERMAN_DIGRAPH.matcher(word);
        String stem =
                stemmer.apply(
                        digraphs.replaceAll(
                                pair -> "äöü".charAt("aou".indexOf(pair.group().charAt(0))) + "e"));
        return word.endsWith("system") ? stem.substring(0, stem.length() - 2) : stem;
    }

    /** Suffixes are spelled with a cedilla, and never with a comma below. */
    private static String romanian(String word, UnaryOperator<String> stemmer) {
        String masked = word.replace('ș', '#').replace('ț', '#');
        return unmask(stemmer.apply(masked).replace('ș', 'ş').replace('ț', 'ţ'), masked, word);
    }

    /** The letter ё is not a vowel, and differs from е. */
    private static String russian(String word, UnaryOperator<String> stemmer) {
        String masked = word.replace('ё', '#');
        return unmask(stemmer.apply(masked), masked, word);
    }

    /** The ending "öst" loses its t only as "löst", after the first syllable. */
    private static String swedish(String word, String stem) {
        return stem.endsWith("ös")
                        && word.startsWith("t", stem.length())
                        && !SWEDISH_SHORTENED.matcher(stem).matches()
                ? stem + "t"
                : stem;
    }

    /** Restores the letters of a word that were hidden from the stemmer. */
    private static String unmask(String stem, String masked, String word) {
        if (masked.equals(word)) return stem;
        char[] letters = stem.toCharArray();
        for (int at = 0; at < Math.min(letters.length, word.length()); at++) {
            if (letters[at] == masked.charAt(at)) letters[at] = word.charAt(at);
        }
        return new String(letters);
    }
}
