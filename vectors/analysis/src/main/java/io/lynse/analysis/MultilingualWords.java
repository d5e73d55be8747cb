package io.lynse.analysis;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.BreakIterator;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.UnicodeSet;
import com.ibm.icu.text.UnicodeSet.SpanCondition;
import com.ibm.icu.util.ULocale;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Finds the words of a run of letters, numbers and marks. A word is decomposed and lowercased, and
 * loses its accents in Latin, Greek, Arabic and Hebrew. As in Qdrant, a word needs a letter.
 *
 * <p>ICU's dictionaries segment the scripts without spaces. For Han characters, the result depends
 * too much on the context: 今天 is not a word of 今天是星期一. A document therefore has every Han character
 * and every pair of them, and only a query is segmented. Not thread-safe.
 */
final class MultilingualWords {
    /** A longer run is segmented in pieces, so that the work can be stopped. */
    private static final int PIECE_CHARS_MAX = 4096;

    /**
     * A longer word ends with a hash of its rest, because decomposition can expand a word 18 times.
     * No term of a text match, which has at most 1,000 characters, reaches this length.
     */
    private static final int WORD_CHARS_MAX = 32_768;

    private static final long HASH_MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private static final int SEGMENT_STEPS_PER_CHAR = 128;
    private static final int NORMALIZE_STEPS_PER_CHAR = 16;

    private static final String ARABIC_ARTICLE = "\u0627\u0644";
    private static final char ARABIC_TATWEEL = '\u0640';

    /** Is loaded with the first text that is not ASCII. */
    private static final class Unicode {
        static final UnicodeSet MARKS = set("[:M:]");
        static final UnicodeSet NONSPACING_MARKS = set("[:Mn:]");
        static final UnicodeSet HAN = set("[[:Han:]〆]");
        static final UnicodeSet KANA = set("[[:Hiragana:][:Katakana:][ーｰﾞﾟ\\u3099\\u309A]]");
        static final UnicodeSet SOUTHEAST_ASIAN = set("[:lb=SA:]");
        static final UnicodeSet UNSPACED =
                new UnicodeSet(HAN).addAll(KANA).addAll(SOUTHEAST_ASIAN).freeze();
        static final UnicodeSet WITH_ACCENTS = set("[[:Latin:][:Greek:][:Arabic:][:Hebrew:]]");
        static final Normalizer2 DECOMPOSER = Normalizer2.getNFKDInstance();
        static final Normalizer2 COMPOSER = Normalizer2.getNFKCInstance();

        private static UnicodeSet set(String pattern) {
            return new UnicodeSet(pattern).freeze();
        }
    }

    private final boolean isQuery;
    private final IntConsumer cost;
    private final Predicate<String> test;
    private @Nullable BreakIterator segmenter;

    MultilingualWords(boolean isQuery, IntConsumer cost, Predicate<String> test) {
        this.isQuery = isQuery;
        this.cost = cost;
        this.test = test;
    }

    static boolean isPartOfRun(int character) {
        return Characters.isLetterOrNumber(character)
                || (character >= Characters.ASCII_END && Unicode.MARKS.contains(character));
    }

    /** Tests the words of a run in order, until one passes. */
    boolean anyWord(String run) {
        if (Characters.isAscii(run)) return passes(run.toLowerCase(Locale.ROOT));
        for (int from = 0, to; from < run.length(); from = to) {
            int first = run.codePointAt(from);
            boolean found;
            if (Unicode.HAN.contains(first)) {
                to = Unicode.HAN.span(run, from, SpanCondition.SIMPLE);
                found = anyHan(run, from, to);
            } else if (Unicode.KANA.contains(first)) {
                to = Unicode.KANA.span(run, from, SpanCondition.SIMPLE);
                String kana = Unicode.COMPOSER.normalize(run.substring(from, to));
                found = anySegment(kana, this::passes);
            } else if (Unicode.SOUTHEAST_ASIAN.contains(first)) {
                to = Unicode.SOUTHEAST_ASIAN.span(run, from, SpanCondition.SIMPLE);
                found = anySegment(run.substring(from, to), this::passes);
            } else {
                to = Unicode.UNSPACED.span(run, from, SpanCondition.NOT_CONTAINED);
                found = anyPart(normalize(run.substring(from, to)));
            }
            if (found) return true;
        }
        return false;
    }

    /** Tests a run of Han characters in pieces. In a document, a pair can span two pieces. */
    private boolean anyHan(String run, int start, int end) {
        for (int from = start, to; from < end; from = to) {
            to = pieceEnd(run, from, end);
            boolean overlaps = !isQuery && from > start;
            String han =
                    normalize(
                            run.substring(overlaps ? run.offsetByCodePoints(from, -1) : from, to));
            if (isQuery ? anySegment(han, word -> anyPair(word, false)) : anyPair(han, overlaps))
                return true;
        }
        return false;
    }

    private static int pieceEnd(String text, int from, int end) {
        int to = Math.min(end, from + PIECE_CHARS_MAX);
        return Character.isHighSurrogate(text.charAt(to - 1)) ? to - 1 : to;
    }

    /**
     * The pairs of a query's word imply its characters.
     *
     * @param overlaps whether the first character was tested with the previous piece
     */
    private boolean anyPair(String han, boolean overlaps) {
        for (int previous = 0, at = 0, end; at < han.length(); previous = at, at = end) {
            end = han.offsetByCodePoints(at, 1);
            if (at == 0 && overlaps) continue;
            if (at > 0 && passes(han.substring(previous, end))) return true;
            if ((!isQuery || end - at == han.length()) && passes(han.substring(at, end)))
                return true;
        }
        return false;
    }

    private boolean anyPart(String word) {
        if (!word.startsWith(ARABIC_ARTICLE)) return passes(word);
        return passes(ARABIC_ARTICLE) || passes(word.substring(ARABIC_ARTICLE.length()));
    }

    private boolean anySegment(String text, Predicate<String> segmentTest) {
        if (segmenter == null) segmenter = BreakIterator.getWordInstance(ULocale.ROOT);
        for (int from = 0, to; from < text.length(); from = to) {
            to = pieceEnd(text, from, text.length());
            cost.accept(SEGMENT_STEPS_PER_CHAR * (to - from));
            String piece = text.substring(from, to);
            segmenter.setText(piece);
            for (int start = 0, end; (end = segmenter.next()) != BreakIterator.DONE; start = end) {
                if (segmentTest.test(piece.substring(start, end))) return true;
            }
        }
        return false;
    }

    /** Decomposes each character alone, because ordering many marks takes quadratic time. */
    private String normalize(String word) {
        var result = new StringBuilder(Math.min(word.length(), WORD_CHARS_MAX));
        long restHash = 0;
        boolean dropsMarks = true;
        for (int at = 0; at < word.length(); at = word.offsetByCodePoints(at, 1)) {
            cost.accept(NORMALIZE_STEPS_PER_CHAR);
            int character = word.codePointAt(at);
            String parts = Unicode.DECOMPOSER.getDecomposition(character);
            if (parts == null) parts = Character.toString(character);
            for (int i = 0; i < parts.length(); i = parts.offsetByCodePoints(i, 1)) {
                int part = parts.codePointAt(i);
                if (part == ARABIC_TATWEEL) continue;
                boolean isMark = Unicode.NONSPACING_MARKS.contains(part);
                if (isMark && dropsMarks) continue;
                if (!isMark) dropsMarks = Unicode.WITH_ACCENTS.contains(part);
                int normal = isMark ? part : unify(part);
                if (result.length() < WORD_CHARS_MAX) {
                    result.appendCodePoint(normal);
                } else {
                    restHash = (restHash + normal) * HASH_MULTIPLIER;
                }
            }
        }
        if (restHash != 0) result.append('#').append(restHash);
        return result.toString();
    }

    private static int unify(int letter) {
        return switch (letter) {
            case 'ς' -> 'σ';
            case '\u0671' -> '\u0627'; // alef wasla, alef
            case '\u0649' -> '\u064A'; // alef maksura, yeh
            case '\u0629' -> '\u0647'; // teh marbuta, heh
            default -> UCharacter.toLowerCase(letter);
        };
    }

    private boolean passes(String word) {
        for (int at = 0; at < word.length(); at = word.offsetByCodePoints(at, 1)) {
            if (Characters.isLetter(word.codePointAt(at))) return test.test(word);
        }
        return false;
    }
}
